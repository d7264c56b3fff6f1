package io.flowcut.activities.models.trained;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A frame of a dataset's video, with what is known of it. Masks cover the whole frame, at any size.
 *
 * @param width in pixels, as a model gets the frames of this video
 * @param complete whether the rest of the frame is background
 * @param negatives the masks of deleted and refuted tracks
 * @param doubtful masks that are neither object nor background
 * @param ignored the pixels that were not looked at
 * @param image decodes it, at any size
 */
public record WholeFrame(
        String video,
        int width,
        int height,
        List<FrameObject> objects,
        boolean complete,
        List<Rle> negatives,
        List<Rle> doubtful,
        Optional<Rle> ignored,
        Supplier<RgbImage> image) {}
