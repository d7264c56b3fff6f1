package io.flowcut.activities.image;

import io.flowcut.activities.objects.BinaryMask;
import org.bytedeco.javacpp.DoublePointer;
import org.bytedeco.javacpp.FloatPointer;
import org.bytedeco.javacpp.IntPointer;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;
import org.bytedeco.opencv.opencv_core.Scalar;
import org.bytedeco.opencv.opencv_core.Size;

/**
 * OpenCV's filters on arrays of floats: rows from the top, channels interleaved. Native buffers are reused; not
 * thread-safe.
 */
public final class PlaneFilter implements AutoCloseable {
    private final Mat source = new Mat();
    private final Mat target = new Mat();

    /** An image at a smaller size, 3 bytes a pixel; the caller closes it. */
    public static Mat picture(RgbImage image, int width, int height) {
        Mat full = new Mat(image.height(), image.width(), opencv_core.CV_8UC3);
        full.data().put(image.pixels());
        if (image.width() == width && image.height() == height) {
            return full;
        }
        try (full;
                Size size = new Size(width, height)) {
            Mat reduced = new Mat();
            opencv_imgproc.resize(full, reduced, size, 0, 0, opencv_imgproc.INTER_AREA);
            return reduced;
        }
    }

    /** The pixels of an image at a smaller size, 3 bytes each. */
    public static byte[] pixels(RgbImage image, int width, int height) {
        byte[] pixels = new byte[3 * width * height];
        try (Mat picture = picture(image, width, height)) {
            picture.data().get(pixels);
        }
        return pixels;
    }

    /** Gaussian blur with a deviation of {@code sigma} pixels. */
    public float[] blur(float[] values, int width, int height, int channels, double sigma) {
        put(values, width, height, channels, source);
        try (Size kernel = new Size(0, 0)) {
            opencv_imgproc.GaussianBlur(source, target, kernel, sigma);
        }
        return get(target, values.length);
    }

    /** Mean over the area of each new pixel; linear interpolation where the new size is larger. */
    public float[] resize(float[] values, int width, int height, int channels, int newWidth, int newHeight) {
        put(values, width, height, channels, source);
        boolean smaller = newHeight < height;
        try (Size size = new Size(newWidth, newHeight)) {
            int how = smaller ? opencv_imgproc.INTER_AREA : opencv_imgproc.INTER_LINEAR;
            opencv_imgproc.resize(source, target, size, 0, 0, how);
        }
        return get(target, newWidth * newHeight * channels);
    }

    /** The share of each new pixel that a mask covers. */
    public float[] resize(BinaryMask mask, int newWidth, int newHeight) {
        float[] inside = new float[mask.pixels().length];
        for (int i = 0; i < inside.length; i++) {
            inside[i] = mask.pixels()[i];
        }
        return resize(inside, mask.width(), mask.height(), 1, newWidth, newHeight);
    }

    /** A mask that is grown by a square which reaches so many pixels to each side. */
    public static byte[] dilate(byte[] inside, int width, int height, int reach) {
        byte[] grown = new byte[inside.length];
        try (Mat region = new Mat(height, width, opencv_core.CV_8U);
                Size size = new Size(2 * reach + 1, 2 * reach + 1);
                Mat square = opencv_imgproc.getStructuringElement(opencv_imgproc.MORPH_RECT, size)) {
            region.data().put(inside);
            opencv_imgproc.dilate(region, region, square);
            region.data().get(grown);
        }
        return grown;
    }

    /** For each pixel its 4-connected region of those that are not 0, from 1 on; 0 where it is in none. */
    public int[] regions(byte[] inside, int width, int height) {
        int[] regions = new int[inside.length];
        source.create(height, width, opencv_core.CV_8U);
        source.data().put(inside);
        opencv_imgproc.connectedComponents(source, target, 4, opencv_core.CV_32S);
        try (IntPointer data = new IntPointer(target.data())) {
            data.get(regions);
        }
        return regions;
    }

    /** Colours in [0, 1] to CIE Lab: L in [0, 100], a and b about -127 to 127. */
    public float[] lab(float[] rgb, int width, int height) {
        put(rgb, width, height, 3, source);
        opencv_imgproc.cvtColor(source, target, opencv_imgproc.COLOR_RGB2Lab);
        return get(target, rgb.length);
    }

    /**
     * How an image differs from another one that is seen at other places.
     *
     * @param picture 3 bytes a pixel, as {@code other}
     * @param places x and y in {@code other} for each pixel; outside, its border pixels are repeated
     * @return the mean absolute difference of the channels, per pixel
     */
    public float[] difference(byte[] picture, byte[] other, float[] places, int width, int height) {
        return difference(picture, remap(other, places, width, height));
    }

    /** The same where a homography gives the places: 3x3, row by row. */
    public float[] difference(byte[] picture, byte[] other, double[] homography, int width, int height) {
        source.create(height, width, opencv_core.CV_8UC3);
        source.data().put(other);
        try (DoublePointer numbers = new DoublePointer(homography);
                Mat map = new Mat(3, 3, opencv_core.CV_64F, numbers);
                Size size = new Size(width, height);
                Scalar border = new Scalar()) {
            int how = opencv_imgproc.INTER_LINEAR | opencv_imgproc.WARP_INVERSE_MAP;
            opencv_imgproc.warpPerspective(source, target, map, size, how, opencv_core.BORDER_REPLICATE, border);
        }
        byte[] seen = new byte[other.length];
        target.data().get(seen);
        return difference(picture, seen);
    }

    private static float[] difference(byte[] picture, byte[] seen) {
        float[] difference = new float[picture.length / 3];
        for (int i = 0, p = 0; i < difference.length; i++, p += 3) {
            int sum = Math.abs((picture[p] & 0xff) - (seen[p] & 0xff))
                    + Math.abs((picture[p + 1] & 0xff) - (seen[p + 1] & 0xff))
                    + Math.abs((picture[p + 2] & 0xff) - (seen[p + 2] & 0xff));
            difference[i] = sum * (1 / 3f);
        }
        return difference;
    }

    /** The value that best divides others, all from 0 to 1, into two kinds (Otsu, 1979); in steps of 1/255. */
    public float border(float[][] values) {
        source.create(values.length, values[0].length, opencv_core.CV_8U);
        byte[] bytes = new byte[values.length * values[0].length];
        int at = 0;
        for (float[] row : values) {
            for (float value : row) {
                bytes[at++] = (byte) Math.round(255 * value);
            }
        }
        source.data().put(bytes);
        double last = opencv_imgproc.threshold(source, target, 0, 255, opencv_imgproc.THRESH_OTSU);
        // OpenCV names the last value of the lower kind.
        return (float) (last + 0.5) / 255;
    }

    /** How far each pixel inside is from the nearest one outside, or from the edge of the plane; 0 outside. */
    public float[] depth(byte[] inside, int width, int height) {
        source.create(height, width, opencv_core.CV_8U);
        source.data().put(inside);
        try (Mat framed = new Mat();
                Mat depths = new Mat();
                Scalar outside = new Scalar()) {
            opencv_core.copyMakeBorder(source, framed, 1, 1, 1, 1, opencv_core.BORDER_CONSTANT, outside);
            opencv_imgproc.distanceTransform(framed, depths, opencv_imgproc.DIST_L2, opencv_imgproc.DIST_MASK_5);
            float[] all = get(depths, (width + 2) * (height + 2));
            float[] own = new float[width * height];
            for (int y = 0; y < height; y++) {
                System.arraycopy(all, (y + 1) * (width + 2) + 1, own, y * width, width);
            }
            return own;
        }
    }

    private byte[] remap(byte[] picture, float[] places, int width, int height) {
        put(places, width, height, 2, source);
        try (Mat other = new Mat(height, width, opencv_core.CV_8UC3);
                Mat none = new Mat();
                Scalar border = new Scalar()) {
            other.data().put(picture);
            opencv_imgproc.remap(
                    other, target, source, none, opencv_imgproc.INTER_LINEAR, opencv_core.BORDER_REPLICATE, border);
        }
        byte[] pixels = new byte[3 * width * height];
        target.data().get(pixels);
        return pixels;
    }

    private static void put(float[] values, int width, int height, int channels, Mat mat) {
        mat.create(height, width, opencv_core.CV_MAKETYPE(opencv_core.CV_32F, channels));
        try (FloatPointer data = new FloatPointer(mat.data())) {
            data.put(values, 0, width * height * channels);
        }
    }

    private static float[] get(Mat mat, int length) {
        float[] values = new float[length];
        try (FloatPointer data = new FloatPointer(mat.data())) {
            data.get(values);
        }
        return values;
    }

    @Override
    public void close() {
        source.close();
        target.close();
    }
}
