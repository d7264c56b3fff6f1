package io.flowcut.activities.models.mask2former;

import io.flowcut.activities.flow.BilinearSampler;
import io.flowcut.activities.flow.DisFlow;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.foreground.ObjectnessNetwork.Look;
import io.flowcut.activities.video.RgbImage;
import io.flowcut.workflows.config.FlowConfig;

/**
 * What frames show, for a network that sees it beside the pictures. It takes long to find out, so it is done for every fourth
 * frame; those after it have the same look, moved along the flow. Not thread-safe.
 */
public final class PropagatedFeatures implements AutoCloseable {
    /** Frames from one that is looked at to the next. */
    public static final int EVERY = 4;

    private final DisFlow flow = DisFlow.fine(new FlowConfig(FlowConfig.DIS, 1, Integer.MAX_VALUE));

    /** The frame whose look a frame has. */
    public static int frame(int frame) {
        return frame - frame % EVERY;
    }

    /**
     * The look of a frame from that of an earlier one.
     *
     * @param seen the picture that was looked at
     * @param picture that of the frame, as large
     */
    public Look moved(Look look, RgbImage seen, RgbImage picture) {
        FlowField back = flow.estimate(picture, seen);
        int rows = look.rows();
        int columns = look.columns();
        float[] shown = new float[look.values().length];
        for (int i = 0; i < shown.length; i++) {
            shown[i] = look.values()[i] & 0xff;
        }
        BilinearSampler place = new BilinearSampler(columns, rows);
        byte[] moved = new byte[shown.length];
        for (int i = 0; i < rows * columns; i++) {
            int x = (2 * (i % columns) + 1) * back.width() / (2 * columns);
            int y = (2 * (i / columns) + 1) * back.height() / (2 * rows);
            int at = 2 * (y * back.width() + x);
            place.moveTo(
                    i % columns + back.vectors()[at] * columns / back.width(),
                    i / columns + back.vectors()[at + 1] * rows / back.height());
            for (int k = 0; k < Look.CHANNELS; k++) {
                moved[i * Look.CHANNELS + k] = (byte) Math.round(place.value(shown, Look.CHANNELS, k));
            }
        }
        return new Look(rows, columns, moved);
    }

    /** A look for a picture of a network's input: (H / 4, W / 4, C) unsigned bytes. */
    public static byte[] scaled(Look look, int width, int height) {
        return new Resampler(
                        look.columns(), look.rows(), width / ClipFrames.CELL, height / ClipFrames.CELL, Look.CHANNELS)
                .process(look.values());
    }

    @Override
    public void close() {
        flow.close();
    }
}
