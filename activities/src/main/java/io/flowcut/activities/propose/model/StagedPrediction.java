package io.flowcut.activities.propose.model;

import com.google.common.base.Suppliers;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import io.flowcut.activities.base.step.Failures;
import io.flowcut.activities.base.step.FrameStep;
import io.flowcut.activities.flow.CoarseFlow;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.runtime.BatchSize;
import io.flowcut.activities.models.runtime.Lease;
import io.flowcut.activities.models.trained.InstanceModel;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntToDoubleFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The objects of every frame of a chunk, for which a model's backbone runs in key frames only. Its head sees each frame's own pixels, with the tokens of the
 * key frames on both sides. That follows limbs and thin objects, which interpolated masks lose.
 */
final class StagedPrediction implements FrameStep<StagedPrediction.Input> {
    /** To be raised whenever the same frames and model give other objects or another flow. */
    static final int VERSION = 6;
    /** Each block of so many frames has its own key frames. So a chunk of the default length needs no tokens of another one. */
    private static final int BLOCK = 16;
    /** Frames that a CPU takes together, so that each of its threads has about one key frame. */
    private static final int ON_A_CORE = 3;

    /** The sum of {@link FrameMotion#unexplained} up to which tokens are carried past a spare key frame. A grazing cow stays below, and a running dog does not. */
    private static final double CALM = 60;

    private final Lease<InstanceModel> lease;
    private final InstanceModel.Stages stages;
    private final BatchSize batch;
    private final FrameSource source;
    private final VideoInfo video;
    private final FrameSize flowSize;
    private final KeyFrames keys;
    private final InstanceModel.Reading reading;
    private final MotionListener listener;
    private final NavigableMap<Integer, Frame> decoded = new TreeMap<>();
    private final NavigableMap<Integer, Supplier<FrameMotion>> motions = new TreeMap<>();

    /** Is told of each frame once, by any thread. */
    interface MotionListener {
        /** @param forward empty for the last frame of the video */
        void accept(int frame, RgbImage reduced, Optional<FlowField> forward);
    }

    /**
     * @param decoded as the source gives it
     * @param image at the model's size
     * @param reduced at the size of the flow
     * @param claimed whether a thread has begun to compute its tokens
     */
    record Frame(
            int index,
            RgbImage decoded,
            RgbImage image,
            RgbImage reduced,
            AtomicBoolean claimed,
            CompletableFuture<Tensor> tokens) {}

    /** A key frame, and the motion of the frames between it and another one. */
    record Neighbour(Frame key, List<Supplier<FrameMotion>> steps) {}

    /**
     * @param all every key frame
     * @param firm those that are needed even where the flow explains nearly all change. At most one other lies between two of them
     */
    record KeyFrames(NavigableSet<Integer> all, NavigableSet<Integer> firm) {
        static KeyFrames exactly(NavigableSet<Integer> all) {
            return new KeyFrames(all, all);
        }

        /** In each block, every second one is spare, unless it is the last. */
        static KeyFrames atMost(NavigableSet<Integer> all) {
            return new KeyFrames(all, new TreeSet<>(Sets.filter(all, key -> {
                NavigableSet<Integer> block = inBlockOf(key, all);
                return block.headSet(key).size() % 2 == 0 || block.higher(key) == null;
            })));
        }
    }

    /**
     * @param near the key frames on both sides; none for a key frame
     * @param firm the same among the firm ones
     * @param span the motion from the one of these to the other
     */
    record Input(
            Frame own,
            Optional<Supplier<FrameMotion>> motion,
            List<Neighbour> near,
            List<Neighbour> firm,
            List<Supplier<FrameMotion>> span) {
        /** All frames of a span decide alike, so that a spare key frame is encoded for all of them or for none. */
        List<Neighbour> neighbours() {
            List<FrameMotion> steps = span.stream().map(Supplier::get).toList();
            boolean calm = steps.stream().allMatch(FrameMotion::reliable)
                    && steps.stream().mapToDouble(FrameMotion::unexplained).sum() < CALM;
            return calm ? firm : near;
        }
    }

    /**
     * @param lease closed with this, as is the source
     * @param keys of those that {@link #keyFrames} gives
     */
    StagedPrediction(
            Lease<InstanceModel> lease,
            FrameSource source,
            VideoInfo video,
            KeyFrames keys,
            InstanceModel.Reading reading,
            MotionListener listener) {
        this.lease = lease;
        InstanceModel model = lease.model();
        stages = model.stages().orElseThrow();
        batch = model.batch();
        this.source = source;
        this.video = video;
        // Tokens need only a few vectors each.
        int side = Math.max(model.width(), model.height()) / 2;
        flowSize = new FrameSize(video.width(), video.height())
                .within(Math.max(1, side / CoarseFlow.ESTIMATED_SIDE) * CoarseFlow.ESTIMATED_SIDE);
        this.keys = keys;
        this.reading = reading;
        this.listener = listener;
    }

    /** Those of the blocks that a chunk touches: the middles of equal parts of each. They do not depend on how the video is divided into chunks. */
    static NavigableSet<Integer> keyFrames(FrameRange chunk, int frames, IntToDoubleFunction seconds, double rate) {
        NavigableSet<Integer> keys = new TreeSet<>();
        for (int first = chunk.first() / BLOCK * BLOCK; first < chunk.end(); first += BLOCK) {
            int length = Math.min(BLOCK, frames - first);
            double period = (seconds.applyAsDouble(first + length - 1) - seconds.applyAsDouble(first))
                    / Math.max(1, length - 1);
            int count = (int) Math.max(1, Math.min(length, Math.round(length * period * rate)));
            for (int i = 0; i < count; i++) {
                keys.add(first + (2 * i + 1) * length / (2 * count));
            }
        }
        return keys;
    }

    @Override
    public Input read(int index) {
        NavigableSet<Integer> firm = inBlockOf(index, keys.firm());
        int first = Objects.requireNonNullElse(firm.floor(index), index);
        int last = Objects.requireNonNullElse(firm.ceiling(index), index);
        decoded.headMap(first).clear();
        motions.headMap(first).clear();
        // Frames are decoded in their order.
        List<Supplier<FrameMotion>> span = steps(first, last);
        return new Input(
                frame(index),
                steps(index, Math.min(index + 1, video.frames() - 1)).stream().findFirst(),
                neighbours(index, inBlockOf(index, keys.all())),
                neighbours(index, firm),
                span);
    }

    private static NavigableSet<Integer> inBlockOf(int index, NavigableSet<Integer> keys) {
        int block = index / BLOCK * BLOCK;
        return keys.subSet(block, true, block + BLOCK, false);
    }

    private List<Neighbour> neighbours(int index, NavigableSet<Integer> among) {
        int first = Objects.requireNonNullElse(among.floor(index), index);
        int last = Objects.requireNonNullElse(among.ceiling(index), index);
        List<Neighbour> neighbours = new ArrayList<>();
        if (first < index) {
            neighbours.add(new Neighbour(frame(first), steps(first, index)));
        }
        if (last > index) {
            neighbours.add(new Neighbour(frame(last), steps(index, last)));
        }
        return neighbours;
    }

    private List<Supplier<FrameMotion>> steps(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(index -> motions.computeIfAbsent(index, this::motion))
                .toList();
    }

    private Supplier<FrameMotion> motion(int index) {
        RgbImage own = frame(index).reduced();
        RgbImage next = frame(index + 1).reduced();
        return Suppliers.memoize(() -> FrameMotion.between(own, next));
    }

    private Frame frame(int index) {
        return decoded.computeIfAbsent(index, any -> {
            RgbImage whole = source.read(index);
            RgbImage image = whole.downsampled(
                    new FrameSize(lease.model().width(), lease.model().height()));
            return new Frame(
                    index, whole, image, image.downsampled(flowSize), new AtomicBoolean(), new CompletableFuture<>());
        });
    }

    @Override
    public List<byte[]> compute(List<Input> inputs) {
        inputs.forEach(input -> listener.accept(
                input.own().index(),
                input.own().reduced(),
                input.motion().map(motion -> motion.get().flow())));
        encode(inputs.stream()
                .flatMap(input -> connected(input).isEmpty()
                        ? Stream.of(input.own())
                        : connected(input).stream().map(Neighbour::key)));
        List<InstanceModel.Encoded> frames = inputs.stream()
                .map(input -> new InstanceModel.Encoded(
                        input.own().image(), tokens(input), input.own().decoded()))
                .toList();
        List<List<FrameObject>> found = batch.run(frames, slice -> stages.objects(slice, reading));
        return Streams.zip(inputs.stream().map(Input::own), found.stream(), this::record)
                .toList();
    }

    /** The key frames to which the flow leads. A frame without any gets tokens of its own. */
    private static List<Neighbour> connected(Input input) {
        return input.neighbours().stream()
                .filter(one -> one.steps().stream().allMatch(step -> step.get().reliable()))
                .toList();
    }

    /** Runs the backbone on those of some frames that no other thread has begun. */
    private void encode(Stream<Frame> needed) {
        List<Frame> own =
                needed.filter(frame -> !frame.claimed().getAndSet(true)).toList();
        try {
            List<Tensor> tokens = batch.run(own.stream().map(Frame::image).toList(), stages::tokens);
            Streams.forEachPair(own.stream().map(Frame::tokens), tokens.stream(), CompletableFuture::complete);
        } catch (RuntimeException | Error e) {
            own.forEach(frame -> frame.tokens().completeExceptionally(e));
            throw e;
        }
    }

    private static Tensor tokens(Input input) {
        try {
            List<TokenWarp> warps = connected(input).stream()
                    .map(one -> TokenWarp.of(
                            one.key().tokens().join(),
                            one.steps().stream().map(step -> step.get().flow()).toList(),
                            one.key().index() < input.own().index()))
                    .toList();
            return warps.isEmpty() ? input.own().tokens().join() : TokenWarp.blend(warps);
        } catch (CompletionException e) {
            throw Failures.causeOf(e);
        }
    }

    private byte[] record(Frame frame, List<FrameObject> found) {
        List<FrameObject> objects = found.stream()
                .map(object -> Appearance.describe(object, object.mask(), frame.decoded(), video))
                .toList();
        return new KeyFrameCodec()
                .encode(Optional.of(new FrameObjects(frame.index(), video.width(), video.height(), objects)));
    }

    @Override
    public int batch() {
        return Math.max(ON_A_CORE, batch.size());
    }

    /** A frame and its share of those around it, and the inputs of the network. The frames of a batch share the planes of the guided filter. */
    @Override
    public long bytes() {
        FrameSize size = WorkingFrames.size(video.width(), video.height());
        return (6L + 80 / batch()) * size.width() * size.height()
                + 64L * lease.model().width() * lease.model().height();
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
