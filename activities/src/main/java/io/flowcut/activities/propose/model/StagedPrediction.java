package io.flowcut.activities.propose.model;

import com.google.common.base.Suppliers;
import io.flowcut.activities.base.step.FrameStep;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.runtime.Lease;
import io.flowcut.activities.models.trained.InstanceModel;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.KeyFrameCodec;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.video.FrameRange;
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
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The objects of every frame of a chunk, for which a model's backbone runs in key frames only. Its head sees each frame's own pixels, with the tokens of the
 * key frames on both sides. That follows limbs and thin objects, which interpolated masks lose.
 */
final class StagedPrediction implements FrameStep<StagedPrediction.Input> {
    /** To be raised whenever the same frames and model give other objects. */
    static final int VERSION = 1;

    private final Lease<InstanceModel> lease;
    private final InstanceModel.Stages stages;
    private final FrameSource source;
    private final FrameSize size;
    private final double minScore;
    private final NavigableSet<Integer> keys;
    private final NavigableMap<Integer, Frame> decoded = new TreeMap<>();

    /** @param tokens runs the backbone when it is first asked */
    record Frame(int index, RgbImage image, Supplier<Tensor> tokens) {}

    /** A frame between its key frames. All three are the same for a key frame. */
    record Input(Frame before, Frame own, Frame after) {}

    /**
     * @param lease closed with this, as is the source
     * @param size that of the source's frames
     * @param keys as {@link #keyFrames} gives them
     */
    StagedPrediction(
            Lease<InstanceModel> lease,
            FrameSource source,
            FrameSize size,
            NavigableSet<Integer> keys,
            double minScore) {
        this.lease = lease;
        stages = lease.model().stages().orElseThrow();
        this.source = source;
        this.size = size;
        this.keys = keys;
        this.minScore = minScore;
    }

    /** Evenly spaced from the first to the last frame of a chunk, which so needs no frame of another one. */
    static NavigableSet<Integer> keyFrames(FrameRange chunk, IntToDoubleFunction seconds, double rate) {
        double duration = seconds.applyAsDouble(chunk.end() - 1) - seconds.applyAsDouble(chunk.first());
        int intervals = (int) Math.max(1, Math.min(chunk.size(), Math.round(duration * rate)));
        return IntStream.rangeClosed(0, intervals)
                .mapToObj(i -> chunk.first() + i * (chunk.size() - 1) / intervals)
                .collect(Collectors.toCollection(TreeSet::new));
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
        RgbImage image =
                source.read(index).resized(lease.model().width(), lease.model().height());
        return new Frame(index, image, Suppliers.memoize(() -> stages.tokens(image))::get);
    }

    @Override
    public List<byte[]> compute(List<Input> inputs) {
        // The later key frame first, while the thread of the batch before works on the earlier one.
        var unused = inputs.get(inputs.size() - 1).after().tokens().get();
        List<byte[]> records = new ArrayList<>();
        for (Input input : inputs) {
            List<FrameObject> objects = stages.objects(input.own().image(), tokens(input), size, minScore);
            records.add(new KeyFrameCodec()
                    .encode(Optional.of(new FrameObjects(input.own().index(), size.width(), size.height(), objects))));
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

    /** An owner and a claim for each pixel, and the tokens and logits of the network. */
    @Override
    public long bytes() {
        return 8L * size.width() * size.height() + (16 << 20);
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
