package io.flowcut.activities.shots;

import java.util.Arrays;

/** The distribution of a frame's colours, which changes little when the camera or the objects move. */
record ColourQuantiles(float[] values) {
    private static final int COUNT = 16;

    static ColourQuantiles of(FrameTokens frame) {
        float[] values = new float[3 * COUNT];
        float[] channel = new float[frame.rows() * frame.columns()];
        for (int k = 0; k < 3; k++) {
            for (int i = 0; i < channel.length; i++) {
                channel[i] = frame.colours()[FrameTokens.CHANNELS * i + k];
            }
            Arrays.sort(channel);
            for (int i = 0; i < COUNT; i++) {
                values[3 * i + k] = channel[(2 * i + 1) * channel.length / (2 * COUNT)];
            }
        }
        return new ColourQuantiles(values);
    }

    /** In units of Lab. */
    double distance(ColourQuantiles other) {
        double sum = 0;
        for (int i = 0; i < values.length; i += 3) {
            sum += Math.hypot(
                    values[i] - other.values[i],
                    Math.hypot(values[i + 1] - other.values[i + 1], values[i + 2] - other.values[i + 2]));
        }
        return sum / COUNT;
    }
}
