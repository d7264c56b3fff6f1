package io.flowcut.worker.output;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flowcut.activities.base.storage.FileArtifactStore;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.label.DatasetActivitiesImpl;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.StagingFolder;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.activities.testing.Activities;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.demo.DemoClip;
import io.flowcut.worker.demo.DemoClipFolder;
import io.flowcut.worker.jobs.client.LabelJob;
import io.flowcut.worker.jobs.inputs.InputState;
import io.flowcut.worker.jobs.inputs.Preparation;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.dataset.DatasetActivities;
import io.flowcut.workflows.dataset.DatasetActivities.OutcomesRequest;
import io.flowcut.workflows.dataset.DatasetActivities.OutputRequest;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.dataset.VideoOutcome;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.request.RequestActivities.StagedLabels;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What a job of very many clips does outside their workflows, on generated results: listing, assembly, publishing, run.json and the report. The
 * properties flowcut.result.videos and flowcut.result.layout set another size than 1,100 clips, and another layout than packed.
 */
@Tag("slow")
class LargeResultTest {
    private static final int VIDEOS = Integer.getInteger("flowcut.result.videos", 1_100);
    private static final String LAYOUT = System.getProperty("flowcut.result.layout", "packed");
    private static final int SIDE = 64;

    /** What a labelling job records at a time. */
    private static final int BATCH = 50;

    @TempDir
    Path folder;

    /** A result of two frames with one track, for any video of the job. */
    private Function<VideoSource, VideoResult> results(Storage storage) throws IOException {
        DemoClipFolder clip = new DemoClipFolder(folder.resolve("clip"));
        clip.write(new DemoClip(new DemoClip.Options(1, 2, 1, SIDE, SIDE)));
        String frames = clip.frames().toUri().toString();
        VideoInfo info = new VideoProber(storage).probe(new VideoSource("clip", frames, Optional.empty()), done -> {});
        Rle mask = Rle.full(10, 10).placed(20, 20, SIDE, SIDE);
        Track track = new Track(1, 0.9, List.of(new TrackMask(0, mask, 0.9), new TrackMask(1, mask, 0.9)));
        Segment segment =
                new Segment(List.of(0, 1), List.of(new Segment.SegmentObject(0.9, List.of(mask, mask), null)));
        ArtifactRef tracks = JsonLines.store(storage.artifacts(), List.of(track));
        ArtifactRef segments = JsonLines.store(storage.artifacts(), List.of(segment));
        List<StepStats> stats = Stream.of("probe", "flow", "tokens", "objects", "crf", "matching", "export")
                .map(step -> new StepStats(step, 2, 0, 0.5))
                .toList();
        return listed -> {
            VideoSource source = new VideoSource(listed.videoId(), frames, Optional.empty());
            VideoInfo own = new VideoInfo(source, info.digest(), 2, SIDE, SIDE, info.index(), List.of());
            return new VideoResult(
                    own,
                    tracks,
                    tracks,
                    segments,
                    2,
                    1,
                    1,
                    stats,
                    List.of(0),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty());
        };
    }

    private ArtifactRef outcomes(Storage storage, DatasetRequest request) throws IOException {
        List<VideoSource> listed = new ArrayList<>();
        Preparation.forEachVideo(storage, request, listed::add);
        Function<VideoSource, VideoResult> results = results(storage);
        Outcomes outcomes = new Outcomes(storage.artifacts());
        Optional<ArtifactRef> root = Optional.empty();
        for (int first = 0; first < listed.size(); first += BATCH) {
            List<VideoOutcome> batch = IntStream.range(first, Math.min(first + BATCH, listed.size()))
                    .mapToObj(i -> new VideoOutcome(i, Optional.of(results.apply(listed.get(i))), Optional.empty()))
                    .toList();
            root = Optional.of(outcomes.append(new OutcomesRequest(root, batch)));
        }
        return root.orElseThrow();
    }

    @Test
    void allClipsAreListedAndPublishedAndTheReportShowsTheFirst() throws Exception {
        Path clips = Files.createDirectory(folder.resolve("clips"));
        for (int i = 0; i < VIDEOS; i++) {
            Files.createFile(clips.resolve("video-" + i + ".mp4"));
        }
        FlowCutConfig config = new ConfigLoader(Map.of()).load(Optional.empty(), List.of("dataset.layout=" + LAYOUT));
        Path out = folder.resolve("out");
        LabelJob job = new LabelJob(List.of(clips.toString()), "large");
        try (Storage storage = new LocalStorage(new FileArtifactStore(folder.resolve("store")))) {
            Location staging = StagingFolder.in(Location.of(out), false);
            Preparation preparation = new Preparation(storage, FlowCutConfig.DEFAULT, false, done -> {}, note -> {});
            DatasetRequest request = measure(
                    "listing",
                    () -> preparation.request(job.inputs(), job.name(), config.pipeline(), staging.uri(), any -> {}));
            measure("the state of the inputs", () -> InputState.of(request, storage));
            ArtifactRef outcomes = measure("recording the outcomes", () -> outcomes(storage, request));
            DatasetResult result = measure("assembly", () -> assemble(storage, request, outcomes));
            StagedLabels labels = new StagedLabels(
                    new OpenedLabels(
                            request,
                            out.toString(),
                            "job",
                            System.currentTimeMillis(),
                            /* untracked= */ false,
                            List.of(),
                            /* guarded= */ false),
                    result);
            measure("publishing and the report", () -> Publication.ofJob(labels, storage, config, done -> {}));
            assertThat(result.masks()).isEqualTo(2L * VIDEOS);
            assertThat(measure("reading run.json", () -> StoredSummary.find(storage.files(), Location.of(out))))
                    .hasValueSatisfying(read -> assertThat(read.videos()).hasSize(VIDEOS));
        }

        assertThat(videos(out.resolve("run.json"))).isEqualTo(VIDEOS);
        String page = Files.readString(out.resolve("report.html"));
        assertThat(page).contains("the first 1000 of " + VIDEOS + " videos are listed; run.json lists all");
        assertThat(page).contains("\"videoId\":\"video-999\"").doesNotContain("\"videoId\":\"video-1000\"");
    }

    private static DatasetResult assemble(Storage storage, DatasetRequest request, ArtifactRef outcomes) {
        FrameNames names = FrameNames.stored(storage.artifacts());
        try (Activities steps =
                new Activities(new DatasetActivitiesImpl(storage.artifacts(), names, storage.files()))) {
            return steps.stub(DatasetActivities.class)
                    .assemble(new OutputRequest(request.name(), outcomes, request.config(), request.output()));
        }
    }

    /** Prints what a step has cost, for whoever runs this at a large size. */
    private static <T> T measure(String step, Callable<T> work) throws Exception {
        Duration before = cpuTime();
        T result = work.call();
        System.out.printf(
                Locale.ROOT,
                "%d clips, %s: %.1f CPU-seconds in a heap of %d MiB%n",
                VIDEOS,
                step,
                cpuTime().minus(before).toMillis() / 1e3,
                Runtime.getRuntime().maxMemory() >> 20);
        return result;
    }

    private static Duration cpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }

    /** Counts the videos of run.json, and checks that they are whole and in order. */
    private static int videos(Path json) throws Exception {
        int count = 0;
        try (JsonParser parser = new ObjectMapper().createParser(json.toFile())) {
            String field = "";
            while (parser.nextToken() != null) {
                if (parser.currentToken() == JsonToken.FIELD_NAME) {
                    field = parser.currentName();
                } else if (field.equals("videoId") && parser.currentToken() == JsonToken.VALUE_STRING) {
                    assertThat(parser.getText()).isEqualTo("video-" + count);
                    count++;
                }
            }
        }
        return count;
    }
}
