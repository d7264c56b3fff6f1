package io.flowcut.activities.models.mask2former;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.DataType;
import ai.djl.ndarray.types.Shape;
import com.google.common.primitives.Longs;
import io.flowcut.activities.models.layers.EngineArrays;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Values of many images at points between their pixels, with gradients to the images: torch's grid_sample, bilinear
 * with zeros outside and without aligned corners, as index arithmetic. DJL has no grid_sample.
 */
final class PointSampler {

    private PointSampler() {}

    /**
     * @param images (..., h, w)
     * @param numbers (A, B): the images to sample, counted through all of them
     * @param x from 0 at the left edge to 1 at the right, FLOAT32, of a shape that broadcasts to (A, B, points)
     * @param y from 0 at the upper edge to 1 at the lower, of the same shape
     * @return (A, B, points)
     */
    static NDArray sample(NDArray images, long[][] numbers, NDArray x, NDArray y) {
        long height = images.size(images.getShape().dimension() - 2);
        long width = images.getShape().tail();
        Shape shape = new Shape(numbers.length, numbers[0].length, 1);
        NDArray offsets = EngineArrays.create(x.getManager(), Longs.concat(numbers), shape)
                .mul(height * width);
        NDArray pixels = images.flatten();
        List<NDArray> parts = new ArrayList<>();
        for (Corner corner : corners(x, y, height, width)) {
            NDArray index = corner.index().add(offsets);
            parts.add(
                    pixels.gather(index.flatten(), 0).reshape(index.getShape()).mul(corner.share()));
        }
        return parts.stream().reduce(NDArray::add).orElseThrow();
    }

    /**
     * One pixel beside each point.
     *
     * @param index row-major index into the image, INT64
     * @param share its share in the value at the point; 0 where it lies outside
     */
    record Corner(NDArray index, NDArray share) {}

    /** The four pixels around each point of an image of at most 2^24 pixels. */
    static List<Corner> corners(NDArray x, NDArray y, long height, long width) {
        NDArray column = EngineArrays.scale(x, (double) width).sub(0.5);
        NDArray row = EngineArrays.scale(y, (double) height).sub(0.5);
        NDArray left = column.floor();
        NDArray top = row.floor();
        NDArray right = column.sub(left);
        NDArray bottom = row.sub(top);
        NDArray[] columns = {left.stopGradient(), left.add(1).stopGradient()};
        NDArray[] rows = {top.stopGradient(), top.add(1).stopGradient()};
        NDArray[] across = {right.neg().add(1), right};
        NDArray[] down = {bottom.neg().add(1), bottom};
        List<Corner> corners = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            NDArray insideRow = rows[i].clip(0, height - 1);
            NDArray shareDown = down[i].mul(rows[i].eq(insideRow).toType(DataType.FLOAT32, false));
            for (int j = 0; j < 2; j++) {
                NDArray insideColumn = columns[j].clip(0, width - 1);
                NDArray shareAcross = across[j].mul(columns[j].eq(insideColumn).toType(DataType.FLOAT32, false));
                NDArray index = insideRow.mul(width).add(insideColumn).toType(DataType.INT64, false);
                corners.add(new Corner(index, shareDown.mul(shareAcross)));
            }
        }
        return corners;
    }

    /** Coordinates of random points, 0 to 1: (rows, count). They come from the generator alone, never from the engine's. */
    static NDArray random(NDManager manager, SplittableRandom random, int rows, int count) {
        float[] values = new float[rows * count];
        for (int i = 0; i < values.length; i++) {
            values[i] = (random.nextInt() >>> 8) * 0x1p-24f;
        }
        return EngineArrays.create(manager, values, new Shape(rows, count));
    }
}
