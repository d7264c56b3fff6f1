package io.flowcut.activities.track;

import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.objects.Rle;
import java.util.Optional;

/**
 * How much each cell of the grid that flow is known on belongs to a mask, in [0, 1]; a cell is inside above one half.
 *
 * @param values row by row, not copied
 * @param area number of cells inside
 */
record GridMask(int width, int height, float[] values, double area) implements Footprint {
    private static final float INSIDE = 0.5f;

    static GridMask of(int width, int height, float[] values) {
        int area = 0;
        for (float value : values) {
            area += value > INSIDE ? 1 : 0;
        }
        return new GridMask(width, height, values, area);
    }

    /** A mask of a frame on a grid that is at most as fine: a cell is what the pixel in its centre is. */
    static GridMask of(Rle mask, int width, int height) {
        float[] values = new float[width * height];
        mask.resized(width, height).forEachPixel(cell -> values[cell] = 1);
        return of(width, height, values);
    }

    @Override
    public GridMask carry(Optional<FlowField> forward, Optional<FlowField> back) {
        if (back.isEmpty()) {
            return this;
        }
        float[] vectors = back.get().vectors();
        if (vectors.length != 2 * values.length) {
            throw new IllegalArgumentException("flow of another size than " + width + "x" + height);
        }
        float[] carried = new float[values.length];
        for (int y = 0, i = 0; y < height; y++) {
            for (int x = 0; x < width; x++, i++) {
                carried[i] = at(x + vectors[2 * i], y + vectors[2 * i + 1]);
            }
        }
        return of(width, height, carried);
    }

    /** The value between four cells; 0 beyond the grid, and where flow leads nowhere. */
    private float at(float x, float y) {
        if (!(x >= 0 && y >= 0 && x <= width - 1 && y <= height - 1)) {
            return 0;
        }
        int left = (int) x;
        int top = (int) y;
        int at = top * width + left;
        int right = left < width - 1 ? at + 1 : at;
        int below = top < height - 1 ? width : 0;
        float upper = values[at] + (x - left) * (values[right] - values[at]);
        float lower = values[at + below] + (x - left) * (values[right + below] - values[at + below]);
        return upper + (y - top) * (lower - upper);
    }

    @Override
    public double[] centre() {
        double x = 0;
        double y = 0;
        double sum = 0;
        for (int i = 0; i < values.length; i++) {
            sum += values[i];
            x += values[i] * (i % width);
            y += values[i] * (i / width);
        }
        return new double[] {x / sum, y / sum};
    }

    /** Intersection over union; 0 when both are empty. */
    @Override
    public double likeness(Footprint found) {
        GridMask other = (GridMask) found;
        int shared = 0;
        for (int i = 0; i < values.length; i++) {
            shared += values[i] > INSIDE && other.values[i] > INSIDE ? 1 : 0;
        }
        return shared == 0 ? 0 : shared / (area + other.area - shared);
    }
}
