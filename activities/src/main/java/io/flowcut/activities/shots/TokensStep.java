package io.flowcut.activities.shots;

import io.flowcut.activities.base.step.FrameStep;
import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.flow.CameraMotion;
import io.flowcut.activities.flow.CameraMotion.Homography;
import io.flowcut.activities.flow.FlowCodec;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.flow.FramePairing;
import io.flowcut.activities.flow.PairFrames;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** The {@linkplain FrameTokens tokens} of each frame, from its image, those beside it and its flow. */
public final class TokensStep implements FrameStep<TokensStep.Input> {
    private static final int VERSION = 7;
    /** Bytes a pixel of a frame in work: images that its neighbours hold as well, and planes at the size of the flow. */
    private static final long BYTES_PER_PIXEL = 48;

    /** Differences of images are smoothed by this many pixels of an image 432 wide. */
    private static final double SMOOTHING = 1.5 / 432;
    /** Differences, in levels of a channel, that noise makes. */
    private static final float IMAGE_NOISE = 2;

    /** Objectness is predicted for every 8th frame, from this one on. */
    private static final int FIRST_PREDICTED = 4;

    private static final int PREDICTED_EVERY = 8;

    private final VideoInfo video;
    private final FramePairing pairing;
    private final FrameSource source;
    private final PairFrames<ScaledFrame> frames;
    private final Records flow;
    private final Optional<ObjectnessNetwork> objectness;

    /** A frame, and the same at the size of its flow: it is reduced once for itself and the frames beside it. */
    static final class ScaledFrame {
        private final RgbImage image;
        private byte[] reduced = new byte[0];

        ScaledFrame(RgbImage image) {
            this.image = image;
        }

        RgbImage image() {
            return image;
        }

        /** Its pixels at a smaller size, always the same one; not to be changed. */
        synchronized byte[] reduced(int width, int height) {
            if (reduced.length == 0) {
                reduced = image.downsampled(new FrameSize(width, height)).pixels();
            }
            return reduced;
        }
    }

    /** A frame and those that its flow leads to; the flow as its record, which is half as large as the fields. */
    public record Input(
            int number, ScaledFrame frame, Optional<ScaledFrame> previous, Optional<ScaledFrame> next, byte[] flow) {}

    /**
     * @param pairing how the flow was estimated
     * @param source closed with this
     * @param flow flow of the chunk; closed with this
     * @param objectness empty: objectness is not predicted
     */
    public TokensStep(
            VideoInfo video,
            FrameRange chunk,
            FramePairing pairing,
            FrameSource source,
            Records flow,
            Optional<ObjectnessNetwork> objectness) {
        this.video = WorkingFrames.of(video);
        this.pairing = pairing;
        this.source = source;
        this.flow = flow;
        this.objectness = objectness;
        frames = new PairFrames<>(frame -> new ScaledFrame(source.read(frame)), pairing, chunk);
    }

    /** @param objectness digest of the objectness network, or nothing */
    public static StepKey key(StepKey flow, String objectness) {
        return StepKey.of("tokens", VERSION).input(flow.hex()).input(objectness);
    }

    @Override
    public Input read(int frame) {
        Input input = new Input(
                frame,
                frames.get(frame),
                scaled(pairing.estimatedBack(frame)),
                scaled(pairing.next(frame)),
                flow.next());
        frames.done(frame);
        return input;
    }

    private Optional<ScaledFrame> scaled(OptionalInt frame) {
        return frame.isPresent() ? Optional.of(frames.get(frame.getAsInt())) : Optional.empty();
    }

    @Override
    public List<byte[]> compute(List<Input> inputs) {
        return inputs.stream().map(input -> tokens(input).encode()).toList();
    }

    private FrameTokens tokens(Input input) {
        FlowPair flow = FlowCodec.decode(input.flow());
        if (input.previous().isPresent() != flow.backward().isPresent()
                || input.next().isPresent() != flow.forward().isPresent()) {
            throw new IllegalArgumentException("a flow and the frame that it leads to come together");
        }
        FrameSize size =
                flow.any().map(FlowField::size).orElse(input.frame().image().size());
        int width = size.width();
        int height = size.height();
        int rows = FrameTokens.along(height, width, height, FrameTokens.LONGEST);
        int columns = FrameTokens.along(width, width, height, FrameTokens.LONGEST);
        byte[] frame = input.frame().reduced(width, height);
        float[] least = new float[width * height];
        Arrays.fill(least, flow.isEmpty() ? 0 : 1);
        input.next().ifPresent(next -> support(frame, next, flow.forward().orElseThrow(), least));
        input.previous()
                .ifPresent(previous -> support(frame, previous, flow.backward().orElseThrow(), least));
        ObjectnessNetwork.Prediction seen = objectness
                .filter(one -> input.number() % PREDICTED_EVERY == FIRST_PREDICTED)
                .map(one -> one.process(input.frame().image(), rows, columns))
                .orElse(ObjectnessNetwork.Prediction.NONE);
        return new FrameTokens(
                rows,
                columns,
                colours(frame, width, height, rows, columns),
                PlaneFilter.resize(least, width, height, 1, columns, rows),
                seen.objectness(),
                seen.embeddings());
    }

    /** The tokens of an image with nothing but their colours. */
    public static FrameTokens coloursOf(RgbImage image) {
        FrameSize size = image.size().within(FrameTokens.LONGEST);
        int columns = size.width();
        int rows = size.height();
        float[] colours = colours(PlaneFilter.pixels(image, columns, rows), columns, rows, rows, columns);
        return new FrameTokens(rows, columns, colours, new float[rows * columns], new float[0], new float[0]);
    }

    /** Mean and deviation of the Lab colours of each token. */
    private static float[] colours(byte[] frame, int width, int height, int rows, int columns) {
        float[] rgb = new float[frame.length];
        for (int i = 0; i < rgb.length; i++) {
            rgb[i] = (frame[i] & 0xff) / 255f;
        }
        float[] lab = PlaneFilter.lab(rgb, width, height);
        float[] mean = PlaneFilter.resize(lab, width, height, 3, columns, rows);
        for (int i = 0; i < lab.length; i++) {
            lab[i] *= lab[i];
        }
        float[] squares = PlaneFilter.resize(lab, width, height, 3, columns, rows);
        float[] colours = new float[FrameTokens.CHANNELS * rows * columns];
        for (int i = 0; i < rows * columns; i++) {
            double deviation = 0;
            for (int k = 0; k < 3; k++) {
                float value = mean[3 * i + k];
                colours[FrameTokens.CHANNELS * i + k] = value;
                deviation += Math.sqrt(Math.max(0, squares[3 * i + k] - value * value)) / 3;
            }
            colours[FrameTokens.CHANNELS * i + 3] = (float) deviation;
        }
        return colours;
    }

    /** Lowers {@code least} to the support of the flow to one side. */
    private static void support(byte[] frame, ScaledFrame other, FlowField flow, float[] least) {
        int width = flow.width();
        int height = flow.height();
        Homography camera = CameraMotion.of(flow);
        float[] byFlow = new float[2 * width * height];
        for (int y = 0, i = 0; y < height; y++) {
            for (int x = 0; x < width; x++, i += 2) {
                byFlow[i] = x + flow.vectors()[i];
                byFlow[i + 1] = y + flow.vectors()[i + 1];
            }
        }
        double sigma = Math.max(0.5, SMOOTHING * Math.max(width, height));
        byte[] there = other.reduced(width, height);
        float[] cameraError = PlaneFilter.difference(frame, there, camera.values(), width, height);
        float[] flowError = PlaneFilter.difference(frame, there, byFlow, width, height);
        cameraError = PlaneFilter.blur(cameraError, width, height, 1, sigma);
        flowError = PlaneFilter.blur(flowError, width, height, 1, sigma);
        for (int i = 0; i < least.length; i++) {
            float both = cameraError[i] + flowError[i] + IMAGE_NOISE;
            least[i] = Math.min(least[i], (cameraError[i] - flowError[i]) / both);
        }
    }

    @Override
    public long bytes() {
        return BYTES_PER_PIXEL * video.width() * video.height();
    }

    @Override
    public int place() {
        return 1;
    }

    @Override
    public void close() {
        flow.close();
        source.close();
    }
}
