package io.flowcut.activities.propose.fixed;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.flowcut.activities.flow.Median;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/**
 * Whether background subtraction is the better way for a shot, by what it finds in a sample. It is where it leaves a quiet background, and finds whole
 * objects. People and vehicles are partly lighter and partly darker than what is behind them, fall into pieces, and come and go; motion and objectness
 * do better there.
 *
 * @param objects the mean number of blobs in a frame
 * @param explained the share of the changed pixels that lie in or beside them
 * @param clutter the change that 2% of the other pixels exceed, relative to that of the objects
 * @param mixture 0 where each object differs from the ground in one direction of colour, up to 1 where its differences cancel
 * @param unsteadiness the geometric mean of how much the areas of single blobs vary, and that of all together, as logarithms
 * @param turnover by which share of the usual number the number of sizeable blobs differs from it, on average
 */
record Verdict(double objects, double explained, double clutter, double mixture, double unsteadiness, double turnover) {
    /** Of a shot without objects, and of a camera that moves. */
    static final Verdict NOTHING = new Verdict(0, 0, 1, 1, 1, 1);

    private static final double LEAST_EXPLAINED = 2 / 3.0;
    private static final double MOST_CLUTTER = 0.2;
    private static final double MOST_MIXTURE = 0.008;
    private static final double MOST_UNSTEADINESS = 0.19;
    private static final double MOST_TURNOVER = 0.05;

    /** The factor by which a close verdict may miss these limits. */
    private static final double CLOSE = 1.75;

    /** The share of its limit above which a measure passes only narrowly, and the mixture from which objects are many-coloured. */
    private static final double NARROW = 0.8;

    private static final double MANY_COLOURED = 0.1;
    /** That fewer objects stay for a whole shot says nothing. */
    private static final int FEWEST_OF_POPULATION = 3;

    /** Compression alone changes the edges of a still image by nearly so many times the least difference that counts. */
    private static final double LEAST_CONTRAST = 3.3;

    static Verdict of(List<Evidence> frames, Levels levels, boolean plain) {
        List<Candidate> all =
                frames.stream().flatMap(frame -> frame.candidates().stream()).toList();
        if (all.isEmpty() || levels.contrast() < LEAST_CONTRAST * levels.least()) {
            return NOTHING;
        }
        Function<ToDoubleFunction<Evidence>, Double> sum =
                value -> frames.stream().mapToDouble(value).sum();
        double volume = all.stream().mapToDouble(Candidate::volume).sum();
        double middle = Examples.area(all, 0.5);
        double single = all.stream()
                .mapToDouble(one -> Math.abs(Math.log(one.blob().area() / middle)) * one.volume() / volume)
                .sum();
        double[] totals = frames.stream()
                .mapToDouble(Evidence::pixels)
                .filter(total -> total > 0)
                .toArray();
        double usual = Median.of(totals);
        double together = Arrays.stream(totals)
                .map(total -> Math.abs(Math.log(total / usual)))
                .sum();
        double residue =
                Median.of(frames.stream().mapToDouble(Evidence::residue).toArray());
        // A microscope's noise may come close to its cells. Elsewhere, what looks like noise is water or foliage.
        double noise = plain ? 2 * levels.noise().median() : 0;
        return new Verdict(
                (double) all.size() / frames.size(),
                sum.apply(Evidence::explained) / Math.max(1, sum.apply(Evidence::changed)),
                Math.max(0, residue - noise) * sum.apply(Evidence::pixels) / volume,
                1 - sum.apply(Evidence::coherent) / volume,
                Math.sqrt(single * together / totals.length),
                turnover(frames, middle));
    }

    private static double turnover(List<Evidence> frames, double usualArea) {
        double[] counts = frames.stream()
                .mapToDouble(frame -> frame.candidates().stream()
                        .mapToDouble(one -> one.blob().area() / usualArea)
                        .map(size -> size < 0.3 ? 0 : Math.max(1, Math.rint(size - 0.2)))
                        .sum())
                .toArray();
        double usual = Median.of(counts);
        return usual < FEWEST_OF_POPULATION
                ? 1
                : Arrays.stream(counts)
                        .map(count -> Math.abs(count - usual) / usual)
                        .average()
                        .orElseThrow();
    }

    boolean suits() {
        boolean steadyNumber = turnover < MOST_TURNOVER && unsteadiness < 2 * MOST_UNSTEADINESS;
        return isSteady() && (mixture < MOST_MIXTURE || unsteadiness < MOST_UNSTEADINESS || steadyNumber);
    }

    /**
     * Whether it needs no confirmation. Many-coloured objects fall into pieces, whose areas or number may be nearly steady if there are many of them.
     * Where both are clearly steady, the clutter has not become blobs, and does no harm. That is so for the noise of a dim scene.
     */
    boolean suitsByItself() {
        boolean steadyAreas = unsteadiness < NARROW * MOST_UNSTEADINESS;
        boolean steadyNumber = turnover < NARROW * MOST_TURNOVER;
        if (suits()) {
            return mixture < MANY_COLOURED || steadyAreas || steadyNumber;
        }
        return explained > LEAST_EXPLAINED && steadyAreas && steadyNumber;
    }

    /** Whether each object differs from a quiet background in one direction of colour. */
    boolean hasPlainObjects() {
        return isSteady() && mixture < MOST_MIXTURE;
    }

    /** Whether plain objects also keep their areas. Those of a thermal camera do not, where clothes are as cold as the ground. */
    @JsonIgnore
    boolean isBeyondDoubt() {
        return hasPlainObjects() && unsteadiness < MOST_UNSTEADINESS;
    }

    /** Whether it suits, or would with wider limits. */
    @JsonIgnore
    boolean isClose() {
        return new Verdict(
                        objects,
                        1 - (1 - explained) / CLOSE,
                        clutter / CLOSE,
                        mixture / CLOSE,
                        unsteadiness / CLOSE,
                        turnover / CLOSE)
                .suits();
    }

    /** Whether subtraction can work at all. */
    boolean mayWork() {
        return isSteady() || isClose();
    }

    /** Whether objects explain the change before a quiet background. */
    @JsonIgnore
    boolean isSteady() {
        return explained > LEAST_EXPLAINED && clutter < MOST_CLUTTER;
    }
}
