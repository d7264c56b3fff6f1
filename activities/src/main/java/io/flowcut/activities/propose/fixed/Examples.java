package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.objects.Ellipse;
import io.flowcut.activities.track.Blob;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * What the objects of a shot are like, from the blobs of a sample.
 *
 * @param area the usual one of a single object, in pixels
 * @param together that of all objects, in the frames that show most
 * @param singles the blobs of about the usual area
 */
record Examples(double area, double together, List<Look> singles) {
    /** Blobs of several objects are larger, so the usual area is below the median: the smaller blobs hold this share of all pixels. */
    private static final double SINGLE = 0.2;

    /** The side of a tiny object, relative to the frame's, and that of the largest which may be of its kind. */
    private static final double TINY = 0.015;

    private static final double SMALL = 0.05;

    /** The factor by which the sides and the colours of objects that look alike may differ. */
    private static final double ALIKE = 1.25;

    /** @param offset the mean colour less that of the ground */
    record Look(Ellipse shape, double[] offset) {}

    static Examples of(List<Evidence> frames, PlanarImage background) {
        List<Blob> blobs =
                frames.stream().flatMap(frame -> frame.blobs().stream()).toList();
        double area = area(blobs, SINGLE);
        double[] totals = frames.stream().mapToDouble(Evidence::pixels).sorted().toArray();
        List<Look> singles = blobs.stream()
                .filter(blob -> alike(Math.sqrt(blob.area()), Math.sqrt(area)))
                .map(blob -> new Look(blob.ellipse(), background.offset(blob)))
                .toList();
        return new Examples(area, totals[totals.length * 7 / 8], singles);
    }

    /** The area of the blob up to which the smaller ones hold a share of all pixels; 0 without blobs. */
    static double area(List<Blob> blobs, double share) {
        int[] areas = blobs.stream().mapToInt(Blob::area).sorted().toArray();
        double left = share * Arrays.stream(areas).asLongStream().sum();
        for (int area : areas) {
            left -= area;
            if (left <= 0) {
                return area;
            }
        }
        return 0;
    }

    boolean areTiny(FrameSize frame) {
        return Math.sqrt(area) < TINY * Math.max(frame.width(), frame.height());
    }

    /** The largest area of an object of their kind. Of a tiny one only the darkest part is seen, which says little of its size and shape. */
    double largest(FrameSize frame) {
        return areTiny(frame) ? Math.pow(SMALL * Math.max(frame.width(), frame.height()), 2) : 2 * area;
    }

    /** Whether something has the shape of a quarter of them, and differs from the ground as those do. */
    boolean resemble(Look other, FrameSize frame) {
        Predicate<Look> similar = one -> resembles(one, other, areTiny(frame));
        return 4 * singles.stream().filter(similar).count() > singles.size();
    }

    private static boolean resembles(Look one, Look other, boolean tiny) {
        double contrast = PlanarImage.length(one.offset);
        double otherContrast = PlanarImage.length(other.offset);
        double product = IntStream.range(0, PlanarImage.CHANNELS)
                .mapToDouble(channel -> one.offset[channel] * other.offset[channel])
                .sum();
        boolean shaped = alike(Math.sqrt(one.shape.major()), Math.sqrt(other.shape.major()))
                && alike(Math.sqrt(one.shape.minor()), Math.sqrt(other.shape.minor()));
        return product > 0.9 * contrast * otherContrast && (tiny || (shaped && alike(contrast, otherContrast)));
    }

    private static boolean alike(double one, double other) {
        return Math.max(one, other) < ALIKE * Math.min(one, other);
    }
}
