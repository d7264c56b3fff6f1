package io.flowcut.activities.image;

import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;

/**
 * Paints over hidden pixels with a smooth blend of the colours around them (pull-push; Gortler and others, 1996). The patch has no
 * texture that could move or look like an object, so no later step has to know of it.
 */
public final class Inpainting {
    /** Longer side of the image that the blend is made at. */
    private static final int SIDE = 432;

    private final Rle hidden;
    private final BinaryMask mask;
    private final FrameSize small;
    private final float[] covered;

    /** @param size of the frames, which may be a reduced one */
    public Inpainting(Rle hidden, FrameSize size) {
        this.hidden = hidden;
        mask = hidden.resized(size.width(), size.height()).decode();
        small = size.within(SIDE);
        covered = PlaneFilter.resize(mask, small.width(), small.height());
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
        fill(weighted, small.width(), small.height());
        for (int i = 0; i < colours.length; i++) {
            colours[i] = (byte) Math.round(weighted[i / 3 * 4 + i % 3]);
        }
        try (Mat painted = PlaneFilter.image(frame, frame.width(), frame.height());
                Mat blend = PlaneFilter.mat(colours, small.width(), small.height(), 3);
                Mat where = PlaneFilter.mat(mask.pixels(), frame.width(), frame.height(), 1)) {
            PlaneFilter.resize(blend, frame.width(), frame.height(), opencv_imgproc.INTER_LINEAR);
            blend.copyTo(painted, where);
            return new RgbImage(frame.width(), frame.height(), PlaneFilter.bytes(painted));
        }
    }

    /** Turns colours times their weights, each followed by its weight, into colours: what a pixel lacks comes from the next coarser level. */
    private static void fill(float[] values, int width, int height) {
        if (width * height == 1) {
            for (int k = 0; k < 3; k++) {
                values[k] /= Math.max(values[3], Float.MIN_NORMAL);
            }
            return;
        }
        int columns = (width + 1) / 2;
        int rows = (height + 1) / 2;
        float[] coarse = PlaneFilter.resize(values, width, height, 4, columns, rows);
        fill(coarse, columns, rows);
        float[] around = PlaneFilter.resize(coarse, columns, rows, 4, width, height);
        for (int i = 0; i < values.length; i += 4) {
            for (int k = 0; k < 3; k++) {
                values[i + k] += (1 - values[i + 3]) * around[i + k];
            }
        }
    }
}
