package io.flowcut.activities.segment;

import io.flowcut.activities.segment.sam.RefinedTrack;
import io.flowcut.workflows.video.FrameRange;
import java.util.List;

/** The result of SAM in the frames that a shot and a window have in common. The frames of its tracks count from the first of these. */
public record RefinedShot(FrameRange frames, List<RefinedTrack> tracks) {}
