package io.flowcut.activities.image;

import com.google.common.primitives.Floats;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.workflows.video.Box;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;
import org.bytedeco.javacpp.DoublePointer;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;
import org.bytedeco.opencv.opencv_core.Rect;
import org.bytedeco.opencv.opencv_core.Scalar;
import org.bytedeco.opencv.opencv_core.Size;

/**
 * One channel of an image, or a mask of 0 and 1, with OpenCV's filters. Each filter returns a new plane.
 *
 * @param values unsigned, rows from the top
 */
public record Plane(int width, int height, byte[] values) {
    /** The pixels from which OpenCV's vector code is worth the call. */
    private static final int LARGE = 1 << 15;

    public static Plane empty(int width, int height) {
        return new Plane(width, height, new byte[width * height]);
    }

    public int at(int pixel) {
        return values[pixel] & 0xff;
    }

    /** The value between pixels, by linear interpolation; outside, that of the border. */
    public double between(double x, double y) {
        double column = x < 0 ? 0 : x > width - 1 ? width - 1 : x;
        double row = y < 0 ? 0 : y > height - 1 ? height - 1 : y;
        double across = column - (int) column;
        double down = row - (int) row;
        int pixel = ((int) row) * width + (int) column;
        double upper = inRow(pixel, across);
        return down == 0 ? upper : upper + down * (inRow(pixel + width, across) - upper);
    }

    private double inRow(int pixel, double across) {
        return across == 0 ? at(pixel) : at(pixel) + across * (at(pixel + 1) - at(pixel));
    }

    public boolean has(int pixel) {
        return values[pixel] != 0;
    }

    public Box all() {
        return new Box(0, 0, width, height);
    }

    /** Whether a box reaches the border. */
    public boolean cuts(Box box) {
        return !box.grown(1, 1).within(all()).equals(box.grown(1, 1));
    }

    public Plane cut(Box box) {
        return new Plane(box.width(), box.height(), box.cut(values, width, 1));
    }

    /** The mask of the pixels, by their indices, that pass a test. */
    public Plane where(IntPredicate inside) {
        return new Plane(width, height, BinaryMask.where(width, height, inside).pixels());
    }

    public Plane above(double level) {
        if (values.length >= LARGE) {
            return filtered((in, out) -> opencv_imgproc.threshold(in, out, level, 1, opencv_imgproc.THRESH_BINARY));
        }
        int highestOutside = (int) Math.floor(level);
        byte[] mask = new byte[values.length];
        for (int i = 0; i < mask.length; i++) {
            mask[i] = (byte) ((highestOutside - at(i)) >>> 31);
        }
        return new Plane(width, height, mask);
    }

    /** The pixels that a mask lacks. */
    public Plane outside() {
        byte[] mask = new byte[values.length];
        for (int i = 0; i < mask.length; i++) {
            mask[i] = (byte) (values[i] ^ 1);
        }
        return new Plane(width, height, mask);
    }

    /** The mask of the pixels that exceed those of another plane. Of two masks, that is this one without the other. */
    public Plane above(Plane other) {
        byte[] mask = new byte[values.length];
        for (int i = 0; i < mask.length; i++) {
            mask[i] = (byte) ((other.at(i) - at(i)) >>> 31);
        }
        return new Plane(width, height, mask);
    }

    /** The pixels that two masks share. */
    public Plane and(Plane other) {
        byte[] mask = new byte[values.length];
        for (int i = 0; i < mask.length; i++) {
            mask[i] = (byte) (values[i] & other.values[i]);
        }
        return new Plane(width, height, mask);
    }

    public Plane inverted() {
        return filtered(opencv_core::bitwise_not);
    }

    public Plane times(double gain) {
        return gain == 1 ? this : filtered((in, out) -> in.convertTo(out, -1, gain, 0));
    }

    /** The mean of each 3 x 3 pixels. */
    public Plane smoothed() {
        try (Size size = new Size(3, 3)) {
            return filtered((in, out) -> opencv_imgproc.blur(in, out, size));
        }
    }

    public Plane halved() {
        return reduced(new FrameSize(width / 2, height / 2));
    }

    /** The mean over the area of each new pixel. */
    public Plane reduced(FrameSize size) {
        if (size.width() == width && size.height() == height) {
            return this;
        }
        try (Mat in = mat()) {
            return of(PlaneFilter.resize(in, size.width(), size.height(), opencv_imgproc.INTER_AREA));
        }
    }

    /** The largest value in a square around each pixel. */
    public Plane dilated(int radius) {
        return morphed(opencv_imgproc.MORPH_DILATE, opencv_imgproc.MORPH_RECT, radius);
    }

    public Plane eroded(int radius) {
        return morphed(opencv_imgproc.MORPH_ERODE, opencv_imgproc.MORPH_RECT, radius);
    }

    public Plane closed(int radius) {
        return morphed(opencv_imgproc.MORPH_CLOSE, opencv_imgproc.MORPH_RECT, radius);
    }

    /** Without what a disc does not fit into. */
    public Plane opened(int radius) {
        return morphed(opencv_imgproc.MORPH_OPEN, opencv_imgproc.MORPH_ELLIPSE, radius);
    }

    /** The range of the values in a square around each pixel. */
    public Plane edges(int radius) {
        return morphed(opencv_imgproc.MORPH_GRADIENT, opencv_imgproc.MORPH_RECT, radius);
    }

    public Plane difference(Plane other) {
        try (Mat second = other.mat()) {
            return filtered((in, out) -> opencv_core.absdiff(in, second, out));
        }
    }

    public Plane max(Plane other) {
        try (Mat second = other.mat()) {
            return filtered((in, out) -> opencv_core.max(in, second, out));
        }
    }

    /**
     * Moved by an affine map, in front of another plane.
     *
     * @param matrix 2 x 3, row by row
     */
    public Plane warpedOnto(Plane behind, double[] matrix) {
        try (DoublePointer numbers = new DoublePointer(matrix);
                Mat map = new Mat(2, 3, opencv_core.CV_64F, numbers);
                Size size = new Size(width, height);
                Scalar none = new Scalar();
                Mat in = mat();
                Mat out = behind.mat()) {
            opencv_imgproc.warpAffine(
                    in, out, map, size, opencv_imgproc.INTER_LINEAR, opencv_core.BORDER_TRANSPARENT, none);
            return of(out);
        }
    }

    /** This plane with the values of another plane inside a mask. */
    public Plane with(Plane other, Plane mask) {
        try (Mat out = mat();
                Mat others = other.mat();
                Mat where = mask.mat()) {
            others.copyTo(out, where);
            return of(out);
        }
    }

    /** The sum of the values in a mask. */
    public double sum(Plane mask) {
        long sum = 0;
        for (int i = 0; i < values.length; i++) {
            sum += (long) at(i) * mask.values[i];
        }
        return (double) sum;
    }

    public int largest() {
        try (Mat in = mat()) {
            return (int) opencv_core.norm(in, opencv_core.NORM_INF, null);
        }
    }

    /** The box around the pixels of a mask. */
    public Box bounds() {
        try (Mat in = mat();
                Rect around = opencv_imgproc.boundingRect(in)) {
            return new Box(around.x(), around.y(), around.width(), around.height());
        }
    }

    /** The value that a share of the pixels of a mask do not exceed; 0 for an empty mask. */
    public int quantile(double share, Plane mask) {
        int[] counts = new int[256];
        int all = 0;
        for (int i = 0; i < values.length; i++) {
            counts[at(i)] += mask.values[i];
            all += mask.values[i];
        }
        int value = 0;
        for (int below = counts[0]; below < share * all; below += counts[value]) {
            value++;
        }
        return value;
    }

    public int quantile(double share) {
        return quantile(share, above(-1));
    }

    /** The radius of the largest disc in a mask. */
    public double thickness() {
        return Floats.max(PlaneFilter.depth(values, width, height));
    }

    /** The caller closes it. */
    public Mat mat() {
        return PlaneFilter.mat(values, width, height, 1);
    }

    public static Plane of(Mat mat) {
        return new Plane(mat.cols(), mat.rows(), PlaneFilter.bytes(mat));
    }

    private Plane morphed(int operation, int shape, int radius) {
        try (Size size = new Size(2 * radius + 1, 2 * radius + 1);
                Mat kernel = opencv_imgproc.getStructuringElement(shape, size)) {
            return filtered((in, out) -> opencv_imgproc.morphologyEx(in, out, operation, kernel));
        }
    }

    private Plane filtered(BiConsumer<Mat, Mat> filter) {
        try (Mat in = mat();
                Mat out = new Mat()) {
            filter.accept(in, out);
            return of(out);
        }
    }
}
