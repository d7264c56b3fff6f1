package io.flowcut.activities.propose.crowd;

import java.util.Arrays;
import java.util.List;

/** What a fixed camera sees where nothing moves: the median brightness of each pixel over some frames, and how much that pixel varies. */
final class MedianBackground {
    /** Levels by which compression and soft shadows change a pixel. */
    private static final int LEAST_CHANGE = 16;

    /** Four standard deviations, in median absolute deviations. Leaves and water thus need a larger change. */
    private static final int DEVIATIONS = 6;

    private final float[] levels;
    private final float[] limits;

    /** @param samples grey frames of one size, in unsigned bytes */
    MedianBackground(List<byte[]> samples) {
        levels = new float[samples.get(0).length];
        limits = new float[levels.length];
        int[] values = new int[samples.size()];
        for (int pixel = 0; pixel < levels.length; pixel++) {
            for (int i = 0; i < values.length; i++) {
                values[i] = samples.get(i)[pixel] & 0xff;
            }
            Arrays.sort(values);
            int median = values[values.length / 2];
            for (int i = 0; i < values.length; i++) {
                values[i] = Math.abs(values[i] - median);
            }
            Arrays.sort(values);
            levels[pixel] = median;
            limits[pixel] = LEAST_CHANGE + DEVIATIONS * values[values.length / 2];
        }
    }

    /** How much each pixel of a frame differs, apart from a change of exposure. Above 1, it is foreground. */
    float[] change(byte[] frame) {
        float[] change = new float[frame.length];
        double sum = 0;
        for (int i = 0; i < change.length; i++) {
            change[i] = (frame[i] & 0xff) - levels[i];
            sum += change[i];
        }
        float exposure = (float) (sum / change.length);
        for (int i = 0; i < change.length; i++) {
            change[i] = Math.abs(change[i] - exposure) / limits[i];
        }
        return change;
    }

    /** Whether a changed pixel shows the floor that a resting object has left: it is now more like a pixel beside the change than it was. */
    boolean isGhost(byte[] frame, int pixel, int beside) {
        return 2 * Math.abs((frame[pixel] & 0xff) - (frame[beside] & 0xff)) < Math.abs(levels[pixel] - levels[beside]);
    }
}
