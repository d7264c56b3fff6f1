package io.flowcut.activities.evaluation.frames;

import io.flowcut.activities.objects.Rle;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The ground truth of one frame.
 *
 * @param crowds places with objects of a class that are not labelled one by one
 * @param ignored the pixels that nobody has looked at; null where there are none
 * @param complete whether all objects are labelled. If not, no prediction is a false positive
 */
public record LabelledFrame(
        List<FrameInstance> objects,
        List<FrameInstance> crowds,
        @Nullable Rle ignored,
        boolean complete) {}
