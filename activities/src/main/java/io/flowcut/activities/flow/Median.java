package io.flowcut.activities.flow;

/** The median, by Hoare's selection (1961): most of sorting is work that nobody needs. */
public final class Median {
    private Median() {}

    /** The value in the middle, or the mean of the two there. What is no number counts as the largest. */
    public static double of(double... values) {
        double[] parted = values.clone();
        for (int i = 0; i < parted.length; i++) {
            parted[i] = Double.isNaN(parted[i]) ? Double.POSITIVE_INFINITY : parted[i];
        }
        int half = parted.length / 2;
        int first = 0;
        int last = parted.length - 1;
        while (first < last) {
            double pivot = parted[(first + last) / 2];
            int from = first;
            int to = last;
            while (from <= to) {
                while (parted[from] < pivot) {
                    from++;
                }
                while (parted[to] > pivot) {
                    to--;
                }
                if (from <= to) {
                    double value = parted[from];
                    parted[from++] = parted[to];
                    parted[to--] = value;
                }
            }
            if (half <= to) {
                last = to;
            } else if (half >= from) {
                first = from;
            } else {
                break;
            }
        }
        if (parted.length % 2 == 1) {
            return parted[half];
        }
        double below = parted[0];
        for (int i = 1; i < half; i++) {
            below = Math.max(below, parted[i]);
        }
        return (below + parted[half]) / 2;
    }
}
