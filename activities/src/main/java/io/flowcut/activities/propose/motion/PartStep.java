package io.flowcut.activities.propose.motion;

import io.flowcut.activities.base.step.FrameStep;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.models.fusion.FusionNetwork;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.ProposalCodec;
import io.flowcut.activities.propose.motion.foreground.Background;
import io.flowcut.activities.propose.motion.foreground.Fusion;
import io.flowcut.activities.propose.motion.foreground.ShotForeground;
import io.flowcut.activities.shots.FrameTokens;
import io.flowcut.activities.shots.VideoRecords;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.config.InstancesConfig;
import io.flowcut.workflows.config.InstancesConfig.Part;
import io.flowcut.workflows.video.FrameRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;

/**
 * The objects of each part of a video, a shot or a piece of a long one. Parts take the place of frames: each is looked at as a
 * whole, and several at a time.
 */
final class PartStep implements FrameStep<PartStep.Input> {
    /** Bytes a frame of a part in work: flow, evidence, the two graphs and planes. */
    private static final long BYTES_PER_FRAME = 1_600_000;

    /** What each frame passes: reading, motion, the graph, the background, fusion and instances. */
    static final int STAGES = 6;

    private final List<FrameRange> parts;
    private final VideoRecords records;
    private final FrameSource source;
    private final Fusion fusion;
    private final InstancesConfig config;
    private final IntConsumer passed;
    private int next;

    /** A part, with its images as its background sees them. */
    record Input(int first, List<FlowPair> flows, List<FrameTokens> tokens, Background background) {}

    /**
     * @param parts in order, without holes
     * @param passed is told, by any thread, how many more frames have passed one of the {@link #STAGES}
     */
    PartStep(
            List<FrameRange> parts,
            VideoRecords records,
            FrameSource source,
            FusionNetwork network,
            InstancesConfig config,
            IntConsumer passed) {
        this.passed = passed;
        this.config = config;
        fusion = new Fusion(network);
        this.parts = parts;
        this.records = records;
        this.source = source;
    }

    @Override
    public Input read(int part) {
        FrameRange frames = parts.get(part);
        List<FlowPair> flows = new ArrayList<>(frames.size());
        List<FrameTokens> tokens = new ArrayList<>(frames.size());
        for (int t = 0; t < frames.size(); t++) {
            flows.add(records.flow());
            tokens.add(records.tokens());
        }
        Background background =
                new Background(tokens.get(0).rows(), tokens.get(0).columns());
        for (int frame = frames.first(); frame < frames.end(); frame++) {
            background.add(source.read(frame));
            passed.accept(1);
        }
        next = part + 1;
        return new Input(frames.first(), flows, tokens, background);
    }

    @Override
    public List<byte[]> compute(List<Input> inputs) {
        return inputs.stream().map(this::record).toList();
    }

    private byte[] record(Input part) {
        List<FrameTokens> tokens = part.tokens();
        int height = Background.FINER * tokens.get(0).rows();
        int width = Background.FINER * tokens.get(0).columns();
        Optional<ShotForeground> found =
                ShotForeground.of(part.flows(), tokens, part.background(), config, () -> passed.accept(tokens.size()));
        if (found.isEmpty()) {
            // It was read, and its motion measured.
            passed.accept((STAGES - 2) * tokens.size());
            return pack(width, height, Collections.nCopies(tokens.size(), List.of()));
        }
        ShotForeground shot = found.get();
        float[][] objects = config.uses(Part.FUSION) ? fusion.process(shot, part.flows(), tokens) : shot.objects();
        passed.accept(tokens.size());
        List<List<FrameObject>> masks = new InstanceMasks(height, width, part.flows(), config)
                .process(objects, shot.scores().evidence(), tokens, part.first());
        passed.accept(tokens.size());
        return pack(width, height, masks);
    }

    /** One record for all frames: each one's after its length. */
    private static byte[] pack(int width, int height, List<List<FrameObject>> masks) {
        List<byte[]> frames = masks.stream()
                .map(frame -> ProposalCodec.encode(width, height, frame))
                .toList();
        ByteBuffer packed = ByteBuffer.allocate(
                frames.stream().mapToInt(frame -> Integer.BYTES + frame.length).sum());
        frames.forEach(frame -> packed.putInt(frame.length).put(frame));
        return packed.array();
    }

    /** The records of the frames of a part. */
    static List<byte[]> frames(byte[] part) {
        ByteBuffer packed = ByteBuffer.wrap(part);
        List<byte[]> frames = new ArrayList<>();
        while (packed.hasRemaining()) {
            byte[] frame = new byte[packed.getInt()];
            packed.get(frame);
            frames.add(frame);
        }
        return frames;
    }

    /** Of the part that is read next. */
    @Override
    public long bytes() {
        return BYTES_PER_FRAME * parts.get(next).size();
    }

    @Override
    public int place() {
        return 2;
    }

    @Override
    public String unit() {
        return "parts";
    }

    /** What the parts are read from is the caller's. */
    @Override
    public void close() {}
}
