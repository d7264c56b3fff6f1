package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.image.Plane;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.track.Blob;
import io.flowcut.activities.track.BlobDivision;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/** Finds the blobs of frames by their difference from a background. */
final class Subtraction {
    private static final int FEWEST_PIXELS = 4;

    /** Blobs below this share of the usual area are crumbs and pieces, unless they have half the contrast of the objects. */
    static final double SMALLEST = 0.1;

    /** Limbs thinner than this share of their body are left out. They would join neighbours, and they come and go with the light. */
    private static final double THIN = 0.2;

    /** Holes below this share of a blob are spots of the ground's colour. Larger ones lie between objects. */
    private static final double HOLE = 0.1;

    /** A frame with more blobs shows rain, and one of which more has changed shows a hand or a flash. */
    private static final int MOST_BLOBS = 500;

    private static final double MOST_CHANGED = 0.4;

    private final Alignment alignment;
    private final Levels levels;
    private final double usualArea;
    private final List<Blob> resting;

    /** @param usualArea 0 while it is not known */
    Subtraction(Background background, Levels levels, double usualArea) {
        alignment = new Alignment(background.image());
        this.levels = levels;
        this.usualArea = usualArea;
        resting = background.resting();
    }

    /** @param difference from the background, smoothed */
    record Found(List<Blob> blobs, Plane difference, PlanarImage background) {}

    Found process(PlanarImage frame) {
        PlanarImage background = alignment.referenceAt(frame);
        Plane sharp = frame.difference(background);
        Plane difference = frame.smoothDifference(background);
        Plane highest = difference.dilated(2);
        int faint = (int) levels.faint();
        // A blurred edge lies at half its height, however low the threshold is.
        Plane changed = Plane.empty(sharp.width(), sharp.height());
        int count = 0;
        for (int i = 0; i < changed.values().length; i++) {
            if (difference.at(i) > faint && 2 * sharp.at(i) > highest.at(i)) {
                changed.values()[i] = 1;
                count++;
            }
        }
        List<Blob> blobs = new ArrayList<>();
        if (count < MOST_CHANGED * changed.values().length) {
            Plane strong = difference.above(levels.strong());
            Regions regions = new Regions(changed);
            for (int region = 1; region < regions.end(); region++) {
                Box box = regions.box(region);
                if (regions.area(region) >= FEWEST_PIXELS
                        && strong.cut(box).quantile(1, regions.mask(region, box)) > 0) {
                    bodies(withoutShadow(regions, region, strong, frame, background), box.grown(2, 2), frame).stream()
                            .filter(blob -> blob.area() >= FEWEST_PIXELS && blob.sum(strong) > 0)
                            .filter(blob -> blob.area() >= SMALLEST * usualArea
                                    || 2 * blob.sum(difference) > levels.contrast() * blob.area())
                            .forEach(blobs::add);
                }
            }
        }
        return new Found(
                blobs.size() > MOST_BLOBS ? List.of() : byRestingObjects(blobs, frame), difference, background);
    }

    /**
     * The mask of a region in its box with a margin. What is a little darker than the ground beside a light object is its shadow. Beside a dark
     * one, it may as well be a wing.
     */
    private static Plane withoutShadow(
            Regions regions, int region, Plane strong, PlanarImage frame, PlanarImage background) {
        Box box = regions.box(region).grown(2, 2);
        Plane mask = regions.mask(region, box);
        IntUnaryOperator place = i -> (box.top() + i / box.width()) * strong.width() + box.left() + i % box.width();
        Plane darker = mask.where(i -> mask.has(i)
                && frame.green().at(place.applyAsInt(i)) < background.green().at(place.applyAsInt(i)));
        Plane core = mask.where(i -> mask.has(i) && strong.has(place.applyAsInt(i)));
        return darker.quantile(0.9, core) > 0 ? mask : mask.where(i -> core.has(i) || (mask.has(i) && !darker.has(i)));
    }

    /** A region without its small holes and thin limbs, which may leave several blobs. */
    private static List<Blob> bodies(Plane mask, Box box, PlanarImage frame) {
        Plane closed = mask.closed(1);
        int area = new BinaryMask(mask.width(), mask.height(), mask.values()).area();
        Regions gaps = new Regions(closed.where(i -> !closed.has(i)));
        Plane solid =
                closed.where(i -> closed.has(i) || (gaps.at(i) != gaps.at(0) && gaps.area(gaps.at(i)) < HOLE * area));
        int radius = (int) (THIN * solid.thickness() + 0.25);
        Regions parts = new Regions(radius < 2 ? solid : solid.opened(radius));
        Box inside = new Box(0, 0, box.width(), box.height());
        return IntStream.range(1, parts.end())
                .mapToObj(part -> frame.blob(parts.mask(part, inside), box))
                .toList();
    }

    /** Divides a blob that covers several resting objects, and joins the pieces that lie within one. */
    private List<Blob> byRestingObjects(List<Blob> blobs, PlanarImage frame) {
        if (resting.isEmpty()) {
            return blobs;
        }
        Plane taken = Plane.empty(frame.size().width(), frame.size().height());
        List<Blob> found = new ArrayList<>();
        for (Blob blob : blobs) {
            blob.paint(taken, 1);
            List<Blob> covered = resting.stream()
                    .filter(one -> 2 * one.sum(taken) > one.area())
                    .toList();
            blob.paint(taken, 0);
            if (covered.size() > 1) {
                found.addAll(BlobDivision.among(blob, covered));
            } else {
                found.add(blob);
            }
        }
        for (Blob object : resting) {
            object.paint(taken, 1);
            List<Blob> pieces = found.stream()
                    .filter(blob -> 2 * blob.sum(taken) > blob.area())
                    .toList();
            object.paint(taken, 0);
            if (pieces.size() > 1) {
                Box box = pieces.stream().map(Blob::box).reduce(Box::with).orElseThrow();
                pieces.forEach(piece -> piece.paint(taken, 1));
                found.removeAll(pieces);
                found.add(frame.blob(taken.cut(box), box));
                pieces.forEach(piece -> piece.paint(taken, 0));
            }
        }
        return found;
    }
}
