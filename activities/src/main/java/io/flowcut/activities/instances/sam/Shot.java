package io.flowcut.activities.instances.sam;

import io.flowcut.activities.mask.FrameMask;
import io.flowcut.activities.matching.Track;
import io.flowcut.activities.video.RgbImage;
import java.util.List;

/**
 * Frames in a row without a cut, with what FlowCut found in them. Masks have the size of the images.
 *
 * @param first the first frame's place in its video
 * @param masks of each frame
 * @param tracks through these masks; their frames count from 0
 */
public record Shot(int first, List<RgbImage> pictures, List<List<FrameMask>> masks, List<Track> tracks) {}
