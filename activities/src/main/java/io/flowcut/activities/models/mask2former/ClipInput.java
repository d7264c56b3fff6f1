package io.flowcut.activities.models.mask2former;

import com.google.common.primitives.Bytes;
import io.flowcut.activities.flow.CameraMotion;
import io.flowcut.activities.flow.DisFlow;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.objectness.PatchDescriptors;
import io.flowcut.activities.models.trained.ClipFrames;
import io.flowcut.workflows.config.FlowConfig;
import io.flowcut.workflows.config.NetworkConfig;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;

/**
 * Turns clips into the input of the network: colours normalised as torchvision's backbones expect them and, when the network
 * sees motion, what moves against the camera behind them; beside these, when it asks for it, what a vision transformer sees.
 * Not thread-safe.
 */
final class ClipInput implements AutoCloseable {
    /** Of a motion: horizontal and vertical direction, and length. */
    static final int MOTION_CHANNELS = 3;

    private static final float[] MEAN = {0.485f, 0.456f, 0.406f};
    private static final float[] DEVIATION = {0.229f, 0.224f, 0.225f};

    /** Levels of a byte of the descriptors that become 1. */
    private static final float DESCRIPTOR_LEVELS = 32;

    /** Length of a motion, in pixels, that is compressed to 0.7. */
    private static final float KNEE = 0.5f;

    private final int height;
    private final int width;
    private final int channels;

    /** Flow at the size of the clip, however large the network is. */
    private final DisFlow flow = DisFlow.fine(new FlowConfig(FlowConfig.DIS, 1, Integer.MAX_VALUE));

    /**
     * What the network sees of B clips of T frames.
     *
     * @param images (B * T, channels, H, W)
     * @param descriptors (B * T, H / 4, W / 4, C); of no frame for a network that does not ask for them
     */
    record Values(int clips, int frames, Tensor images, Tensor descriptors) {}

    ClipInput(NetworkConfig network) {
        height = network.height();
        width = network.width();
        channels = network.motion() ? 3 + MOTION_CHANNELS : 3;
    }

    /** @param clips of the same length */
    Values values(List<ClipFrames> clips) {
        int frames = clips.get(0).rgb().length / (3 * height * width);
        int clipSize = frames * channels * height * width;
        float[] values = new float[clips.size() * clipSize];
        for (int i = 0; i < clips.size(); i++) {
            byte[] rgb = clips.get(i).rgb();
            if (rgb.length != frames * height * width * 3) {
                throw new IllegalArgumentException(
                        "a clip of " + rgb.length + " bytes, not of " + frames + " frames of " + width + "x" + height);
            }
            colours(rgb, frames, values, i * clipSize);
            if (channels > 3) {
                motion(rgb, frames, values, i * clipSize);
            }
        }
        long[] shape = {(long) clips.size() * frames, channels, height, width};
        return new Values(clips.size(), frames, new Tensor(shape, values), descriptors(clips));
    }

    private Tensor descriptors(List<ClipFrames> clips) {
        byte[] bytes = Bytes.concat(clips.stream().map(ClipFrames::descriptors).toArray(byte[][]::new));
        float[] values = new float[bytes.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = (bytes[i] & 0xff) / DESCRIPTOR_LEVELS - 128 / DESCRIPTOR_LEVELS;
        }
        int rows = height / ClipFrames.CELL;
        int columns = width / ClipFrames.CELL;
        int frames = values.length / (rows * columns * PatchDescriptors.CHANNELS);
        return new Tensor(new long[] {frames, rows, columns, PatchDescriptors.CHANNELS}, values);
    }

    private void colours(byte[] rgb, int frames, float[] values, int offset) {
        int pixels = height * width;
        for (int t = 0; t < frames; t++) {
            for (int c = 0; c < 3; c++) {
                int at = offset + (t * channels + c) * pixels;
                float scale = 1 / (255 * DEVIATION[c]);
                float shift = MEAN[c] / DEVIATION[c];
                int from = 3 * t * pixels + c;
                for (int i = 0; i < pixels; i++) {
                    values[at + i] = (rgb[from + 3 * i] & 0xff) * scale - shift;
                }
            }
        }
    }

    /**
     * Writes what moves against the camera behind the colours of each frame: the flow to the next frame (of the last frame: from the one
     * before) without the camera's motion, its length compressed to below 1, and the logarithm of that length. Zeros for a single frame.
     */
    private void motion(byte[] rgb, int frames, float[] values, int offset) {
        int pixels = height * width;
        IntFunction<RgbImage> frame =
                t -> new RgbImage(width, height, Arrays.copyOfRange(rgb, 3 * pixels * t, 3 * pixels * (t + 1)));
        for (int t = 0; t < frames && frames > 1; t++) {
            boolean last = t == frames - 1;
            FlowField field = flow.estimate(frame.apply(t), frame.apply(last ? t - 1 : t + 1));
            write(field, last ? -1 : 1, values, offset + (t * channels + 3) * pixels);
        }
    }

    private static void write(FlowField field, float sign, float[] into, int offset) {
        float[] residual = CameraMotion.of(field).residual(field);
        int pixels = residual.length / 2;
        for (int i = 0; i < pixels; i++) {
            float dx = sign * residual[2 * i];
            float dy = sign * residual[2 * i + 1];
            float square = dx * dx + dy * dy;
            float compressed = 1 / (float) Math.sqrt(KNEE * KNEE + square);
            into[offset + i] = dx * compressed;
            into[offset + pixels + i] = dy * compressed;
            into[offset + 2 * pixels + i] = (float) Math.log1p(Math.sqrt(square));
        }
    }

    @Override
    public void close() {
        flow.close();
    }
}
