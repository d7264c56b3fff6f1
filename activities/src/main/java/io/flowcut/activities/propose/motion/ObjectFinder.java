package io.flowcut.activities.propose.motion;

import io.flowcut.activities.base.step.FrameStep;
import io.flowcut.activities.base.step.SharedTime;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.models.fusion.FusionNetwork;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.ProposalCodec;
import io.flowcut.activities.propose.foreground.Background;
import io.flowcut.activities.propose.foreground.Fusion;
import io.flowcut.activities.propose.foreground.ShotForeground;
import io.flowcut.activities.shots.FrameTokens;
import io.flowcut.activities.shots.PartWriter;
import io.flowcut.activities.shots.Shots;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.shots.VideoRecords;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.config.InstancesConfig;
import io.flowcut.workflows.config.InstancesConfig.Part;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Finds the objects of a video in parts: shots, or pieces of long ones. The package {@code foreground} says which pixels are objects, and
 * {@link InstanceMasks} divides them into instances.
 */
record ObjectFinder(Host host, FusionNetwork network, InstancesConfig config) {
    /** Bytes a frame of a part in work: flow, evidence, the two graphs and planes. */
    private static final long BYTES_PER_FRAME = 1_600_000;
    /** What each frame passes: reading, motion, the graph, the background, fusion and instances. */
    private static final int STAGES = 6;

    /** A part, with its images as its background sees them. */
    private record Input(int first, List<FlowPair> flows, List<FrameTokens> tokens, Background background) {}

    /**
     * Stores token masks for each frame. It goes on at the first chunk whose masks are missing.
     *
     * @param objects the key of a chunk
     * @param shots the first frame of each shot
     * @param progress is told the frames whose objects are found; one that has passed half of the search counts a half
     */
    StepStats process(
            VideoKeys keys, Function<FrameRange, StepKey> objects, List<Integer> shots, StepProgress progress) {
        try (SharedTime.Share time = SharedTime.PROCESS.begin()) {
            PartWriter writer = new PartWriter(host.store(), keys.chunks(), objects, shots, progress);
            List<FrameRange> parts = writer.parts();
            int frames = keys.video().frames();
            int reused = parts.isEmpty() ? frames : parts.get(0).first();
            if (!parts.isEmpty()) {
                try (PartStep step = new PartStep(keys, parts, progress)) {
                    Consumer<byte[]> keep = part -> {
                        writer.add(List.of(Json.own(part, byte[][].class)));
                        step.advance(0);
                    };
                    host.runner().runParts(step, parts.size(), progress.attempt(), keep, () -> step.advance(0));
                }
            }
            return new StepStats(Shots.STEP, frames - reused, reused, time.seconds());
        }
    }

    /** Parts take the place of frames: several are computed at a time, and the record of each is a list of those of its frames. */
    private final class PartStep implements FrameStep<Input> {
        private final List<FrameRange> parts;
        private final StepProgress progress;
        private final VideoRecords records;
        private final FrameSource source;
        private long passed;
        private int next;

        PartStep(VideoKeys keys, List<FrameRange> parts, StepProgress progress) {
            this.parts = parts;
            this.progress = progress;
            passed = (long) STAGES * parts.get(0).first();
            records = new VideoRecords(host.store(), keys, parts.get(0).first());
            source = host.videos().apply(keys.video());
        }

        /** So many more frames have passed a stage. Parts are computed side by side, and the progress must not go back. */
        synchronized void advance(int frames) {
            passed += frames;
            progress.finished((int) (passed / STAGES));
        }

        @Override
        public Input read(int part) {
            FrameRange frames = parts.get(part);
            List<FlowPair> flows = new ArrayList<>();
            List<FrameTokens> tokens = new ArrayList<>();
            for (int t = 0; t < frames.size(); t++) {
                flows.add(records.flow());
                tokens.add(records.tokens());
            }
            FrameTokens grid = tokens.get(0);
            Background background = new Background(grid.rows(), grid.columns());
            for (int frame = frames.first(); frame < frames.end(); frame++) {
                background.add(source.read(frame));
                advance(1);
            }
            next = part + 1;
            return new Input(frames.first(), flows, tokens, background);
        }

        @Override
        public List<byte[]> compute(List<Input> inputs) {
            return inputs.stream().map(this::find).map(Json::bytes).toList();
        }

        private List<byte[]> find(Input part) {
            int frames = part.tokens.size();
            int width = part.background.width;
            int height = part.background.height;
            Optional<ShotForeground> found =
                    ShotForeground.of(part.flows, part.tokens, part.background, config, () -> advance(frames));
            if (found.isEmpty()) {
                // It was read, and its motion measured.
                advance((STAGES - 2) * frames);
                return Collections.nCopies(frames, ProposalCodec.encode(width, height, List.of()));
            }
            ShotForeground shot = found.get();
            float[][] objects = config.uses(Part.FUSION) ? new Fusion(network).process(shot) : shot.objects();
            advance(frames);
            List<List<FrameObject>> masks = new InstanceMasks(height, width, part.flows, config)
                    .process(objects, shot.scores().evidence(), part.tokens, part.first);
            advance(frames);
            return masks.stream()
                    .map(frame -> ProposalCodec.encode(width, height, frame))
                    .toList();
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

        @Override
        public void close() {
            try (records) {
                source.close();
            }
        }
    }
}
