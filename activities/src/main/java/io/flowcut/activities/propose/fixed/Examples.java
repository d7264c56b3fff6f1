package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.objects.Ellipse;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * What the objects of a shot are like, from the blobs of a sample.
 *
 * @param area the usual one of a single object, in pixels
 * @param thickness the usual one, as in {@link Candidate}
 * @param together that of all objects, in the frames that show most
 * @param contrast as in {@link Levels}
 * @param singles the blobs of about the usual area
 */
record Examples(double area, double thickness, double together, double contrast, List<Look> singles) {
    /** While nothing is known of the objects. */
    static final Examples NONE = new Examples(0, 0, 0, 0, List.of());

    /** Blobs below this share of the usual area are crumbs and pieces, unless they have half the contrast of the objects. */
    private static final double SMALLEST = 0.2;

    /** The share of the usual thickness that a dim object has, at least. */
    private static final double THINNEST = 0.45;

    /** What reaches in from outside with so many times the usual thickness is a hand. Animals that touch are larger, but hardly thicker. */
    private static final double INTRUDER = 1.7;

    /** Blobs of several objects are larger, so the usual area is below the median: the smaller blobs hold this share of all pixels. */
    private static final double SINGLE = 0.2;

    /** The side of a tiny object, relative to the frame's. */
    private static final double TINY = 0.015;

    /** The factor by which the sides of objects that look alike may differ, and the roots of their contrasts. */
    private static final double ALIKE = 1.25;

    /** @param offset the mean colour less that of the ground */
    record Look(Ellipse shape, double[] offset) {}

    static Examples of(List<Evidence> frames, PlanarImage background, Levels levels) {
        List<Candidate> all =
                frames.stream().flatMap(frame -> frame.candidates().stream()).toList();
        // The border hides the size of what it cuts.
        List<Candidate> whole = all.stream().filter(one -> !one.cut()).toList();
        boolean enough =
                whole.stream().filter(one -> one.contrast() > levels.strong()).count() > frames.size() / 3;
        List<Candidate> measured = enough ? whole : all;
        double area = area(measured, SINGLE);
        double[] totals = frames.stream().mapToDouble(Evidence::pixels).sorted().toArray();
        List<Candidate> single = measured.stream()
                .filter(one -> alike(Math.sqrt(one.blob().area()), Math.sqrt(area)))
                .toList();
        List<Look> singles = single.stream()
                .map(one -> new Look(one.blob().ellipse(), background.offset(one.blob())))
                .toList();
        double thickness =
                single.stream().mapToDouble(Candidate::thickness).average().orElse(0);
        return new Examples(area, thickness, totals[totals.length * 7 / 8], levels.contrast(), singles);
    }

    /** The area of the candidate up to which the smaller ones hold a share of all volume; 0 without any. */
    static double area(List<Candidate> all, double share) {
        double left = share * all.stream().mapToDouble(Candidate::volume).sum();
        for (Candidate one : all.stream()
                .sorted(Comparator.comparingInt(any -> any.blob().area()))
                .toList()) {
            left -= one.volume();
            if (left <= 0) {
                return one.blob().area();
            }
        }
        return 0;
    }

    /** An object may be far smaller than the others, or far dimmer, but what is both is a crumb. */
    boolean admit(int pixels, double difference) {
        return pixels >= SMALLEST * area || 2 * difference > contrast;
    }

    /** A dim one must also be compact, unlike a patch of faint texture. */
    boolean admit(Candidate one) {
        return admit(one.blob().area(), one.contrast())
                && (one.thickness() >= THINNEST * thickness || 5 * one.contrast() > contrast);
    }

    boolean isIntruder(Candidate one, int counted) {
        return one.cut()
                && !singles.isEmpty()
                && one.thickness() > INTRUDER * thickness
                && one.blob().area() > (counted + 1) * area;
    }

    /** By how many grey levels a single one differs from the ground, on average. */
    double usualDifference() {
        return singles.stream()
                .mapToDouble(one -> PlanarImage.length(one.offset))
                .average()
                .orElse(0);
    }

    boolean areDark() {
        return singles.stream()
                        .flatMapToDouble(one -> Arrays.stream(one.offset))
                        .sum()
                < 0;
    }

    boolean areTiny(FrameSize frame) {
        return Math.sqrt(area) < TINY * Math.max(frame.width(), frame.height());
    }

    /** Whether something has the shape of a tenth of them, and differs from the ground as those do. */
    boolean resemble(Look other) {
        Predicate<Look> similar = one -> resembles(one, other);
        return 10 * singles.stream().filter(similar).count() > singles.size();
    }

    private static boolean resembles(Look one, Look other) {
        double contrast = PlanarImage.length(one.offset);
        double otherContrast = PlanarImage.length(other.offset);
        double product = IntStream.range(0, one.offset.length)
                        .mapToDouble(channel -> one.offset[channel] * other.offset[channel])
                        .sum()
                / one.offset.length;
        boolean shaped = alike(Math.sqrt(one.shape.major()), Math.sqrt(other.shape.major()))
                && alike(Math.sqrt(one.shape.minor()), Math.sqrt(other.shape.minor()));
        return product > 0.9 * contrast * otherContrast
                && shaped
                && alike(Math.sqrt(contrast), Math.sqrt(otherContrast));
    }

    private static boolean alike(double one, double other) {
        return Math.max(one, other) < ALIKE * Math.min(one, other);
    }
}
