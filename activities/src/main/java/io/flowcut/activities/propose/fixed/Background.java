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
 */
record Background(PlanarImage image, List<Blob> resting) {
    /** How many times higher an outline must be in one image than in the other, for a region to be taken from the other. */
    private static final double CLEARER = 1.5;

    /** Pixels around an object that its blurred edge reaches. */
    private static final int EDGE = 2;

    /** @param leastContrast as for {@link Sample#change} */
    static Background of(Sample sample, double leastContrast) {
        Sample.Change change = sample.change(sample.median(), leastContrast);
        Levels levels = change.levels();
        List<Blob> stirring = RestingObjects.stirring(sample, change.activity(), levels);
        PlanarImage image = stirring.isEmpty() ? sample.median() : uncovered(sample, stirring);
        // What lay in a place for most of the time is missing from the darkest or from the lightest values.
        for (PlanarImage other : List.of(sample.dark(), sample.light())) {
            int bias = image.smoothDifference(other).quantile(0.5);
            image = plainer(image, other, levels.faint() / 2 + bias, 0);
        }
        return new Background(image, List.of()).without(stirring, levels);
    }

    /** The same with more objects painted over. */
    Background without(List<Blob> objects, Levels levels) {
        if (objects.isEmpty()) {
            return this;
        }
        Plane mask = Plane.empty(image.size().width(), image.size().height());
        objects.forEach(object -> object.paint(mask, 1));
        PlanarImage blend = image.inpainted(mask.dilated(EDGE));
        return new Background(
                image.with(blend, blend.difference(image).above(levels.floor())),
                Stream.concat(resting.stream(), objects.stream()).toList());
    }

    /** The same without the objects that have come to rest since an earlier background. All else that has changed stays as it is now. */
    Background after(PlanarImage earlier, Levels levels, Examples examples) {
        PlanarImage aligned = new Alignment(image).aligned(earlier);
        return new Background(plainer(image, aligned, levels.faint(), examples.area() / 4), resting);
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
            image = image.with(other, near.where(i -> others.at(i) < mine.at(i)));
        }
        return image;
    }

    /** Takes those regions from another image whose outline is seen in this one, and not in the other. */
    private static PlanarImage plainer(PlanarImage image, PlanarImage other, double level, double fewestPixels) {
        Plane differing = image.smoothDifference(other).above(level).dilated(1);
        Regions regions = new Regions(differing);
        Plane inner = differing.eroded(EDGE);
        Plane edges = image.map(plane -> plane.smoothed().edges(1)).max();
        Plane otherEdges = other.map(plane -> plane.smoothed().edges(1)).max();
        double[] excess = new double[regions.end()];
        double[][] offsets = new double[regions.end()][PlanarImage.CHANNELS];
        for (int i = 0; i < inner.values().length; i++) {
            if (differing.has(i)) {
                excess[regions.at(i)] += inner.has(i) ? 0 : edges.at(i) - CLEARER * otherEdges.at(i);
                for (int channel = 0; channel < PlanarImage.CHANNELS; channel++) {
                    offsets[regions.at(i)][channel] +=
                            image.plane(channel).at(i) - other.plane(channel).at(i);
                }
            }
        }
        boolean[] taken = new boolean[regions.end()];
        for (int region = 1; region < taken.length; region++) {
            // A texture that has appeared where an object was painted over has no colour of its own.
            boolean coloured = PlanarImage.length(offsets[region]) > level * regions.area(region);
            taken[region] =
                    excess[region] > 0 && regions.area(region) >= fewestPixels && (coloured || fewestPixels == 0);
        }
        return image.with(other, differing.where(i -> taken[regions.at(i)]));
    }
}
