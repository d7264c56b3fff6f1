package io.flowcut.activities.objects;

/** Stored masks and tracks have no other mark of a person's work than their score, of which 1 is reserved for it. */
public final class Scores {
    private static final double HIGHEST_UNCHECKED = 0.999;

    private Scores() {}

    /** Whether what has this score is ground truth, or a person has given or accepted it. */
    public static boolean isChecked(double score) {
        return score >= 1;
    }

    /** A network's confidence as a score, which must not pass for a person's. */
    public static double unchecked(double confidence) {
        return Math.min(HIGHEST_UNCHECKED, confidence);
    }
}
