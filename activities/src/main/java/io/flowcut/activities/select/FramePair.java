package io.flowcut.activities.select;

import io.flowcut.activities.flow.CameraMotion.Homography;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.Median;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;
import java.util.Arrays;

/** A frame and another one to compare it with. Each comparison gives the mean difference, in levels, of each cell of a grid. */
record FramePair(RgbImage frame, RgbImage other) {
    /** Pixels along a side of a cell. */
    static final int CELL = 4;

    /** The light is measured in every so many bytes of an image; this is no multiple of the three channels. */
    private static final int MEASURED_EVERY = 101;

    /** Makes the other frame as bright as the first, so that a change of the exposure is no difference. */
    static FramePair inEqualLight(RgbImage frame, RgbImage other) {
        double[] gains = new double[1 + (frame.pixels().length - 1) / MEASURED_EVERY];
        Arrays.setAll(gains, i -> level(frame, MEASURED_EVERY * i) / level(other, MEASURED_EVERY * i));
        double gain = Median.of(gains);
        byte[] levels = new byte[256];
        for (int level = 0; level < levels.length; level++) {
            levels[level] = (byte) Math.min(255, Math.round(gain * level));
        }
        byte[] pixels = new byte[other.pixels().length];
        for (int i = 0; i < pixels.length; i++) {
            pixels[i] = levels[other.pixels()[i] & 0xff];
        }
        return new FramePair(frame, new RgbImage(other.width(), other.height(), pixels));
    }

    private static double level(RgbImage image, int index) {
        return 1 + (image.pixels()[index] & 0xff);
    }

    /** How much each cell of a frame changes when the frame is shifted by a pixel. */
    static float[] contrast(RgbImage frame) {
        int shift = Math.min(frame.pixels().length, 3 * (frame.width() + 1));
        byte[] shifted = frame.pixels().clone();
        System.arraycopy(frame.pixels(), 0, shifted, shift, shifted.length - shift);
        return new FramePair(frame, new RgbImage(frame.width(), frame.height(), shifted)).difference();
    }

    static FrameSize grid(RgbImage frame) {
        return new FrameSize(Math.max(1, frame.width() / CELL), Math.max(1, frame.height() / CELL));
    }

    /** The mean red, green and blue of each cell, in levels. */
    static float[] colours(RgbImage frame) {
        float[] levels = new float[frame.pixels().length];
        for (int i = 0; i < levels.length; i++) {
            levels[i] = frame.pixels()[i] & 0xff;
        }
        FrameSize grid = grid(frame);
        return PlaneFilter.resize(levels, frame.width(), frame.height(), 3, grid.width(), grid.height());
    }

    float[] difference() {
        return cells(PlaneFilter.difference(frame.pixels(), other.pixels()));
    }

    float[] differenceAlong(Homography camera) {
        return cells(
                PlaneFilter.difference(frame.pixels(), other.pixels(), camera.values(), frame.width(), frame.height()));
    }

    /** @param flow at the size of the frames */
    float[] differenceAlong(FlowField flow) {
        float[] places = flow.vectors().clone();
        for (int y = 0, i = 0; y < flow.height(); y++) {
            for (int x = 0; x < flow.width(); x++, i += 2) {
                places[i] += x;
                places[i + 1] += y;
            }
        }
        return cells(PlaneFilter.difference(frame.pixels(), other.pixels(), places, frame.width(), frame.height()));
    }

    private float[] cells(float[] pixels) {
        FrameSize grid = grid(frame);
        return PlaneFilter.resize(pixels, frame.width(), frame.height(), 1, grid.width(), grid.height());
    }
}
