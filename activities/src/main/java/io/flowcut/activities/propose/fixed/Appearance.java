package io.flowcut.activities.propose.fixed;

import java.util.Collection;

/**
 * What tells individuals apart: the logarithms of their area and of their width, and their mean colour, over the frames in which they are
 * alone.
 *
 * @param frames how many frames it stands for; 0 where nothing is known
 */
record Appearance(double frames, double[] mean, double[] variance) {
    private static final int FEATURES = 2 + PlanarImage.CHANNELS;
    static final Appearance NONE = new Appearance(0, new double[FEATURES], new double[FEATURES]);

    /** What posture and light change, even where the frames so far do not show it. */
    private static final double[] LEAST_VARIANCE = {0.05 * 0.05, 0.05 * 0.05, 16, 16, 16};

    /** The channels mostly say the same, and count as one feature. */
    private static final double[] WEIGHTS = {1, 1, 1 / 3.0, 1 / 3.0, 1 / 3.0};

    /** Earlier frames count as no more than so many, so that it follows a change of light. */
    private static final int MEMORY = 500;

    /** The same with those of some sightings that show an object alone. */
    Appearance with(Collection<Sighting> sightings) {
        double count = frames;
        double[] means = mean.clone();
        double[] variances = variance.clone();
        for (Sighting seen : sightings) {
            if (seen.alone()) {
                double[] colour = seen.body().colour();
                double width = Math.log(seen.pixels().ellipse().minor()) / 2;
                double[] features = {Math.log(seen.pixels().area()), width, colour[0], colour[1], colour[2]};
                count = Math.min(MEMORY, count + 1);
                for (int i = 0; i < FEATURES; i++) {
                    double step = features[i] - means[i];
                    means[i] += step / count;
                    variances[i] += (step * (features[i] - means[i]) - variances[i]) / count;
                }
            }
        }
        return new Appearance(count, means, variances);
    }

    /** The negative logarithm of the likelihood that both are of one individual, up to a constant; 0 if one is not known. */
    double distance(Appearance other) {
        double sum = 0;
        for (int i = 0; i < FEATURES && frames > 0 && other.frames > 0; i++) {
            double spread = (variance[i] + other.variance[i]) / 2 + LEAST_VARIANCE[i];
            sum += WEIGHTS[i] * Math.pow(mean[i] - other.mean[i], 2) / spread / 2;
        }
        return sum;
    }
}
