package io.flowcut.activities.segment.sam;

import io.flowcut.activities.objects.Track;
import io.flowcut.workflows.video.FrameRange;
import java.util.List;

/**
 * The tracks from which SAM starts, in the frames that a shot and a window have in common.
 *
 * @param tracks under their ids in the whole video; their frames count from the first of these
 * @param identified whether their identities are to stay. SAM's memory confuses individuals that look alike, and would not keep a count
 */
public record ShotTracks(FrameRange frames, List<Track> tracks, boolean identified) {}
