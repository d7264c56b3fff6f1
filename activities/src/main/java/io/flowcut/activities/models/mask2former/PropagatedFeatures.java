package io.flowcut.activities.models.mask2former;

import io.flowcut.activities.flow.BilinearSampler;
import io.flowcut.activities.flow.DisFlow;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.objectness.PatchDescriptors;
import io.flowcut.activities.models.trained.ClipFrames;
import io.flowcut.activities.models.trained.Resampler;
import io.flowcut.workflows.config.FlowConfig;

/**
 * The patch descriptors of all frames of a video. They take long to compute, so that is done for every fourth frame and
 * they are moved along the flow to the frames after it. Not thread-safe.
 */
public final class PropagatedFeatures implements AutoCloseable {
    /** Frames from one key frame to the next. */
    public static final int EVERY = 4;

    private final DisFlow flow = DisFlow.fine(new FlowConfig(FlowConfig.DIS, 1, Integer.MAX_VALUE));

    /** The key frame that a frame has its descriptors from. */
    public static int frame(int frame) {
        return frame - frame % EVERY;
    }

    /**
     * The descriptors of a frame from those of an earlier one.
     *
     * @param seen the key frame
     * @param image that of the frame, as large
     */
    public PatchDescriptors moved(PatchDescriptors descriptors, RgbImage seen, RgbImage image) {
        FlowField back = flow.estimate(image, seen);
        int rows = descriptors.rows();
        int columns = descriptors.columns();
        float[] shown = new float[descriptors.values().length];
        for (int i = 0; i < shown.length; i++) {
            shown[i] = descriptors.values()[i] & 0xff;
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
            for (int k = 0; k < PatchDescriptors.CHANNELS; k++) {
                moved[i * PatchDescriptors.CHANNELS + k] =
                        (byte) Math.round(place.value(shown, PatchDescriptors.CHANNELS, k));
            }
        }
        return new PatchDescriptors(rows, columns, moved);
    }

    /** Descriptors for a frame of a network's input: (H / 4, W / 4, C) unsigned bytes. */
    public static byte[] scaled(PatchDescriptors descriptors, int width, int height) {
        int columns = width / ClipFrames.CELL;
        int rows = height / ClipFrames.CELL;
        return new Resampler(descriptors.columns(), descriptors.rows(), columns, rows, PatchDescriptors.CHANNELS)
                .process(descriptors.values());
    }

    @Override
    public void close() {
        flow.close();
    }
}
