package io.flowcut.activities.propose.model;

import com.google.common.base.Suppliers;
import io.flowcut.activities.base.step.FrameStep;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.runtime.Lease;
import io.flowcut.activities.models.trained.InstanceModel;
import io.flowcut.activities.models.trained.Resampler;
import io.flowcut.activities.models.trained.Resampler.AxisTaps;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.KeyFrameCodec;
import io.flowcut.activities.segment.Appearance;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntToDoubleFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The objects of every frame of a chunk, for which a model's backbone runs in key frames only. Its head sees each frame's own pixels, with the tokens of the
 * key frames on both sides. That follows limbs and thin objects, which interpolated masks lose.
 */
final class StagedPrediction implements FrameStep<StagedPrediction.Input> {
    /** To be raised whenever the same frames and model give other objects. */
    static final int VERSION = 3;

    /** Key frames lie at both ends of each block of so many frames. So a chunk of the default length needs no frame of another one. */
    private static final int BLOCK = 16;

    private final Lease<InstanceModel> lease;
    private final InstanceModel.Stages stages;
    private final FrameSource source;
    private final VideoInfo video;
    private final FrameSize size;
    private final boolean refined;
    private final double minScore;
    private final NavigableSet<Integer> keys;
    private final NavigableMap<Integer, Frame> decoded = new TreeMap<>();

    /**
     * @param decoded as the source gives it
     * @param image at the model's size
     * @param tokens runs the backbone when it is first asked
     */
    record Frame(int index, RgbImage decoded, RgbImage image, Supplier<Tensor> tokens) {}

    /** A frame between its key frames. All three are the same for a key frame. */
    record Input(Frame before, Frame own, Frame after) {}

    /**
     * @param lease closed with this, as is the source
     * @param keys as {@link #keyFrames} gives them
     * @param refined whether the edges of a frame refine its masks
     */
    StagedPrediction(
            Lease<InstanceModel> lease,
            FrameSource source,
            VideoInfo video,
            NavigableSet<Integer> keys,
            boolean refined,
            double minScore) {
        this.lease = lease;
        stages = lease.model().stages().orElseThrow();
        this.source = source;
        this.video = video;
        size = WorkingFrames.size(video.width(), video.height());
        this.keys = keys;
        this.refined = refined;
        this.minScore = minScore;
    }

    /** Those of the blocks that a chunk touches, evenly spaced in each. They do not depend on how the video is divided into chunks. */
    static NavigableSet<Integer> keyFrames(FrameRange chunk, int frames, IntToDoubleFunction seconds, double rate) {
        NavigableSet<Integer> keys = new TreeSet<>();
        for (int first = chunk.first() / BLOCK * BLOCK; first < chunk.end(); first += BLOCK) {
            int last = Math.min(first + BLOCK, frames) - 1;
            double duration = seconds.applyAsDouble(last) - seconds.applyAsDouble(first);
            int intervals = (int) Math.max(1, Math.min(BLOCK, Math.round(duration * rate)));
            for (int i = 0; i <= intervals; i++) {
                keys.add(first + i * (last - first) / intervals);
            }
        }
        return keys;
    }

    @Override
    public Input read(int index) {
        int before = Objects.requireNonNull(keys.floor(index));
        int after = Objects.requireNonNull(keys.ceiling(index));
        decoded.headMap(before).clear();
        List<Frame> interval = IntStream.rangeClosed(before, after)
                .mapToObj(frame -> decoded.computeIfAbsent(frame, this::decode))
                .toList();
        return new Input(interval.get(0), interval.get(index - before), interval.get(after - before));
    }

    private Frame decode(int index) {
        RgbImage whole = source.read(index);
        RgbImage image = resized(whole, lease.model().width(), lease.model().height());
        return new Frame(index, whole, image, Suppliers.memoize(() -> stages.tokens(image))::get);
    }

    /** Resizes as the model's own graph does, so that key frames get the logits of the ONNX file. */
    private static RgbImage resized(RgbImage image, int width, int height) {
        AxisTaps across = AxisTaps.bilinear(image.width(), width, 0, width, /* antialias= */ true);
        AxisTaps down = AxisTaps.bilinear(image.height(), height, 0, height, /* antialias= */ true);
        byte[] pixels = new Resampler(across, down, image.width(), 3).process(image.pixels());
        return new RgbImage(width, height, pixels);
    }

    @Override
    public List<byte[]> compute(List<Input> inputs) {
        // The later key frame first, while the thread of the batch before works on the earlier one.
        var unused = inputs.get(inputs.size() - 1).after().tokens().get();
        List<byte[]> records = new ArrayList<>();
        for (Input input : inputs) {
            Frame own = input.own();
            List<FrameObject> objects =
                    stages.objects(own.image(), tokens(input), own.decoded(), refined, minScore).stream()
                            .map(object -> Appearance.describe(object, object.mask(), own.decoded(), video))
                            .toList();
            records.add(new KeyFrameCodec()
                    .encode(Optional.of(new FrameObjects(own.index(), video.width(), video.height(), objects))));
        }
        return records;
    }

    static Tensor tokens(Input input) {
        Frame own = input.own();
        if (own.index() == input.before().index()) {
            return own.tokens().get();
        }
        TokenWarp back = TokenWarp.between(own.image(), input.before().image());
        TokenWarp forward = TokenWarp.between(own.image(), input.after().image());
        if (!back.isReliable() && !forward.isReliable()) {
            return own.tokens().get();
        }
        Tensor earlier = input.before().tokens().get();
        float[] sum = new float[earlier.values().length];
        if (back.isReliable()) {
            back.addTo(sum, earlier, input.after().index() - own.index());
        }
        if (forward.isReliable()) {
            forward.addTo(
                    sum,
                    input.after().tokens().get(),
                    own.index() - input.before().index());
        }
        normalise(sum, earlier.length(2));
        return new Tensor(earlier.shape(), sum);
    }

    /** Gives each token the variance 1 again, with which the head has learned. */
    private static void normalise(float[] tokens, int width) {
        for (int first = 0; first < tokens.length; first += width) {
            double squares = Float.MIN_NORMAL;
            for (int i = first; i < first + width; i++) {
                squares += tokens[i] * tokens[i];
            }
            float factor = (float) Math.sqrt(width / squares);
            for (int i = first; i < first + width; i++) {
                tokens[i] *= factor;
            }
        }
    }

    @Override
    public int batch() {
        return Math.max(1, (keys.last() - keys.first()) / Math.max(1, keys.size() - 1));
    }

    /** The colour, an owner and a claim for each pixel, and the tokens and logits of the network. The frames of a batch share the planes of the guided filter. */
    @Override
    public long bytes() {
        return (11L + 56 / batch()) * size.width() * size.height() + (16 << 20);
    }

    @Override
    public int place() {
        return 2;
    }

    @Override
    public void close() {
        source.close();
        lease.close();
    }
}
