package io.flowcut.activities.objects;

import java.util.List;

/** A direction in a network's feature space: a vector of length 1. Only those of the same network can be compared. */
public record Embedding(float[] values) {

    /** The direction of a vector. */
    public static Embedding of(float[] vector) {
        double length = Math.max(Float.MIN_NORMAL, Math.sqrt(dot(vector, vector)));
        float[] unit = new float[vector.length];
        for (int i = 0; i < unit.length; i++) {
            unit[i] = (float) (vector[i] / length);
        }
        return new Embedding(unit);
    }

    /** The mean direction of one or more. */
    public static Embedding mean(List<Embedding> embeddings) {
        float[] sum = new float[embeddings.get(0).values.length];
        for (Embedding embedding : embeddings) {
            for (int i = 0; i < sum.length; i++) {
                sum[i] += embedding.values[i];
            }
        }
        return of(sum);
    }

    /** The cosine similarity, from -1 to 1. */
    public double similarity(Embedding other) {
        return dot(values, other.values);
    }

    /** The index of the most similar of one or more; of equals, the first. */
    public int nearest(List<Embedding> others) {
        int nearest = 0;
        double best = Double.NEGATIVE_INFINITY;
        for (int i = 0; i < others.size(); i++) {
            double similarity = similarity(others.get(i));
            if (similarity > best) {
                best = similarity;
                nearest = i;
            }
        }
        return nearest;
    }

    private static double dot(float[] some, float[] others) {
        double sum = 0;
        for (int i = 0; i < some.length; i++) {
            sum += (double) some[i] * others[i];
        }
        return sum;
    }
}
