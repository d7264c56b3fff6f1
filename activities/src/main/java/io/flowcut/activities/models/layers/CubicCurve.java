package io.flowcut.activities.models.layers;

import ai.djl.ndarray.NDArray;

/**
 * Interpolation between places that a network learned, by the cubic curve of Keys (1981), as PyTorch computes it. DJL offers the
 * smooth way alone.
 */
public enum CubicCurve {
    /** Beyond the ends the last place goes on. */
    PLAIN(-0.75),
    /** With more of the neighbours where places become fewer, which PyTorch calls antialiasing. */
    SMOOTH(-0.5);

    private final double curve;

    CubicCurve(double curve) {
        this.curve = curve;
    }

    /** Brings position embeddings (height, width, C) to (rows, columns, C). */
    public NDArray resize(Pass pass, NDArray learned, long rows, long columns) {
        long width = learned.getShape().get(1);
        long channels = learned.getShape().get(2);
        NDArray byColumn = along(pass, rows, learned.reshape(-1, width * channels))
                .reshape(rows, width, channels)
                .swapAxes(0, 1)
                .reshape(width, rows * channels);
        return along(pass, columns, byColumn).reshape(columns, rows, channels).swapAxes(0, 1);
    }

    /** (side, any) to (length, any). */
    private NDArray along(Pass pass, long length, NDArray learned) {
        int from = Math.toIntExact(learned.getShape().get(0));
        int to = Math.toIntExact(length);
        return from == to
                ? learned
                : pass.constant(this == PLAIN ? plain(from, to) : smooth(from, to), to, from)
                        .matMul(learned);
    }

    /** The share of each of {@code from} places in each of {@code to}, row by row. */
    private float[] plain(int from, int to) {
        float[] shares = new float[from * to];
        for (int i = 0; i < to; i++) {
            double at = (i + 0.5) * from / to - 0.5;
            for (int k = (int) Math.floor(at) - 1; k <= Math.floor(at) + 2; k++) {
                shares[i * from + Math.max(0, Math.min(from - 1, k))] += (float) share(Math.abs(at - k));
            }
        }
        return shares;
    }

    private float[] smooth(int from, int to) {
        float[] shares = new float[from * to];
        double reach = Math.max(1, (double) from / to);
        for (int i = 0; i < to; i++) {
            double at = (i + 0.5) * from / to - 0.5;
            double sum = 0;
            for (int k = 0; k < from; k++) {
                sum += share(Math.abs(at - k) / reach);
            }
            for (int k = 0; k < from; k++) {
                shares[i * from + k] = (float) (share(Math.abs(at - k) / reach) / sum);
            }
        }
        return shares;
    }

    /** The weight of a place at a distance that is not negative. */
    public double share(double distance) {
        double square = distance * distance;
        return distance <= 1
                ? (curve + 2) * square * distance - (curve + 3) * square + 1
                : distance < 2 ? curve * (square * distance - 5 * square + 8 * distance - 4) : 0;
    }
}
