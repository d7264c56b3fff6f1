package io.flowcut.activities.models.mask2former;

import ai.djl.ndarray.NDArray;
import io.flowcut.activities.models.layers.Layers;
import io.flowcut.activities.models.layers.Tensor;
import java.util.random.RandomGenerator;

/** Masks at random points, on which Mask2Former compares them. */
final class PointSampler {
    private PointSampler() {}

    /**
     * @param images (N, C, h, w)
     * @param points (N, P, 2), or (1, P, 2) for all images: x and y from -1 to 1
     * @return (N, C, P), with gradients to the images
     */
    static NDArray sample(NDArray images, NDArray points) {
        return Layers.gridSample(images, points.expandDims(1).broadcast(images.size(0), 1, points.size(1), 2))
                .squeeze(2);
    }

    /** (rows, count, 2). They come from the generator alone, never from the engine's. */
    static Tensor random(RandomGenerator random, int rows, int count) {
        float[] values = new float[rows * count * 2];
        for (int i = 0; i < values.length; i++) {
            values[i] = 2 * random.nextFloat() - 1;
        }
        return new Tensor(new long[] {rows, count, 2}, values);
    }
}
