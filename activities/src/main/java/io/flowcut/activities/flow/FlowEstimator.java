package io.flowcut.activities.flow;

import io.flowcut.activities.base.step.FrameMethod;
import io.flowcut.activities.image.RgbImage;
import java.util.List;

/** Estimates dense optical flow between two images of the same size. */
public interface FlowEstimator extends FrameMethod {
    /** Flow from {@code from} to {@code to}; the field may be smaller than the images, with vectors in its own pixels. */
    FlowField estimate(RgbImage from, RgbImage to);

    /** A field for each of several pairs, all of whose images have the same size. */
    default List<FlowField> estimateAll(List<ImagePair> pairs) {
        return pairs.stream().map(pair -> estimate(pair.from(), pair.to())).toList();
    }
}
