package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.image.Plane;
import io.flowcut.activities.track.Blob;
import io.flowcut.activities.track.BlobDivision;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Finds the objects that lie in the median of a sample, because they never leave their place. */
final class RestingObjects {
    /** Grey levels from one threshold to the next. */
    private static final int STEP = 8;

    /** The share of a resting object's outline that stirs, at least. */
    private static final double STIRRING = 0.7;

    /** An outline stirs where it recedes by this share of its height, which is a fraction of a pixel. */
    private static final double RECEDING = 0.05;

    /** How many times more the outline changes than the surroundings. Where things pass over a pattern, both change alike. */
    private static final double CALM = 2.5;

    private static final int FEWEST_PIXELS = 20;

    /** The largest share of the frame. Larger regions are the arena. */
    private static final double LARGEST = 1 / 8.0;

    /** Regions below this share of the clearest one are the bedding that it moves. */
    private static final double SMALLEST = 0.2;

    private RestingObjects() {}

    /** @param clarity the height of its outline times its thickness */
    private record Island(Blob blob, double clarity) {}

    /**
     * An animal at rest breathes and shifts. So it is a region of the median, lighter or darker than its surroundings, whose outline stirs
     * while these are calm. Of the thresholds that give such a region, the one with the clearest outline counts.
     */
    static List<Blob> stirring(Sample sample, Levels levels) {
        PlanarImage median = sample.median();
        Plane activity = sample.activity();
        List<Island> candidates = new ArrayList<>();
        for (int channel = 0; channel < median.channels(); channel++) {
            Plane plane = median.plane(channel);
            candidates.addAll(lighter(plane, sample.dark().plane(channel), median, activity, levels));
            candidates.addAll(
                    lighter(plane.inverted(), sample.light().plane(channel).inverted(), median, activity, levels));
        }
        candidates.sort(Comparator.comparingDouble(Island::clarity).reversed());
        List<Blob> found = new ArrayList<>();
        Plane taken = Plane.empty(median.size().width(), median.size().height());
        for (Island candidate : candidates) {
            Blob blob = candidate.blob();
            if (10 * blob.sum(taken) < blob.area()
                    && (found.isEmpty() || blob.area() > SMALLEST * found.get(0).area())) {
                found.add(blob);
                blob.paint(taken, 1);
            }
        }
        return found;
    }

    private static List<Island> lighter(Plane median, Plane dark, PlanarImage colours, Plane activity, Levels levels) {
        Plane usual = median.smoothed();
        Plane least = dark.smoothed();
        Plane edges = usual.edges(2);
        int calm = activity.quantile(0.5);
        int leastChange = usual.difference(least).quantile(0.5) + 2;
        IntPredicate stirs = i -> usual.at(i) - least.at(i) > Math.max(leastChange, RECEDING * edges.at(i));
        Plane solid = usual.opened(2);
        List<int[]> outlines = outlines(solid);
        List<Island> candidates = new ArrayList<>();
        for (int level = STEP; level < 255; level += STEP) {
            int[] outline = outlines.get(level / STEP);
            if (Arrays.stream(outline).filter(stirs).limit(FEWEST_PIXELS / 2).count() < FEWEST_PIXELS / 2) {
                continue;
            }
            Regions regions = new Regions(solid.above(level));
            double[] length = new double[regions.end()];
            double[] stirring = new double[regions.end()];
            double[] height = new double[regions.end()];
            for (int pixel : outline) {
                int region = regions.at(pixel);
                length[region]++;
                stirring[region] += stirs.test(pixel) ? 1 : 0;
                height[region] += edges.at(pixel);
            }
            for (int region = 1; region < regions.end(); region++) {
                int area = regions.area(region);
                boolean fits = area >= FEWEST_PIXELS && area <= LARGEST * usual.values().length;
                if (!fits || stirring[region] <= STIRRING * length[region] || usual.cuts(regions.box(region))) {
                    continue;
                }
                int margin = margin(area);
                Box box = regions.box(region).grown(margin, margin).within(usual.all());
                Plane mask = regions.mask(region, box);
                Plane around = mask.dilated(margin);
                int ground = usual.cut(box).quantile(0.5, around.difference(mask.dilated(1)));
                int contrast = usual.cut(box).quantile(0.5, mask) - ground;
                // A patch that darker objects cover gets darker than the ground; an object that leaves does not.
                boolean recedes = least.cut(box).quantile(0.5, mask) >= ground - contrast / 2;
                int within = activity.cut(box).quantile(0.5, mask.difference(mask.eroded(1)));
                int without = activity.cut(box).quantile(0.5, around.difference(mask.dilated(margin - 1)));
                boolean stirsAlone = beyond(within, calm) > CALM * (beyond(without, calm) + 2);
                if (contrast > levels.strong() && recedes && stirsAlone) {
                    double clarity = height[region] / length[region] * area / length[region];
                    candidates.add(new Island(colours.blob(mask, box), clarity));
                }
            }
        }
        return candidates;
    }

    /** For each multiple of {@link #STEP}, the pixels that are above this level and have a neighbour that is not. */
    private static List<int[]> outlines(Plane image) {
        Plane lowest = image.eroded(1);
        IntStream.Builder[] outlines = new IntStream.Builder[256 / STEP];
        Arrays.setAll(outlines, any -> IntStream.builder());
        for (int i = 0; i < image.values().length; i++) {
            for (int step = (lowest.at(i) + STEP - 1) / STEP; step * STEP < image.at(i); step++) {
                outlines[step].add(i);
            }
        }
        return Arrays.stream(outlines).map(pixels -> pixels.build().toArray()).toList();
    }

    /** The change that is not noise. Independent changes add up by their squares. */
    private static double beyond(int change, int noise) {
        return Math.sqrt(Math.max(0, change * change - noise * noise));
    }

    /** How far the surroundings of an object reach, in pixels. */
    static int margin(int area) {
        return Math.max(5, (int) (Math.sqrt(area) / 4));
    }

    /**
     * What does not even stir is an object only if it looks like those that move: an island on plain ground, of their size, that differs
     * from the ground as they do.
     */
    static List<Blob> motionless(PlanarImage background, Levels levels, Examples examples) {
        Plane any = background.green();
        double smallest = Math.max(FEWEST_PIXELS, examples.area() / 2);
        double largest = 2 * examples.area();
        int radius = (int) (1.5 * examples.thickness()) + 1;
        PlanarImage ground = background
                .map(Plane::smoothed)
                .map(plane -> examples.areDark()
                        ? withoutDarkSpots(plane, radius)
                        : withoutDarkSpots(plane.inverted(), radius).inverted());
        Plane difference = background.smoothDifference(ground);
        Plane marked = difference.above(Math.max(levels.floor(), examples.usualDifference() / 3));
        Regions regions = new Regions(marked.opened((int) (examples.thickness() / 3)));
        List<Blob> found = new ArrayList<>();
        for (int region = 1; region < regions.end(); region++) {
            int area = regions.area(region);
            if (area < smallest || area > largest || any.cuts(regions.box(region))) {
                continue;
            }
            int margin = 2 * margin(area);
            Box box = regions.box(region).grown(margin, margin).within(any.all());
            Plane mask = regions.mask(region, box);
            Blob blob = background.blob(mask, box);
            boolean alone = marked.cut(box).quantile(0.85, mask.dilated(margin).difference(mask)) == 0;

            Examples.Look look = new Examples.Look(blob.ellipse(), ground.offset(blob));
            if (alone && examples.resemble(look)) {
                found.add(blob);
            }
        }
        return found;
    }

    /** Light spots go first, or the gap between two of them would pass for a dark one. */
    private static Plane withoutDarkSpots(Plane plane, int radius) {
        return plane.max(plane.eroded(radius / 2).dilated(radius / 2).closed(radius));
    }

    /** Divides a blob that covers several resting objects, and joins the pieces that lie within one. */
    static List<Candidate> regroup(List<Candidate> candidates, List<Blob> resting, PlanarImage frame) {
        if (resting.isEmpty()) {
            return candidates;
        }
        Plane taken = Plane.empty(frame.size().width(), frame.size().height());
        List<Candidate> found = new ArrayList<>();
        for (Candidate one : candidates) {
            List<Blob> covered = within(one.blob(), resting, object -> object, taken);
            if (covered.size() > 1) {
                BlobDivision.among(one.blob(), covered).forEach(part -> found.add(one.with(part)));
            } else {
                found.add(one);
            }
        }
        for (Blob object : resting) {
            List<Candidate> pieces = within(object, found, Candidate::blob, taken);
            if (pieces.size() > 1) {
                Box box = pieces.stream()
                        .map(piece -> piece.blob().box())
                        .reduce(Box::with)
                        .orElseThrow();
                pieces.forEach(piece -> piece.blob().paint(taken, 1));
                found.removeAll(pieces);
                found.add(Collections.max(pieces, Comparator.comparingDouble(Candidate::volume))
                        .with(frame.blob(taken.cut(box), box)));
                pieces.forEach(piece -> piece.blob().paint(taken, 0));
            }
        }
        return found;
    }

    /** @param scratch an empty mask of the frame's size, which it leaves so */
    private static <T> List<T> within(Blob outer, List<T> all, Function<T, Blob> pixels, Plane scratch) {
        outer.paint(scratch, 1);
        List<T> inside = all.stream()
                .filter(one -> pixels.apply(one).box().meets(outer.box()))
                .filter(one ->
                        2 * pixels.apply(one).sum(scratch) > pixels.apply(one).area())
                .toList();
        outer.paint(scratch, 0);
        return inside;
    }
}
