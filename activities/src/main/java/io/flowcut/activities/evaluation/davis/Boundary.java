package io.flowcut.activities.evaluation.davis;

import io.flowcut.activities.objects.LabelMap;
import io.flowcut.workflows.video.Box;
import java.util.Arrays;
import java.util.IntSummaryStatistics;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bytedeco.javacpp.BytePointer;
import org.bytedeco.javacpp.FloatPointer;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;

/**
 * The pixels on the boundary of a mask, and those within a distance of it, for the contour accuracy F of DAVIS: F.
 * Perazzi et al., "A Benchmark Dataset and Evaluation Methodology for Video Object Segmentation" (CVPR 2016), section
 * 4, after the boundary measure of D. Martin, C. Fowlkes and J. Malik (PAMI 2004). A pixel is on the boundary when its
 * right, lower or lower right neighbour is on the other side of the mask; in the last row only the right one counts, in
 * the last column only the lower one, and the last pixel never is.
 *
 * @param pixels where the boundary is, as indices of pixels
 * @param near 1 where it is at most the tolerance away, else 0; empty when there is no boundary
 */
record Boundary(int[] pixels, byte[] near) {
    /** Share of the image's diagonal that a boundary may be off, rounded up to whole pixels. */
    private static final double TOLERANCE = 0.008;

    /**
     * The boundaries of the labels up to the given one, with the tolerance that DAVIS gives an image of that size. That of
     * 0, the background, stays empty.
     */
    static Boundary[] ofLabels(LabelMap map, int labels) {
        int width = map.width();
        int height = map.height();

        IntStream.Builder[] found =
                Stream.generate(IntStream::builder).limit(labels + 1).toArray(IntStream.Builder[]::new);
        int[] last = new int[labels + 1];
        Arrays.fill(last, -1);
        for (int y = 0, i = 0; y < height; y++) {
            int below = y < height - 1 ? width : 0;
            for (int x = 0; x < width; x++, i++) {
                int beside = x < width - 1 ? 1 : 0;
                int own = map.label(i);
                if (map.label(i + beside) != own
                        || map.label(i + below) != own
                        || map.label(i + below + beside) != own) {
                    // A label that one of the four pixels has and another lacks changes sides here.
                    for (int other : new int[] {i, i + beside, i + below, i + below + beside}) {
                        int label = map.label(other);
                        if (label > 0 && label <= labels && last[label] != i) {
                            found[label].add(i);
                            last[label] = i;
                        }
                    }
                }
            }
        }
        return Arrays.stream(found)
                .map(one -> of(one.build().toArray(), width, height))
                .toArray(Boundary[]::new);
    }

    private static Boundary of(int[] pixels, int width, int height) {
        if (pixels.length == 0) {
            return new Boundary(pixels, new byte[0]);
        }
        IntSummaryStatistics across =
                Arrays.stream(pixels).map(pixel -> pixel % width).summaryStatistics();
        int tolerance = (int) Math.ceil(TOLERANCE * Math.hypot(width, height));
        // Nothing outside this box is near.
        Box box = Box.between(
                        across.getMin(), pixels[0] / width, across.getMax() + 1, pixels[pixels.length - 1] / width + 1)
                .grown(tolerance, tolerance)
                .within(new Box(0, 0, width, height));
        int columns = box.width();
        int corner = box.top() * width + box.left();
        byte[] elsewhere = new byte[columns * box.height()];
        Arrays.fill(elsewhere, (byte) 1);
        for (int pixel : pixels) {
            elsewhere[(pixel - corner) / width * columns + (pixel - corner) % width] = 0;
        }
        float[] distances = new float[elsewhere.length];
        try (BytePointer data = new BytePointer(elsewhere);
                Mat source = new Mat(box.height(), columns, opencv_core.CV_8U, data);
                Mat target = new Mat()) {
            opencv_imgproc.distanceTransform(source, target, opencv_imgproc.DIST_L2, opencv_imgproc.DIST_MASK_PRECISE);
            new FloatPointer(target.data()).get(distances);
        }
        byte[] near = new byte[width * height];
        for (int row = 0, i = 0; row < box.height(); row++) {
            for (int column = 0; column < columns; column++, i++) {
                // Squares of distances are whole numbers: no other distance is so near to the tolerance.
                near[corner + row * width + column] = (byte) (distances[i] < tolerance + 1e-3 ? 1 : 0);
            }
        }
        return new Boundary(pixels, near);
    }

    /**
     * The harmonic mean of precision and recall of a found boundary: the shares of it that are near the true one and of
     * the true one that are near it. Where both are empty it is 1.
     */
    static double accuracy(Boundary truth, Boundary found) {
        if (truth.pixels.length == 0 || found.pixels.length == 0) {
            return truth.pixels.length == found.pixels.length ? 1 : 0;
        }
        double precision = truth.shareNear(found.pixels);
        double recall = found.shareNear(truth.pixels);
        return precision + recall == 0 ? 0 : 2 * precision * recall / (precision + recall);
    }

    private double shareNear(int[] others) {
        int count = 0;
        for (int pixel : others) {
            count += near[pixel];
        }
        return (double) count / others.length;
    }
}
