package io.flowcut.activities.track;

import io.flowcut.activities.objects.Ellipse;
import io.flowcut.activities.objects.Embedding;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.track.Tracklet.Sighting;
import java.util.Arrays;
import java.util.stream.Stream;

/**
 * What tells individuals apart: the logarithms of their area and of their width, and their appearance, over the frames in which they touch no other.
 * Each counts in units of how much it varies within one individual.
 *
 * @param frames how many frames it stands for; 0 where nothing is known
 */
record Traits(double frames, Spread area, Spread width, Spread appearance) {
    static final Traits NONE = new Traits(0, Spread.NONE, Spread.NONE, Spread.NONE);

    /** What posture and light change, even where the frames so far do not show it: 5% of a size, and about 4 grey levels. */
    private static final double LEAST_OF_SIZE = 0.05 * 0.05;

    private static final double LEAST_OF_APPEARANCE = 0.012;

    /** Earlier frames count as no more than so many, so that it follows a change of light. */
    private static final double MEMORY = 500;

    /** @param variance the mean squared distance from the mean */
    record Spread(double[] mean, double variance) {
        static final Spread NONE = new Spread(new double[0], 0);

        /** This spread, mixed with a share of another one. */
        Spread with(Spread other, double share) {
            if (share == 1) {
                return other;
            }
            double[] both = new double[mean.length];
            for (int i = 0; i < both.length; i++) {
                both[i] = mean[i] + share * (other.mean[i] - mean[i]);
            }
            return new Spread(both, (1 - share) * (variance + share * squares(other)) + share * other.variance);
        }

        double distance(Spread other, double leastVariance) {
            return squares(other) / ((variance + other.variance) / 2 + leastVariance) / 2;
        }

        private double squares(Spread other) {
            double sum = 0;
            for (int i = 0; i < mean.length; i++) {
                sum += (mean[i] - other.mean[i]) * (mean[i] - other.mean[i]);
            }
            return sum;
        }
    }

    private static Traits of(FrameObject object) {
        double area = Math.log((double) object.mask().area());
        double width = Math.log(Ellipse.of(object.mask()).minor()) / 2;
        Embedding embedding = object.embedding();
        double[] appearance = embedding == null
                ? Arrays.stream(object.colours().shares()).map(Math::sqrt).toArray()
                : toDoubles(embedding.values());
        return new Traits(
                1, new Spread(new double[] {area}, 0), new Spread(new double[] {width}, 0), new Spread(appearance, 0));
    }

    private static double[] toDoubles(float[] values) {
        double[] doubles = new double[values.length];
        for (int i = 0; i < values.length; i++) {
            doubles[i] = values[i];
        }
        return doubles;
    }

    /** These traits, updated by some sightings that show an object alone. */
    Traits with(Stream<Sighting> sightings) {
        Traits all = this;
        for (Sighting seen : sightings.filter(Sighting::alone).toList()) {
            all = all.with(of(seen.object()));
        }
        return all;
    }

    /** These traits, updated by those of later frames. */
    Traits with(Traits later) {
        if (later.frames == 0) {
            return this;
        }
        double share = later.frames / (frames + later.frames);
        return new Traits(
                Math.min(MEMORY, frames + later.frames),
                area.with(later.area, share),
                width.with(later.width, share),
                appearance.with(later.appearance, share));
    }

    /** The squared distance between the mean appearances, however much these vary; 0 if one is not known. */
    double colourDistance(Traits other) {
        return areKnown() && other.areKnown() ? appearance.squares(other.appearance) : 0;
    }

    boolean areKnown() {
        return frames > 0;
    }

    /** The negative logarithm of the likelihood that both are of one individual, up to a constant; 0 if one is not known. */
    double distance(Traits other) {
        if (!areKnown() || !other.areKnown()) {
            return 0;
        }
        return area.distance(other.area, LEAST_OF_SIZE)
                + width.distance(other.width, LEAST_OF_SIZE)
                + appearance.distance(other.appearance, LEAST_OF_APPEARANCE);
    }
}
