package io.flowcut.activities.propose.cuts.ncut;

import io.flowcut.activities.propose.cuts.features.FrameFeatures;

/**
 * Unit features of both parts side by side, weighted such that the inner product of two rows is their affinity
 * alpha * cos(rgb) + (1 - alpha) * cos(flow). A part of weight zero is left out.
 *
 * @param values (N tokens, K dimensions) row-major; a row part is zero where the feature is zero or has no finite length
 */
record TokenFeatures(int tokens, int dimensions, float[] values) {

    /** The weighted unit features of a frame. */
    static TokenFeatures of(FrameFeatures features, double alpha) {
        int tokens = features.tokens();
        int rgb = alpha > 0 ? features.rgb().length / tokens : 0;
        int flow = alpha < 1 ? features.flow().length / tokens : 0;
        float[] values = new float[tokens * (rgb + flow)];
        for (int i = 0; i < tokens; i++) {
            int at = i * (rgb + flow);
            unit(features.rgb(), i * rgb, rgb, Math.sqrt(alpha), values, at);
            unit(features.flow(), i * flow, flow, Math.sqrt(1 - alpha), values, at + rgb);
        }
        return new TokenFeatures(tokens, rgb + flow, values);
    }

    private static void unit(float[] source, int from, int length, double weight, float[] target, int to) {
        double squares = 0;
        for (int k = 0; k < length; k++) {
            squares += (double) source[from + k] * source[from + k];
        }
        // A feature with a NaN or an infinity has no direction: it counts as zero.
        if (squares > 0 && squares < Double.POSITIVE_INFINITY) {
            double scale = weight / Math.sqrt(squares);
            for (int k = 0; k < length; k++) {
                target[to + k] = (float) (source[from + k] * scale);
            }
        }
    }

    /** The sum of the rows of the marked tokens. */
    double[] sum(byte[] marked) {
        double[] sum = new double[dimensions];
        for (int i = 0; i < tokens; i++) {
            if (marked[i] != 0) {
                for (int k = 0; k < dimensions; k++) {
                    sum[k] += values[i * dimensions + k];
                }
            }
        }
        return sum;
    }

    /** Those of some tokens alone. */
    TokenFeatures only(int[] chosen) {
        float[] rows = new float[chosen.length * dimensions];
        for (int i = 0; i < chosen.length; i++) {
            System.arraycopy(values, chosen[i] * dimensions, rows, i * dimensions, dimensions);
        }
        return new TokenFeatures(chosen.length, dimensions, rows);
    }
}
