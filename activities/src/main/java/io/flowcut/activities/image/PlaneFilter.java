package io.flowcut.activities.image;

import com.google.common.primitives.Ints;
import io.flowcut.activities.objects.BinaryMask;
import java.util.function.IntConsumer;
import org.bytedeco.javacpp.DoublePointer;
import org.bytedeco.javacpp.FloatPointer;
import org.bytedeco.javacpp.IntPointer;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;
import org.bytedeco.opencv.opencv_core.Scalar;
import org.bytedeco.opencv.opencv_core.Size;

/** OpenCV's filters on arrays: rows from the top, channels interleaved. */
public final class PlaneFilter {
    private PlaneFilter() {}

    /** An image at a smaller size, 3 bytes a pixel; the caller closes it. */
    public static Mat image(RgbImage image, int width, int height) {
        return resize(mat(image.pixels(), image.width(), image.height(), 3), width, height, opencv_imgproc.INTER_AREA);
    }

    /** Resizes an image in its place, and returns it. */
    public static Mat resize(Mat image, int width, int height, int interpolation) {
        try (Size size = new Size(width, height)) {
            opencv_imgproc.resize(image, image, size, 0, 0, interpolation);
            return image;
        }
    }

    /**
     * Reduces an image in its place, by halves and at last by linear interpolation. That is close to the mean over each new pixel, for which OpenCV
     * has no vector code and takes several times as long.
     */
    public static Mat downsample(Mat image, FrameSize size) {
        while (image.cols() != size.width() || image.rows() != size.height()) {
            resize(
                    image,
                    Math.max(size.width(), image.cols() / 2),
                    Math.max(size.height(), image.rows() / 2),
                    opencv_imgproc.INTER_LINEAR);
        }
        return image;
    }

    /** A reduced copy of an image; the caller closes it. */
    public static Mat downsample(RgbImage image, FrameSize size) {
        return downsample(mat(image.pixels(), image.width(), image.height(), 3), size);
    }

    /** Values from 0 to 1 as levels from 0 to 254, so that one half has a level, and enlarged by linear interpolation. */
    public static Plane enlarged(float[] values, FrameSize size, FrameSize newSize) {
        try (Mat plane = mat(values, size.width(), size.height(), 1)) {
            plane.convertTo(plane, opencv_core.CV_8U, 254, 0);
            return Plane.of(resize(plane, newSize.width(), newSize.height(), opencv_imgproc.INTER_LINEAR));
        }
    }

    /** Where logits are above 0, once they are interpolated linearly to another size. */
    public static BinaryMask positive(float[] logits, FrameSize size, FrameSize newSize) {
        try (Mat plane = mat(logits, size.width(), size.height(), 1)) {
            resize(plane, newSize.width(), newSize.height(), opencv_imgproc.INTER_LINEAR);
            opencv_imgproc.threshold(plane, plane, 0, 1, opencv_imgproc.THRESH_BINARY);
            plane.convertTo(plane, opencv_core.CV_8U);
            return new BinaryMask(newSize.width(), newSize.height(), bytes(plane));
        }
    }

    /** The pixels of an image at a smaller size, 3 bytes each. */
    public static byte[] pixels(RgbImage image, int width, int height) {
        try (Mat small = image(image, width, height)) {
            return bytes(small);
        }
    }

    /** Gaussian blur with a deviation of {@code sigma} pixels. */
    public static float[] blur(float[] values, int width, int height, int channels, double sigma) {
        try (Mat plane = mat(values, width, height, channels);
                Size kernel = new Size(0, 0)) {
            opencv_imgproc.GaussianBlur(plane, plane, kernel, sigma);
            return floats(plane);
        }
    }

    /** Mean over the area of each new pixel; linear interpolation where the new size is larger. */
    public static float[] resize(float[] values, int width, int height, int channels, int newWidth, int newHeight) {
        int how = newHeight < height ? opencv_imgproc.INTER_AREA : opencv_imgproc.INTER_LINEAR;
        try (Mat plane = mat(values, width, height, channels)) {
            return floats(resize(plane, newWidth, newHeight, how));
        }
    }

    /** The share of each new pixel that a mask covers. */
    public static float[] resize(BinaryMask mask, int newWidth, int newHeight) {
        float[] inside = new float[mask.pixels().length];
        for (int i = 0; i < inside.length; i++) {
            inside[i] = mask.pixels()[i];
        }
        return resize(inside, mask.width(), mask.height(), 1, newWidth, newHeight);
    }

    /** For each pixel its 4-connected region of those that are not 0, from 1 on; 0 where it is in none. */
    public static int[] regions(byte[] inside, int width, int height) {
        try (Mat source = mat(inside, width, height, 1);
                Mat target = new Mat()) {
            opencv_imgproc.connectedComponents(source, target, 4, opencv_core.CV_32S);
            return ints(target);
        }
    }

    /** Visits the pixels of the connected regions whose area is below a limit. */
    public static void forSmallRegions(BinaryMask mask, double small, IntConsumer visitor) {
        mask.box().ifPresent(box -> {
            int[] regions = regions(mask.cut(box).pixels(), box.width(), box.height());
            int[] areas = new int[Ints.max(regions) + 1];
            // A single region has the area of the mask.
            if (areas.length == 2 && mask.area() >= small) {
                return;
            }
            for (int region : regions) {
                areas[region]++;
            }
            for (int i = 0; i < regions.length; i++) {
                if (regions[i] > 0 && areas[regions[i]] < small) {
                    visitor.accept((box.top() + i / box.width()) * mask.width() + box.left() + i % box.width());
                }
            }
        });
    }

    /** Colours in [0, 1] to CIE Lab: L in [0, 100], a and b about -127 to 127. */
    public static float[] lab(float[] rgb, int width, int height) {
        try (Mat colours = mat(rgb, width, height, 3)) {
            opencv_imgproc.cvtColor(colours, colours, opencv_imgproc.COLOR_RGB2Lab);
            return floats(colours);
        }
    }

    /**
     * The mean absolute difference of the channels, per pixel, between an image and another one that is seen at other places.
     *
     * @param places x and y in {@code other} for each pixel; outside, its border pixels are repeated
     */
    public static float[] difference(byte[] image, byte[] other, float[] places, int width, int height) {
        try (Mat source = mat(other, width, height, 3);
                Mat map = mat(places, width, height, 2);
                Mat seen = new Mat();
                Mat none = new Mat();
                Scalar border = new Scalar()) {
            opencv_imgproc.remap(
                    source, seen, map, none, opencv_imgproc.INTER_LINEAR, opencv_core.BORDER_REPLICATE, border);
            return difference(image, bytes(seen));
        }
    }

    /** The difference per pixel between an image and another one that a homography maps onto it. The homography is 3x3, row by row. */
    public static float[] difference(byte[] image, byte[] other, double[] homography, int width, int height) {
        try (Mat source = mat(other, width, height, 3);
                Mat target = new Mat();
                DoublePointer numbers = new DoublePointer(homography);
                Mat map = new Mat(3, 3, opencv_core.CV_64F, numbers);
                Size size = new Size(width, height);
                Scalar border = new Scalar()) {
            int how = opencv_imgproc.INTER_LINEAR | opencv_imgproc.WARP_INVERSE_MAP;
            opencv_imgproc.warpPerspective(source, target, map, size, how, opencv_core.BORDER_REPLICATE, border);
            return difference(image, bytes(target));
        }
    }

    /** The mean absolute difference of the channels of two images, per pixel. */
    public static float[] difference(byte[] image, byte[] seen) {
        float[] difference = new float[image.length / 3];
        for (int i = 0, p = 0; i < difference.length; i++, p += 3) {
            int sum = Math.abs((image[p] & 0xff) - (seen[p] & 0xff))
                    + Math.abs((image[p + 1] & 0xff) - (seen[p + 1] & 0xff))
                    + Math.abs((image[p + 2] & 0xff) - (seen[p + 2] & 0xff));
            difference[i] = sum * (1 / 3f);
        }
        return difference;
    }

    /** The value that best divides others, all from 0 to 1, into two kinds (Otsu, 1979); in steps of 1/255. */
    public static float border(float[][] values) {
        byte[] bytes = new byte[values.length * values[0].length];
        int at = 0;
        for (float[] row : values) {
            for (float value : row) {
                bytes[at++] = (byte) Math.round(255 * value);
            }
        }
        try (Mat plane = mat(bytes, values[0].length, values.length, 1)) {
            double last = opencv_imgproc.threshold(plane, plane, 0, 255, opencv_imgproc.THRESH_OTSU);
            // OpenCV names the last value of the lower kind.
            return (float) (last + 0.5) / 255;
        }
    }

    /** How far each pixel inside is from the nearest one outside, or from the edge of the plane; 0 outside. */
    public static float[] depth(byte[] inside, int width, int height) {
        try (Mat source = mat(inside, width, height, 1);
                Mat framed = new Mat();
                Mat depths = new Mat();
                Scalar outside = new Scalar()) {
            opencv_core.copyMakeBorder(source, framed, 1, 1, 1, 1, opencv_core.BORDER_CONSTANT, outside);
            opencv_imgproc.distanceTransform(framed, depths, opencv_imgproc.DIST_L2, opencv_imgproc.DIST_MASK_5);
            FloatPointer all = new FloatPointer(depths.data());
            float[] own = new float[width * height];
            for (int y = 0; y < height; y++) {
                all.position((y + 1L) * (width + 2) + 1).get(own, y * width, width);
            }
            return own;
        }
    }

    /** A copy in native memory; the caller closes it. */
    public static Mat mat(byte[] values, int width, int height, int channels) {
        Mat mat = new Mat(height, width, opencv_core.CV_8UC(channels));
        mat.data().put(values, 0, width * height * channels);
        return mat;
    }

    public static Mat mat(float[] values, int width, int height, int channels) {
        Mat mat = new Mat(height, width, opencv_core.CV_32FC(channels));
        new FloatPointer(mat.data()).put(values, 0, width * height * channels);
        return mat;
    }

    public static byte[] bytes(Mat mat) {
        byte[] values = new byte[mat.rows() * mat.cols() * mat.channels()];
        mat.data().get(values);
        return values;
    }

    public static int[] ints(Mat mat) {
        int[] values = new int[mat.rows() * mat.cols() * mat.channels()];
        new IntPointer(mat.data()).get(values);
        return values;
    }

    public static float[] floats(Mat mat) {
        float[] values = new float[mat.rows() * mat.cols() * mat.channels()];
        new FloatPointer(mat.data()).get(values);
        return values;
    }
}
