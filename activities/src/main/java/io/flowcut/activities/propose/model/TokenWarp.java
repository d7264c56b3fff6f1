package io.flowcut.activities.propose.model;

import io.flowcut.activities.flow.DisFlow;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.layers.CubicCurve;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.workflows.config.FlowConfig;

/**
 * Carries the tokens of a key frame into another frame, along the optical flow (Zhu et al., Deep Feature Flow for Video Recognition, CVPR 2017).
 *
 * @param flow from that frame to the key frame
 * @param error the mean difference of the levels that the flow pairs
 */
record TokenWarp(FlowField flow, double error) {
    /** Tokens need only a few vectors each. */
    private static final int REDUCTION = 2;

    /** Beyond this error, a cut or a flash lies between the frames, or the flow has lost them. */
    private static final double LARGEST_ERROR = 15;

    static TokenWarp between(RgbImage frame, RgbImage key) {
        try (DisFlow estimator =
                DisFlow.fast(new FlowConfig(FlowConfig.DIS, 1, Math.max(frame.width(), frame.height()) / REDUCTION))) {
            FlowField flow = estimator.estimate(frame, key);
            byte[] own = frame.downsampled(flow.size()).green().values();
            byte[] other = key.downsampled(flow.size()).green().values();
            double error = 0;
            for (int i = 0; i < own.length; i++) {
                int x = inside(i % flow.width() + Math.round(flow.vectors()[2 * i]), flow.width());
                int y = inside(i / flow.width() + Math.round(flow.vectors()[2 * i + 1]), flow.height());
                error += Math.abs((own[i] & 0xff) - (other[y * flow.width() + x] & 0xff));
            }
            return new TokenWarp(flow, error / own.length);
        }
    }

    boolean isReliable() {
        return error <= LARGEST_ERROR;
    }

    /**
     * Adds the warped tokens to a sum. The interpolation is cubic, since a linear one would blur objects of the size of a token.
     *
     * @param tokens (rows, columns, width)
     */
    void addTo(float[] sum, Tensor tokens, double weight) {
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

    /** Java 17 vectorises this loop only if neither array has an offset. */
    private static void add(float[] sum, float[] values, float factor) {
        for (int i = 0; i < sum.length; i++) {
            sum[i] += factor * values[i];
        }
    }

    private static int inside(int index, int length) {
        return Math.max(0, Math.min(length - 1, index));
    }
}
