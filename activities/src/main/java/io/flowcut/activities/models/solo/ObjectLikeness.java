package io.flowcut.activities.models.solo;

import java.util.Arrays;

/**
 * How much each patch of an image looks like its labelled objects, by a nearest-centroid classifier on the backbone's tokens. Unlike the head, it
 * cannot learn by heart which objects the labels miss.
 */
final class ObjectLikeness {
    private ObjectLikeness() {}

    /**
     * @param tokens (patches, width)
     * @param labelled 1 for each patch on an object, and 0 for the others
     * @return for each patch, 0 at the mean token of the others and 1 at that of the objects; all 0 where one of the two is missing
     */
    static double[] of(float[] tokens, float[] labelled) {
        int width = tokens.length / labelled.length;
        float[][] sums = new float[2][width];
        int[] counts = new int[2];
        for (int patch = 0; patch < labelled.length; patch++) {
            float[] sum = sums[(int) labelled[patch]];
            counts[(int) labelled[patch]]++;
            for (int i = 0; i < width; i++) {
                sum[i] += tokens[patch * width + i];
            }
        }
        double[] likeness = new double[labelled.length];
        if (counts[0] == 0 || counts[1] == 0) {
            return likeness;
        }
        float[] direction = new float[width];
        for (int i = 0; i < width; i++) {
            direction[i] = sums[1][i] / counts[1] - sums[0][i] / counts[0];
        }
        double origin = dot(direction, sums[0], 0) / counts[0];
        double length = dot(direction, direction, 0) + Float.MIN_NORMAL;
        Arrays.setAll(likeness, patch -> (dot(direction, tokens, patch * width) - origin) / length);
        return likeness;
    }

    private static double dot(float[] vector, float[] values, int first) {
        float sum = 0;
        for (int i = 0; i < vector.length; i++) {
            sum += vector[i] * values[first + i];
        }
        return sum;
    }
}
