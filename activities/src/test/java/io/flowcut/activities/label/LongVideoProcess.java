package io.flowcut.activities.label;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.step.StepRecords;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.flow.CoarseFlow;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.export.ExportFormat;
import io.flowcut.activities.formats.export.Exports;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.FrameObjectsCodec;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.propose.motion.MotionProposer;
import io.flowcut.activities.track.VideoMatching;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.FixedConfig;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.dataset.DatasetActivities.OutcomesRequest;
import io.flowcut.workflows.dataset.DatasetActivities.OutputRequest;
import io.flowcut.workflows.dataset.VideoOutcome;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoActivities.MatchingResult;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoSource;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Matches a long video, writes its masks and annotations.json, and exports that. It prints the masks of each track of the export. */
final class LongVideoProcess {
    static final int FRAMES = 10_400;

    /** Each has many runs, as large masks have. */
    static final List<Rle> OBJECTS = List.of(stripes(0), stripes(60));

    private static final int WIDTH = 160;
    private static final int HEIGHT = 120;
    private static final int CHUNK = 100;
    private static final StepProgress UNHEARD = done -> {};

    private LongVideoProcess() {}

    private static Rle stripes(int top) {
        return Rle.encode(BinaryMask.where(WIDTH, HEIGHT, new Box(0, top, WIDTH, 30), pixel -> pixel / WIDTH % 2 == 0));
    }

    /** @param arguments a folder */
    public static void main(String[] arguments) {
        Path out = Path.of(arguments[0], "labels");
        ArtifactStore store = new FileArtifactStore(Path.of(arguments[0], "store"));
        PipelineConfig d = PipelineConfig.DEFAULT;
        // No IoU exceeds 1, so there are no segments, which would take most of the time.
        MatchingConfig matching = new MatchingConfig(1, 1, 40, 3, 0, 0);
        PipelineConfig config = new PipelineConfig(
                d.chunk(),
                d.flow(),
                d.features(),
                d.ncut(),
                d.crf(),
                matching,
                d.prediction(),
                d.dataset(),
                d.outline(),
                d.footage(),
                d.classes(),
                d.instances(),
                d.detector(),
                d.prompts(),
                FixedConfig.DEFAULT);
        VideoResult video = match(store, config);

        FrameNames names = info -> new ComputedList<>(FRAMES, FrameSource::numbered);
        new MaskExport(store, names).process(video, OutputFolder.of(out), UNHEARD);
        VideoOutcome outcome = new VideoOutcome(0, Optional.of(video), Optional.empty());
        ArtifactRef outcomes = new Outcomes(store).append(new OutcomesRequest(Optional.empty(), List.of(outcome)));
        String uri = out.toUri().toString();
        new OutputBuilder(store, names)
                .process(
                        new OutputRequest("long", outcomes, config, uri),
                        OutputFolder.of(out),
                        new CheckedTracks(DiskFiles.FAST, uri, store, outcomes),
                        UNHEARD);

        Exports.write(ExportFormat.ytvis, DatasetFinder.open(out), out.resolve("export.json"));
        LabelledDataset exported = DatasetFinder.open(out.resolve("export.json"));
        System.out.println(exported.tracks(exported.videos().get(0)).stream()
                .map(track -> track.masks().size())
                .toList());
    }

    private static VideoResult match(ArtifactStore store, PipelineConfig config) {
        FrameObjectsCodec codec = new FrameObjectsCodec();
        List<FrameObject> masks =
                OBJECTS.stream().map(mask -> new FrameObject(mask, 0.9)).toList();
        byte[] still = CoarseFlow.encode(FlowPair.NONE);
        VideoMatching.Sources sources = new VideoMatching.Sources(
                chunks(store, "flow", t -> still),
                chunks(store, "masks", t -> codec.encode(new FrameObjects(t, WIDTH, HEIGHT, masks))),
                List.of());
        VideoInfo info = new VideoInfo(
                new VideoSource("long", "file:/long", Optional.empty()),
                "0".repeat(64),
                FRAMES,
                WIDTH,
                HEIGHT,
                store.put("application/json", new byte[0]),
                List.of());
        MatchingResult found = new VideoMatching(store)
                .process(info, sources, List.of(0), config.matching(), MotionProposer.TRACKING, UNHEARD);
        return new VideoResult(
                info,
                found.chunks(),
                found.tracks(),
                found.segments(),
                found.maskCount(),
                found.trackCount(),
                found.segmentCount(),
                List.of(),
                List.of(0),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    private static List<VideoMatching.Chunk> chunks(ArtifactStore store, String step, IntFunction<byte[]> record) {
        List<VideoMatching.Chunk> chunks = new ArrayList<>();
        for (int first = 0; first < FRAMES; first += CHUNK) {
            FrameRange frames = new FrameRange(first, first + CHUNK);
            StepKey key = StepKey.of(step, 1).frames(frames);
            List<byte[]> records = IntStream.range(frames.first(), frames.end())
                    .mapToObj(record)
                    .toList();
            store.write(key.hex(), out -> out.write(StepRecords.file(records)));
            chunks.add(new VideoMatching.Chunk(frames, key));
        }
        return chunks;
    }
}
