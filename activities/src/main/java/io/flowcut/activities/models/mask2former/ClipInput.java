package io.flowcut.activities.models.mask2former;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.Shape;
import com.google.common.primitives.Bytes;
import io.flowcut.activities.flow.CameraMotion;
import io.flowcut.activities.flow.DisFlow;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.objectness.PatchDescriptors;
import io.flowcut.activities.models.trained.ClipFrames;
import io.flowcut.workflows.config.FlowConfig;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * Turns clips into the input of the network: colours normalised as torchvision's backbones expect them and, when the network
 * sees motion, what moves against the camera behind them; beside these, when it asks for it, what a vision transformer sees.
 * Not thread-safe.
 */
public final class ClipInput implements AutoCloseable {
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
    private final boolean seesMotion;

    /** Flow at the size of the clip, however large the network is. */
    private final DisFlow flow = DisFlow.fine(new FlowConfig(FlowConfig.DIS, 1, Integer.MAX_VALUE));

    /**
     * What the network sees of B clips of T frames.
     *
     * @param pictures (B * T, channels, H, W)
     * @param descriptors (B * T, H / 4, W / 4, C); empty for a network that does not ask for it
     */
    public record Values(float[] pictures, float[] descriptors) {}

    /** The same in the engine. */
    public record Tensors(NDArray pictures, Optional<NDArray> descriptors) {}

    public ClipInput(int height, int width, boolean seesMotion) {
        this.height = height;
        this.width = width;
        this.seesMotion = seesMotion;
    }

    public int channels() {
        return seesMotion ? 3 + MOTION_CHANNELS : 3;
    }

    /** Copies the values of some clips to the engine. */
    public Tensors tensors(NDManager manager, Values values, int pictures) {
        int rows = height / ClipFrames.CELL;
        int columns = width / ClipFrames.CELL;
        return new Tensors(
                EngineArrays.create(manager, values.pictures(), new Shape(pictures, channels(), height, width)),
                values.descriptors().length == 0
                        ? Optional.empty()
                        : Optional.of(EngineArrays.create(
                                        manager,
                                        values.descriptors(),
                                        new Shape(pictures, rows, columns, PatchDescriptors.CHANNELS))
                                .transpose(0, 3, 1, 2)));
    }

    /** What the network sees of some clips of so many frames. */
    public Values values(List<ClipFrames> clips, int frames) {
        int clipSize = frames * channels() * height * width;
        float[] values = new float[clips.size() * clipSize];
        for (int i = 0; i < clips.size(); i++) {
            byte[] rgb = clips.get(i).rgb();
            if (rgb.length != frames * height * width * 3) {
                throw new IllegalArgumentException(
                        "a clip of " + rgb.length + " bytes, not of " + frames + " frames of " + width + "x" + height);
            }
            colours(rgb, frames, values, i * clipSize);
            if (seesMotion) {
                motion(rgb, frames, values, i * clipSize);
            }
        }
        return new Values(values, descriptors(clips));
    }

    private static float[] descriptors(List<ClipFrames> clips) {
        byte[] bytes = Bytes.concat(clips.stream().map(ClipFrames::descriptors).toArray(byte[][]::new));
        float[] values = new float[bytes.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = (bytes[i] & 0xff) / DESCRIPTOR_LEVELS - 128 / DESCRIPTOR_LEVELS;
        }
        return values;
    }

    private void colours(byte[] rgb, int frames, float[] values, int offset) {
        int pixels = height * width;
        for (int t = 0; t < frames; t++) {
            for (int c = 0; c < 3; c++) {
                int at = offset + (t * channels() + c) * pixels;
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
            write(field, last ? -1 : 1, values, offset + (t * channels() + 3) * pixels);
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
