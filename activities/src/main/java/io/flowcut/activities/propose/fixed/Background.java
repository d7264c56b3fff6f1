package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.image.Plane;
import io.flowcut.activities.track.Blob;
import java.util.List;
import java.util.stream.Stream;

/**
 * The scene without its objects. It begins as the median of a sample, which still holds the objects that rest. These are found by one idea:
 * the background does not show an object's outline.
 *
 * @param resting the objects that were painted over, since no frame shows what is behind them
 * @param plain whether it is a {@link PlainGround}
 */
record Background(PlanarImage image, List<Blob> resting, boolean plain) {
    /** How many times higher an outline must be in one image than in the other, for a region to be taken from the other. */
    private static final double CLEARER = 1.5;

    /** Pixels around an object that its blurred edge reaches. */
    private static final int EDGE = 2;

    /** A smaller region of a few frames may be noise. */
    private static final int FEWEST_PIXELS = 30;

    /** The share of the pixels in which two images of one scene agree. */
    private static final double SAME_SCENE = 0.9;

    static Background of(Sample sample) {
        return PlainGround.of(sample)
                .map(ground -> new Background(ground, List.of(), /* plain= */ true))
                .orElseGet(() -> overTime(sample));
    }

    private static Background overTime(Sample sample) {
        Levels levels = Levels.of(sample, sample.median(), 1, /* plain= */ false);
        List<Blob> stirring = RestingObjects.stirring(sample, levels);
        PlanarImage image = stirring.isEmpty() ? sample.median() : uncovered(sample, stirring);
        return new Background(withoutVisitors(image, sample, levels), List.of(), /* plain= */ false)
                .without(stirring, levels);
    }

    private static PlanarImage withoutVisitors(PlanarImage median, Sample sample, Levels levels) {
        PlanarImage image = median;
        // What lay in a place for most of the time is missing from the darkest or from the lightest values.
        for (PlanarImage other : List.of(sample.dark(), sample.light())) {
            int bias = image.smoothDifference(other).quantile(0.5);
            image = plainer(image, other, levels.faint() / 2 + bias, 0);
        }
        // What is lighter in one channel and darker in another is in both of those, but is missing in some period.
        for (PlanarImage then : sample.byPeriod()) {
            // While the lights are off or the lens is covered, the patterns of the ground are missing too.
            if (image.smoothDifference(then).quantile(SAME_SCENE) <= levels.faint()) {
                image = plainer(image, then, Math.max(levels.floor(), levels.faint() / 2), FEWEST_PIXELS);
            }
        }
        return image;
    }

    /** This background with more objects painted over. */
    Background without(List<Blob> objects, Levels levels) {
        if (objects.isEmpty()) {
            return this;
        }
        Plane mask = Plane.empty(image.size().width(), image.size().height());
        objects.forEach(object -> object.paint(mask, 1));
        PlanarImage blend = image.inpainted(mask.dilated(EDGE));
        return new Background(
                image.with(blend, blend.difference(image).above(levels.floor())),
                Stream.concat(resting.stream(), objects.stream()).toList(),
                plain);
    }

    /** Whether a frame differs from it by little else than objects. */
    boolean fits(PlanarImage frame, Levels levels, Examples examples) {
        PlanarImage expected = at(frame);
        Plane changed = plainer(frame, expected, levels.faint(), examples.area() / 4)
                .smoothDifference(expected)
                .above(levels.strong());
        return changed.sum(changed) < examples.area() / 4;
    }

    /** The background of another time, without the objects that rest then. All else that has changed is as the sample shows it. */
    Background updated(Sample sample, Levels levels, Examples examples) {
        if (plain) {
            return of(sample);
        }
        PlanarImage now = withoutVisitors(sample.median(), sample, levels);
        return new Background(plainer(now, at(now), levels.faint(), examples.area() / 4), resting, plain);
    }

    /** As it would look at the moment of another image. */
    private PlanarImage at(PlanarImage other) {
        return Sample.aligned(
                image, plain ? Pose.SAME : new Alignment(image).of(other).inverse(), other);
    }

    /** The median, in which each pixel near a resting object has that of its values which is most like the ground around. */
    private static PlanarImage uncovered(Sample sample, List<Blob> objects) {
        PlanarImage image = sample.median();
        Plane near = Plane.empty(image.size().width(), image.size().height());
        for (Blob object : objects) {
            Plane own = Plane.empty(near.width(), near.height());
            object.paint(own, 1);
            near = near.max(own.dilated(RestingObjects.margin(object.area())));
        }
        PlanarImage ground = image.inpainted(near);
        for (PlanarImage other : List.of(sample.dark(), sample.light())) {
            Plane mine = image.difference(ground);
            Plane others = other.difference(ground);
            image = image.with(other, mine.above(others).and(near));
        }
        return image;
    }

    /** Takes those regions from another image whose outline is seen in this one, and not in the other. */
    private static PlanarImage plainer(PlanarImage image, PlanarImage other, double level, double fewestPixels) {
        Plane differing = image.smoothDifference(other).above(level).dilated(1);
        Regions regions = new Regions(differing);
        Plane inner = differing.eroded(EDGE);
        Plane edges = image.edges();
        Plane otherEdges = other.edges();
        double[] excess = new double[regions.end()];
        double[][] offsets = new double[regions.end()][image.channels()];
        for (int i = 0; i < inner.values().length; i++) {
            if (differing.has(i)) {
                excess[regions.at(i)] += inner.has(i) ? 0 : edges.at(i) - CLEARER * otherEdges.at(i);
                for (int channel = 0; channel < image.channels(); channel++) {
                    offsets[regions.at(i)][channel] +=
                            image.plane(channel).at(i) - other.plane(channel).at(i);
                }
            }
        }
        boolean[] taken = new boolean[regions.end()];
        for (int region = 1; region < taken.length; region++) {
            // A texture that has appeared where an object was painted over has no colour of its own.
            boolean coloured = PlanarImage.length(offsets[region]) > level / 2 * regions.area(region);
            taken[region] =
                    excess[region] > 0 && regions.area(region) >= fewestPixels && (coloured || fewestPixels == 0);
        }
        return image.with(other, regions.where(region -> taken[region]));
    }
}
