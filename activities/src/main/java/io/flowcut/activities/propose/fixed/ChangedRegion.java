package io.flowcut.activities.propose.fixed;

import com.google.common.primitives.Ints;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.track.Blob;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Finds the bodies in one connected region of change. All levels are relative to its own peak, and all work stays in its box. */
final class ChangedRegion {
    static final int FEWEST_PIXELS = 4;

    /** From this share of the peak on, a pixel belongs to the object. It is low enough for wings and fins. */
    private static final double FAINT = 0.15;

    /** A body exceeds this share of the peak somewhere, unless all of it is far above the threshold. Most shadows and reflections beside it do not. */
    private static final double CORE = 0.4;

    /** Limbs thinner than this share of their body are left out. They would join neighbours, and they come and go with the light. */
    private static final double THIN = 0.2;

    /** The share below which a limb counts as thin if it is longer than its body, such as a tail or a cable. */
    private static final double THIN_IF_LONG = 0.35;

    /** Holes below this share of a blob are spots of the ground's colour. Larger ones lie between objects. */
    private static final double HOLE = 0.1;

    /** The channels of a shadow lose shares of their light that differ by less. */
    private static final double NEUTRAL = 0.25;

    /** The share of the light that a shadow leaves, at least. */
    private static final double DEEPEST_SHADOW = 0.35;

    private final Subtraction.Compared compared;
    private final Box box;
    private final PlanarImage frame;
    private final PlanarImage background;

    /** The smoothed difference in the region, with the peak at 255. */
    private final Plane relative;

    private final double peak;

    /** @param peak the largest difference, in grey levels */
    record Extent(Box box, double peak) {
        static Extent of(int[] pixels, Difference difference) {
            int width = difference.width();
            int left = width;
            int right = 0;
            int highest = 1;
            for (int pixel : pixels) {
                left = Math.min(left, pixel % width);
                right = Math.max(right, pixel % width);
                highest = Math.max(highest, difference.values()[pixel]);
            }
            Box box = Box.between(left, Ints.min(pixels) / width, right + 1, Ints.max(pixels) / width + 1);
            return new Extent(box, (double) highest / Difference.STEPS);
        }
    }

    /** @param pixels their indices in the frame */
    ChangedRegion(int[] pixels, Extent extent, Subtraction.Compared compared) {
        this.compared = compared;
        Difference difference = compared.difference();
        box = extent.box.grown(3, 3).within(compared.frame().green().all());
        frame = compared.frame().map(plane -> plane.cut(box));
        background = compared.background().map(plane -> plane.cut(box));
        peak = extent.peak;
        relative = Plane.empty(box.width(), box.height());
        for (int pixel : pixels) {
            int inBox =
                    (pixel / difference.width() - box.top()) * box.width() + pixel % difference.width() - box.left();
            relative.values()[inBox] = (byte) (255 * difference.at(pixel) / peak);
        }
    }

    /** Takes the ground that is only lit out of the region. */
    void leaveOutLight() {
        Plane lit = new LitGround(frame, background).in(relative.above(0));
        for (int i = 0; i < lit.values().length; i++) {
            if (lit.has(i)) {
                relative.values()[i] = 0;
            }
        }
    }

    /** @param noisy whether single pixels say too little to sharpen the outline */
    List<Candidate> bodies(boolean noisy) {
        Plane sharp = noisy ? relative : frame.difference(background).times(255 / peak);
        // A blurred edge lies at half its height, however low the threshold is.
        Plane changed =
                relative.above(255 * FAINT).and(sharp.above(relative.dilated(2).times(0.5)));
        Plane core = relative.above(255 * CORE);
        Plane solid = solid(withoutShadow(changed, core));
        double thickness = solid.thickness();
        Regions parts = new Regions(withoutLimbs(solid, thickness));

        List<Candidate> bodies = new ArrayList<>();
        for (int part = 1; part < parts.end(); part++) {
            Box around = parts.box(part).grown(2, 2).within(relative.all());
            Plane mask = parts.mask(part, around);
            if (parts.area(part) >= FEWEST_PIXELS) {
                double own = steps(frame, mask, around);
                Blob blob = compared.frame().blob(mask, around.moved(box.left(), box.top()));
                double contrast = sharp.cut(around).sum(mask) * peak / 255 / blob.area();
                int centre = ((int) blob.ellipse().y()) * compared.difference().width()
                        + (int) blob.ellipse().x();
                double margin = contrast / compared.thresholds().at(centre);
                double outline = own / Math.max(1, own + steps(background, mask, around));
                boolean cut = compared.frame().green().cuts(blob.box().grown((int) thickness, (int) thickness));
                if (margin > Levels.STRONG || core.cut(around).sum(mask) > 0) {
                    bodies.add(new Candidate(blob, contrast, margin, outline, thickness, cut));
                }
            }
        }
        return bodies;
    }

    /** The sum of the steps of an image across the outline of a mask, which covers a box in it. */
    private static double steps(PlanarImage image, Plane mask, Box around) {
        int width = image.size().width();
        long sum = 0;
        for (int y = 1; y < mask.height() - 2; y++) {
            int row = y * mask.width();
            int inImage = (around.top() + y) * width + around.left();
            sum += steps(image, mask, row, 1, inImage, 1) + steps(image, mask, row, mask.width(), inImage, width);
        }
        return (double) sum;
    }

    /** The steps between the pixels of one row and their neighbours, which are {@code next} further on in the mask, and {@code stride} in the image. */
    private static int steps(PlanarImage image, Plane mask, int row, int next, int inImage, int stride) {
        int sum = 0;
        int end = row + mask.width() - 2;
        for (int i = row + 1; i < end; i++) {
            int change = Arrays.mismatch(mask.values(), i, end, mask.values(), i + next, end + next);
            if (change < 0) {
                break;
            }
            i += change;
            sum += step(image, inImage + i - row - stride, inImage + i - row + 2 * stride);
        }
        return sum;
    }

    private static int step(PlanarImage image, int pixel, int other) {
        int most = 0;
        for (Plane plane : image.planes()) {
            most = Math.max(most, Math.abs(plane.at(pixel) - plane.at(other)));
        }
        return most;
    }

    /** What is a little darker than the ground beside a light or coloured object is its shadow. Beside a dark one, it may as well be a wing. */
    private Plane withoutShadow(Plane mask, Plane core) {
        Plane darker = background.green().above(frame.green()).and(mask);
        if (frame.channels() == 1) {
            return 4 * darker.sum(core) > core.sum(core) ? mask : mask.above(darker.above(core));
        }
        // Colours tell even a hard shadow from its object.
        Plane shaded = darker.where(i -> darker.has(i) && isNeutral(i));
        Plane deep = background.green().times(DEEPEST_SHADOW).above(frame.green());
        return 2 * shaded.sum(core) > core.sum(core) ? mask : mask.above(shaded.above(deep));
    }

    private boolean isNeutral(int pixel) {
        double least = Double.POSITIVE_INFINITY;
        double most = 0;
        for (int channel = 0; channel < frame.channels(); channel++) {
            double share = (frame.plane(channel).at(pixel) + 8.0)
                    / (background.plane(channel).at(pixel) + 8.0);
            least = Math.min(least, share);
            most = Math.max(most, share);
        }
        return most - least < NEUTRAL;
    }

    /** Without cracks and small holes. */
    private static Plane solid(Plane mask) {
        Plane closed = mask.closed(1);
        double area = closed.sum(closed);
        Regions gaps = new Regions(closed.outside());
        return gaps.end() <= 2
                ? closed
                : gaps.where(gap -> gap == 0 || (gaps.area(gap) < HOLE * area && !mask.cuts(gaps.box(gap))));
    }

    private static Plane withoutLimbs(Plane mask, double thickness) {
        Plane body = opened(mask, THIN * thickness);
        long extent = body.bounds().area();
        if (extent < 2 * body.sum(body)) {
            return body;
        }
        Plane trunk = opened(mask, THIN_IF_LONG * thickness);
        return extent > 3 * trunk.bounds().area() ? trunk : body;
    }

    private static Plane opened(Plane mask, double radius) {
        return radius < 1.75 ? mask : mask.opened((int) (radius + 0.25));
    }
}
