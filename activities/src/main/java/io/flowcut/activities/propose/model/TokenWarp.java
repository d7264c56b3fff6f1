package io.flowcut.activities.propose.model;

import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.FlowInverter;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.models.layers.CubicCurve;
import io.flowcut.activities.models.layers.Tensor;
import java.util.List;
import java.util.stream.Stream;

/**
 * Carries the tokens of a key frame into another frame, along the optical flow (Zhu et al., Deep Feature Flow for Video Recognition, CVPR 2017).
 *
 * @param flow from that frame to the key frame
 * @param frames how far that is away
 */
record TokenWarp(FlowField flow, Tensor tokens, int frames) {
    /** Vectors along the side of a token, on which the flow of several frames is chained. */
    private static final int VECTORS = 2;

    /**
     * @param tokens (rows, columns, width)
     * @param steps the flow of each frame, from the earlier frame to the later one
     */
    static TokenWarp of(Tensor tokens, List<FlowField> steps, boolean keyIsEarlier) {
        FrameSize grid = new FrameSize(VECTORS * tokens.length(1), VECTORS * tokens.length(0));
        List<FlowField> forward = steps.stream().map(step -> step.resized(grid)).toList();
        Stream<FlowField> toKey =
                keyIsEarlier ? forward.reversed().stream().map(new FlowInverter()::process) : forward.stream();
        return new TokenWarp(toKey.reduce(FlowField::then).orElseThrow(), tokens, steps.size());
    }

    /** The tokens of a frame from one or two key frames, of which the nearer counts more. */
    static Tensor blend(List<TokenWarp> warps) {
        Tensor any = warps.get(0).tokens;
        float[] sum = new float[any.values().length];
        warps.forEach(warp -> warp.addTo(sum, 1.0 / warp.frames));
        normalise(sum, any.length(2));
        return new Tensor(any.shape(), sum);
    }

    /** Gives each token the variance 1 again, with which the head has learned. */
    private static void normalise(float[] tokens, int width) {
        for (int first = 0; first < tokens.length; first += width) {
            double squares = Float.MIN_NORMAL;
            for (int i = first; i < first + width; i++) {
                squares += tokens[i] * tokens[i];
            }
            float factor = (float) Math.sqrt(width / squares);
            for (int i = first; i < first + width; i++) {
                tokens[i] *= factor;
            }
        }
    }

    /** The interpolation is cubic, since a linear one would blur objects of the size of a token. */
    private void addTo(float[] sum, double weight) {
        int rows = tokens.length(0);
        int columns = tokens.length(1);
        int width = tokens.length(2);
        float[] shifts = PlaneFilter.resize(flow.vectors(), flow.width(), flow.height(), 2, columns, rows);
        float[] source = new float[width];
        float[] target = new float[width];
        for (int token = 0; token < rows * columns; token++) {
            System.arraycopy(sum, token * width, target, 0, width);
            double x = token % columns + (double) shifts[2 * token] * columns / flow.width();
            double y = Math.floorDiv(token, columns) + (double) shifts[2 * token + 1] * rows / flow.height();
            for (int row = (int) Math.floor(y) - 1; row <= y + 2; row++) {
                for (int column = (int) Math.floor(x) - 1; column <= x + 2; column++) {
                    double share =
                            CubicCurve.PLAIN.share(Math.abs(y - row)) * CubicCurve.PLAIN.share(Math.abs(x - column));
                    int from = inside(row, rows) * columns + inside(column, columns);
                    System.arraycopy(tokens.values(), from * width, source, 0, width);
                    add(target, source, (float) (weight * share));
                }
            }
            System.arraycopy(target, 0, sum, token * width, width);
        }
    }

    /** Java vectorises this loop best if neither array has an offset. */
    private static void add(float[] sum, float[] values, float factor) {
        for (int i = 0; i < sum.length; i++) {
            sum[i] += factor * values[i];
        }
    }

    private static int inside(int index, int length) {
        return Math.clamp(index, 0, length - 1);
    }
}
