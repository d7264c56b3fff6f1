package io.flowcut.activities.image;

import io.flowcut.activities.objects.Rle;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;
import org.bytedeco.opencv.opencv_core.Size;

/**
 * Paints over hidden pixels with a smooth blend of the colours around them (pull-push; Gortler and others, 1996). The patch has no
 * texture that could move or look like an object, so no later step has to know of it.
 */
public final class Inpainting {
    /** Longer side of the image that the blend is made at. */
    private static final int SIDE = 432;

    private final Rle hidden;
    private final byte[] mask;
    private final FrameSize small;
    private final float[] covered;

    /** @param size of the frames, which may be a reduced one */
    public Inpainting(Rle hidden, FrameSize size) {
        this.hidden = hidden;
        mask = hidden.resized(size.width(), size.height()).decode().pixels();
        small = size.within(SIDE);
        float[] shares = new float[mask.length];
        for (int i = 0; i < mask.length; i++) {
            shares[i] = mask[i];
        }
        try (PlaneFilter filter = new PlaneFilter()) {
            covered = filter.resize(shares, size.width(), size.height(), 1, small.width(), small.height());
        }
    }

    public boolean hides(Rle pixels) {
        return hidden.equals(pixels);
    }

    public RgbImage process(RgbImage frame) {
        byte[] colours = PlaneFilter.pixels(frame, small.width(), small.height());
        float[] weighted = new float[4 * covered.length];
        for (int i = 0; i < covered.length; i++) {
            for (int k = 0; k < 4 && covered[i] == 0; k++) {
                weighted[4 * i + k] = k < 3 ? colours[3 * i + k] & 0xff : 1;
            }
        }
        try (PlaneFilter filter = new PlaneFilter()) {
            fill(weighted, small.width(), small.height(), filter);
        }
        for (int i = 0; i < colours.length; i++) {
            colours[i] = (byte) Math.round(weighted[i / 3 * 4 + i % 3]);
        }
        byte[] pixels = new byte[frame.pixels().length];
        try (Mat painted = PlaneFilter.picture(frame, frame.width(), frame.height());
                Mat blend = PlaneFilter.picture(
                        new RgbImage(small.width(), small.height(), colours), small.width(), small.height());
                Mat where = new Mat(frame.height(), frame.width(), opencv_core.CV_8U);
                Size size = new Size(frame.width(), frame.height())) {
            where.data().put(mask);
            opencv_imgproc.resize(blend, blend, size, 0, 0, opencv_imgproc.INTER_LINEAR);
            blend.copyTo(painted, where);
            painted.data().get(pixels);
        }
        return new RgbImage(frame.width(), frame.height(), pixels);
    }

    /** Turns colours times their weights, each followed by its weight, into colours: what a pixel lacks comes from the next coarser level. */
    private static void fill(float[] values, int width, int height, PlaneFilter filter) {
        if (width * height == 1) {
            for (int k = 0; k < 3; k++) {
                values[k] /= Math.max(values[3], Float.MIN_NORMAL);
            }
            return;
        }
        int columns = (width + 1) / 2;
        int rows = (height + 1) / 2;
        float[] coarse = filter.resize(values, width, height, 4, columns, rows);
        fill(coarse, columns, rows, filter);
        float[] around = filter.resize(coarse, columns, rows, 4, width, height);
        for (int i = 0; i < values.length; i += 4) {
            for (int k = 0; k < 3; k++) {
                values[i + k] += (1 - values[i + 3]) * around[i + k];
            }
        }
    }
}
