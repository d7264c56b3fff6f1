package io.flowcut.activities.training.input;

import io.flowcut.activities.base.random.SeededRandom;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.trained.ClipSource.ObjectLabel;
import io.flowcut.activities.models.trained.Resampler;
import io.flowcut.activities.objects.BoxedMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Pastes groups of objects into a frame, at all sizes and partly behind each other (after the copy-paste of Wang et al., Cut and Learn for
 * Unsupervised Object Detection and Instance Segmentation, CVPR 2023). Pseudo-labels are best for large objects that stand alone, and so
 * become exact labels of the small neighbours that they miss or merge.
 */
final class CrowdPaste {
    private static final int MOST_GROUPS = 4;
    private static final int MOST_MEMBERS = 5;

    /** Heights of a group in pixels of the input. */
    private static final double SMALLEST = 24;

    private static final double LARGEST = 240;

    /** An object is enlarged at most so much beyond the pixels that it has. */
    private static final double MOST_ENLARGED = 1.5;

    /** Pixels below which a mask is too coarse to be pasted. */
    private static final int LEAST_AREA = 64;

    /** Probability of one more piece of background in the shape of an object, so that a pasted edge alone says nothing. */
    private static final double DISTRACTOR = 0.5;

    private static final double COLOUR_CHANGE = 0.3;

    private final List<Donor> donors;
    private final List<Piece> pieces = new ArrayList<>();
    private final SeededRandom random;

    /**
     * A frame that objects are taken from.
     *
     * @param stretch how much wider its objects are in the input than in the image
     */
    record Donor(RgbImage image, List<Segment.SegmentObject> objects, double stretch) {}

    /** @param mask in the donor's image */
    private record Piece(Donor donor, BoxedMask mask, ObjectLabel label) {}

    CrowdPaste(List<Donor> donors, SeededRandom random) {
        this.donors = donors;
        this.random = random;
        for (Donor donor : donors) {
            RgbImage image = donor.image();
            for (Segment.SegmentObject object : donor.objects()) {
                Rle mask = object.masks().get(0).resized(image.width(), image.height());
                if (mask.area() >= LEAST_AREA) {
                    ObjectLabel label = new ObjectLabel(object.className(), object.score());
                    pieces.add(new Piece(donor, BoxedMask.of(mask), label));
                }
            }
        }
    }

    /** @param canvas of one frame of this size */
    void paste(ClipCanvas canvas, int width, int height) {
        if (pieces.isEmpty()) {
            return;
        }
        while (random.uniform() < DISTRACTOR) {
            distract(canvas, width, height);
        }
        for (int groups = 1 + random.integer(MOST_GROUPS); groups > 0; groups--) {
            group(canvas, width, height);
        }
    }

    /** Objects of about one height, side by side on one line. */
    private void group(ClipCanvas canvas, int width, int height) {
        double usual = usualHeight(height);
        double x = random.uniform(0, width);
        double ground = random.uniform(usual / 2, height + usual / 5);
        int direction = random.uniform() < 0.5 ? -1 : 1;
        int last = 0;
        for (int members = 1 + random.integer(MOST_MEMBERS); members > 0; members--) {
            Piece piece = choose();
            Box size = size(piece, usual * logUniform(0.75, 1.25));
            x += direction * (last + size.width()) / 2.0 * random.uniform(0.35, 1.15);
            last = size.width();
            Box place = size.moved(
                    (int) x - size.width() / 2, (int) (ground + usual * random.uniform(-0.15, 0.15)) - size.height());
            RgbImage cut = piece.donor().image().cut(piece.mask().box());
            byte[] rgb = Resampler.resize(cut, size.width(), size.height()).pixels();
            ClipCanvas.recolour(rgb, random, COLOUR_CHANGE);
            boolean mirrored = random.uniform() < 0.5;
            canvas.paste(rgb, place, piece.mask().inside(), mirrored, piece.label(), random.uniform() < 0.5);
        }
    }

    private void distract(ClipCanvas canvas, int width, int height) {
        Piece shape = choose();
        Box size = size(shape, usualHeight(height));
        Donor donor = donors.get(random.integer(donors.size()));
        RgbImage image = donor.image();
        if (size.width() > image.width() || size.height() > image.height()) {
            return;
        }
        Box source = size.moved(
                random.integer(image.width() - size.width()), random.integer(image.height() - size.height()));
        Stream<Piece> ofDonor = pieces.stream().filter(piece -> piece.donor().equals(donor));
        if (ofDonor.noneMatch(piece -> piece.mask().box().meets(source))) {
            Box place =
                    size.moved(random.integer(width) - size.width() / 2, random.integer(height) - size.height() / 2);
            canvas.paste(image.cut(source).pixels(), place, shape.mask().inside(), false, null, /* behind= */ true);
        }
    }

    /** Good labels are chosen far more often than doubtful ones. */
    private Piece choose() {
        double left = random.uniform()
                * pieces.stream().mapToDouble(CrowdPaste::weight).sum();
        for (Piece piece : pieces) {
            left -= weight(piece);
            if (left < 0) {
                return piece;
            }
        }
        return pieces.get(0);
    }

    private static double weight(Piece piece) {
        return Math.pow(piece.label().score(), 4);
    }

    private double usualHeight(int height) {
        return logUniform(Math.min(SMALLEST, height / 4.0), Math.min(LARGEST, height));
    }

    /** A wide object gets less than the height. */
    private Box size(Piece piece, double height) {
        Box box = piece.mask().box();
        double aspect = piece.donor().stretch() * box.width() / box.height() * logUniform(0.75, 1.15);
        double own = Math.min(MOST_ENLARGED * box.height(), height / Math.pow(Math.max(1, aspect), 0.7));
        return new Box(0, 0, (int) Math.ceil(own * aspect), (int) Math.ceil(own));
    }

    private double logUniform(double low, double high) {
        return StrictMath.exp(random.uniform(StrictMath.log(low), StrictMath.log(high)));
    }
}
