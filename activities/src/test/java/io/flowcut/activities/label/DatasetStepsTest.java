package io.flowcut.activities.label;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flowcut.activities.base.step.FakeProgress;
import io.flowcut.activities.base.step.Preemptions;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.activities.output.StoredPages;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.dataset.DatasetActivities;
import io.flowcut.workflows.dataset.DatasetActivities.ExportRequest;
import io.flowcut.workflows.dataset.DatasetActivities.ManifestIndex;
import io.flowcut.workflows.dataset.DatasetActivities.OutcomesRequest;
import io.flowcut.workflows.dataset.DatasetActivities.OutputRequest;
import io.flowcut.workflows.dataset.DatasetActivities.VideosRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.dataset.VideoOutcome;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoSource;
import io.temporal.failure.ActivityFailure;
import io.temporal.testing.TestActivityEnvironment;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DatasetStepsTest {
    private static final int WIDTH = 12;
    private static final int HEIGHT = 9;
    private static final int FRAMES = 4;

    @TempDir
    Path folder;

    private FileArtifactStore store;
    private Path out;
    private TestActivityEnvironment environment;
    private DatasetActivities activities;

    @BeforeEach
    void start() {
        store = new FileArtifactStore(folder.resolve("store"));
        out = folder.resolve("out").resolve(OutputNames.STAGING).resolve("job");
        FrameNames names = video -> {
            List<String> all = new ArrayList<>();
            for (int i = 0; i < video.frames(); i++) {
                all.add("img " + i);
            }
            return all;
        };
        environment = TestActivityEnvironment.newInstance();
        environment.registerActivitiesImplementations(new DatasetActivitiesImpl(store, names, DiskFiles.FAST));
        activities = environment.newActivityStub(DatasetActivities.class);
    }

    @AfterEach
    void stop() {
        environment.close();
    }

    @Test
    void assemblesADatasetThatFollowsTheFormat() throws Exception {
        ArtifactRef outcomes =
                record(List.of(ok(0, "a"), failed(1, "b")), List.of(failed(2, "c"), ok(3, "d")), List.of(ok(1, "b")));
        DatasetResult result = assemble(outcomes);
        assertThat(result.videos()).isEqualTo(4);
        assertThat(result.failedVideos()).isEqualTo(1);
        assertThat(result.failures()).extracting(FailedVideo::videoId).containsExactly("c");
        assertThat(result.frames()).isEqualTo(12);
        assertThat(result.masks()).isEqualTo(21);
        assertThat(result.tracks()).isEqualTo(6);
        assertThat(result.segments()).isEqualTo(3);
        assertThat(result.stats()).map(StepStats::step).containsExactly("matching", "assemble");
        assertThat(result.stats()).startsWith(new StepStats("matching", 12, 0, 1.5));
        assertThat(result.warnings()).containsExactly("a: odd", "b: odd", "d: odd");

        JsonNode annotations = checked("annotations.json");
        assertThat(annotations.get("videos").findValuesAsText("id")).containsExactly("1", "2", "3");
        assertThat(annotations.get("videos").get(1).get("file_names").get(2).asText())
                .isEqualTo("b/img 2.jpg");
        assertThat(annotations.get("annotations")).hasSize(6);
        JsonNode second = annotations.get("annotations").get(1);
        assertThat(second.get("segmentations").get(0).isNull()).isTrue();
        assertThat(second.get("areas").get(1).asInt()).isEqualTo(4);
        assertThat(second.get("bboxes").get(1)).isEqualTo(new ObjectMapper().readTree("[3,2,2,2]"));
        assertThat(second.get("score").asDouble()).isEqualTo(0.5);

        JsonNode segments = checked("segments.json");
        assertThat(segments.get("videos")).hasSize(3);
        assertThat(segments.get("videos").get(2).get("source_video").asText()).isEqualTo("d");
        assertThat(segments.get("videos").get(2).get("frames").toString()).isEqualTo("[1,3]");
        assertThat(segments.get("videos").get(2).get("file_names").toString())
                .isEqualTo("[\"d/img 1.jpg\",\"d/img 3.jpg\"]");

        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        digest.update(Files.readAllBytes(out.resolve("annotations.json")));
        digest.update(Files.readAllBytes(out.resolve("segments.json")));
        assertThat(result.digest()).isEqualTo(HexFormat.of().formatHex(digest.digest()));
        assertThat(assemble(outcomes).digest()).isEqualTo(result.digest());
    }

    @Test
    @Tag("slow")
    void aLongVideoStandsInPartsAndIsReadAsOne() throws IOException {
        List<Track> tracks = List.of(track(1, 3, 4), track(2, 6000, 6001), track(3, 11_999));
        assemble(record(List.of(ok(0, "a")), List.of(outcome(1, result("long", 12_000, tracks))), List.of(ok(2, "b"))));
        JsonNode videos = checked("annotations.json").get("videos");
        assertThat(videos).hasSize(14);
        assertThat(videos.get(7).get("first_frame").asInt()).isEqualTo(6000);
        assertThat(videos.get(7).get("file_names").get(0).asText()).isEqualTo("long/img 6000.jpg");

        LabelledDataset read = DatasetFinder.open(out);
        assertThat(read.videos())
                .extracting(video -> video.name() + " " + video.frames())
                .containsExactly("a 4", "long 12000", "b 4");
        assertThat(read.frameNames(read.videos().get(1)))
                .hasSize(12_000)
                .element(11_999)
                .isEqualTo("long/img 11999.jpg");
        List<String> found = new ArrayList<>();
        read.tracks(
                read.videos().get(1),
                track -> track.masks().forEach(mask -> found.add(track.id() + " " + mask.frame())));
        assertThat(found).containsExactly("1 3", "1 4", "2 6000", "2 6001", "3 11999");
    }

    @Test
    @Tag("slow")
    void onlyAHugeVideoHasItsTracksCutAndTheyAreMarkedAndReadAsOne() throws IOException {
        int[] frames = IntStream.range(0, 12_000).filter(frame -> frame % 7 > 0).toArray();
        List<Track> tracks = new ArrayList<>(List.of(track(1, frames)));
        IntStream.range(2, 900).forEach(id -> tracks.add(track(id, 12 * id)));
        ArtifactRef outcomes = record(List.of(outcome(0, result("long", 12_000, tracks))));
        assertThat(assemble(outcomes).warnings()).noneMatch(warning -> warning.contains("several parts"));
        assertThat(VisFile.open(out.resolve("annotations.json")).annotations()).hasSameSizeAs(tracks);

        DatasetResult huge = assembleOnce(assembly(), outcomes, entries -> {});

        assertThat(huge.warnings()).anyMatch(warning -> warning.startsWith("long: 1 tracks are in several parts"));
        JsonNode annotations =
                Json.COMPACT.readTree(out.resolve("annotations.json").toFile()).get("annotations");
        assertThat(annotations).hasSizeGreaterThan(tracks.size());
        assertThat(annotations).filteredOn(one -> !one.has("continued")).hasSameSizeAs(tracks);
        assertThat(annotations).filteredOn(one -> !one.has("continues")).hasSameSizeAs(tracks);
        LabelledDataset read = DatasetFinder.open(out);
        assertThat(read.tracks(read.videos().get(0)))
                .extracting(LabelledDataset.LabelledTrack::masks)
                .isEqualTo(tracks.stream().map(Track::masks).toList());
    }

    @Test
    void anAssemblyThatIsLostLeavesTheEarlierFilesAndItsRepetitionWritesTheSameBytes() throws IOException {
        VideoResult empty = result("empty", FRAMES, List.of());
        VideoResult inParts = result("long", 12_000, List.of(track(1, 3, 4), track(2, 6000, 6001), track(3, 11_999)));
        ArtifactRef outcomes = record(List.of(ok(0, "a"), outcome(1, empty), outcome(2, inParts), ok(3, "b")));
        DatasetResult undisturbed = assembleOnce(assembly(), outcomes, entries -> {});
        byte[] earlier = Files.readAllBytes(out.resolve("annotations.json"));
        StepProgress lost = entries -> {
            if (entries == 10) {
                throw new CancellationException();
            }
        };

        assertThatThrownBy(() -> assembleOnce(assembly(), outcomes, lost)).isInstanceOf(CancellationException.class);

        assertThat(out.resolve("annotations.json")).hasBinaryContent(earlier);
        assertThat(assembleOnce(assembly(), outcomes, done -> {})).isEqualTo(undisturbed);
    }

    /** It cuts tracks where it can. */
    private OutputBuilder assembly() {
        return new OutputBuilder(store, video -> new ComputedList<>(video.frames(), i -> "img " + i), 1000);
    }

    private DatasetResult assembleOnce(OutputBuilder assembly, ArtifactRef outcomes, StepProgress progress) {
        String uri = out.toUri().toString();
        return assembly.process(
                        new OutputRequest("test", outcomes, PipelineConfig.DEFAULT, uri),
                        OutputFolder.of(out),
                        new CheckedTracks(DiskFiles.FAST, uri, store, outcomes),
                        progress)
                .result();
    }

    private static Track track(int id, int... frames) {
        return new Track(
                id,
                0.5,
                Arrays.stream(frames)
                        .mapToObj(frame -> new TrackMask(frame, box(1, 1, 2, 2), 0.5))
                        .toList());
    }

    @Test
    void leavesTheEarlierDatasetWhenNothingWasLabelledOrAnArtifactIsGone() throws IOException {
        assemble(record(List.of(ok(0, "a"))));
        String before = Files.readString(out.resolve("annotations.json"));
        ArtifactRef allFailed = record(List.of(failed(0, "a"), failed(1, "b")));
        assertThatThrownBy(() -> assemble(allFailed))
                .isInstanceOf(ActivityFailure.class)
                .rootCause()
                .hasMessageContaining("none of its 2 videos");
        VideoOutcome whole = ok(0, "a");
        VideoResult video = whole.result().orElseThrow();
        ArtifactRef gone = store.put("application/json", "x".getBytes(StandardCharsets.UTF_8));
        store.delete(gone);
        VideoResult broken = new VideoResult(
                video.info(),
                video.chunks(),
                video.tracks(),
                gone,
                1,
                1,
                1,
                video.stats(),
                List.of(0),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        ArtifactRef brokenOutcomes = record(List.of(new VideoOutcome(0, Optional.of(broken), Optional.empty())));
        assertThatThrownBy(() -> assemble(brokenOutcomes)).isInstanceOf(ActivityFailure.class);
        assertThat(out.resolve("annotations.json")).hasContent(before);
        try (var files = Files.list(out)) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .containsExactlyInAnyOrder("masks", "annotations.json", "segments.json", "assembly.json");
        }
    }

    @Test
    void writesNothingForADatasetThatFailedAltogether() {
        ArtifactRef allFailed = record(List.of(failed(0, "a")));
        assertThatThrownBy(() -> assemble(allFailed)).isInstanceOf(ActivityFailure.class);
        assertThat(out).doesNotExist();
    }

    @Test
    void exportsOneImageAFrameWithTheSmallerMaskInFront() throws IOException {
        VideoResult video = ok(0, "a").result().orElseThrow();
        activities.exportMasks(
                new ExportRequest(video, PipelineConfig.DEFAULT, out.toUri().toString()));
        Path masks = out.resolve("masks/a");
        LabelMap frame = PalettePng.decode(Files.readAllBytes(masks.resolve("img 1.png")), "test");
        assertThat(frame.labels()[2 * WIDTH + 2]).isEqualTo((byte) 1);
        assertThat(frame.labels()[2 * WIDTH + 3]).isEqualTo((byte) 2);
        assertThat(frame.labels()[0]).isZero();
        assertThat(masks.resolve("img 0.png")).exists();
        Path unchanged = masks.resolve("img 2.png");
        Files.setLastModifiedTime(unchanged, FileTime.fromMillis(5000));
        Files.writeString(masks.resolve("img 3.png"), "damaged");
        activities.exportMasks(
                new ExportRequest(video, PipelineConfig.DEFAULT, out.toUri().toString()));
        assertThat(Files.getLastModifiedTime(unchanged).toMillis()).isEqualTo(5000);
        assertThat(PalettePng.decode(Files.readAllBytes(masks.resolve("img 3.png")), "test")
                        .labels())
                .contains((byte) 1);
    }

    @Test
    void aCorrectionThatIsMadeAndUndoneBetweenAttemptsLeavesNoImageOfItsTracks() {
        int frames = 200;
        VideoResult found = result("a", frames, List.of(track(1, 3)));
        VideoResult corrected = result("a", frames, List.of(track(1, 4)));
        MaskExport export = new MaskExport(store, info -> new ComputedList<>(frames, FrameSource::numbered));
        StepProgress lost = written -> {
            if (written == frames - 5) {
                throw new CancellationException();
            }
        };
        for (VideoResult video : List.of(found, corrected)) {
            assertThatThrownBy(() -> export.process(video, OutputFolder.of(out), lost))
                    .isInstanceOf(CancellationException.class);
        }

        export.process(found, OutputFolder.of(out), new FakeProgress(3));

        assertThat(out.resolve("masks/a").toFile().list()).hasSize(frames);
        assertThat(PalettePng.read(out.resolve("masks/a/00003.png")).objects()).containsOnlyKeys(1);
        assertThat(PalettePng.read(out.resolve("masks/a/00004.png")).objects()).isEmpty();
    }

    @Test
    void refusesVideoIdsThatLeadOutOfTheFolder() {
        VideoResult video = result("../evil");
        assertThatThrownBy(() -> activities.exportMasks(new ExportRequest(
                        video, PipelineConfig.DEFAULT, out.toUri().toString())))
                .isInstanceOf(ActivityFailure.class)
                .rootCause()
                .hasMessageContaining("video id");
        assertThat(folder.resolve("evil")).doesNotExist();
        assertThat(out).doesNotExist();
    }

    @Test
    void splitsTheManifestAndFindsTheVideosOfAPass() {
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < 5000; i++) {
            lines.append("{\"videoId\":\"v").append(i).append("\",\"uri\":\"file:/v\"}\n");
        }
        ArtifactRef manifest =
                store.put("application/x-ndjson", lines.toString().getBytes(StandardCharsets.UTF_8));
        ManifestIndex index = activities.indexManifest(manifest);
        assertThat(index.videos()).isEqualTo(5000);
        assertThat(activities.readVideos(new VideosRequest(index.pages(), Optional.empty(), 4095, 3)))
                .extracting(placed -> placed.position() + " " + placed.video().videoId())
                .containsExactly("4095 v4095", "4096 v4096", "4097 v4097");
        assertThat(activities.readVideos(new VideosRequest(index.pages(), Optional.empty(), 4999, 100)))
                .hasSize(1);

        ArtifactRef outcomes =
                record(List.of(failed(3, "v3"), ok(4, "v4"), failed(4500, "v4500")), List.of(ok(3, "v3")));
        assertThat(activities.readVideos(new VideosRequest(index.pages(), Optional.of(outcomes), 0, 10)))
                .extracting(placed -> placed.position() + " " + placed.video().videoId())
                .containsExactly("4500 v4500");

        String good = "{\"videoId\":\"b\",\"uri\":\"file:/b\",\"frameList\":null}\n";
        for (String line : List.of("nonsense", "{\"videoId\":\"../c\",\"uri\":\"file:/c\"}")) {
            ArtifactRef wrong = store.put("application/x-ndjson", (good + line).getBytes(StandardCharsets.UTF_8));
            assertThatThrownBy(() -> activities.indexManifest(wrong))
                    .rootCause()
                    .hasMessageContaining("line 2");
        }
    }

    private DatasetResult assemble(ArtifactRef outcomes) {
        return activities.assemble(new OutputRequest(
                "test", outcomes, PipelineConfig.DEFAULT, out.toUri().toString()));
    }

    @SafeVarargs
    private ArtifactRef record(List<VideoOutcome>... pages) {
        Optional<ArtifactRef> newest = Optional.empty();
        for (List<VideoOutcome> page : pages) {
            newest = Optional.of(activities.recordOutcomes(new OutcomesRequest(newest, page)));
        }
        return newest.orElseThrow();
    }

    /** Reads a file as the YouTube-VIS API does and checks every rule of the format. */
    private JsonNode checked(String name) throws IOException {
        JsonNode root = new ObjectMapper().readTree(out.resolve(name).toFile());
        assertThat(root.get("info").get("labelled_by").asText()).isEqualTo("flowcut");
        assertThat(root.get("licenses").isArray()).isTrue();
        assertThat(root.get("categories").toString())
                .isEqualTo("[{\"id\":1,\"name\":\"object\",\"supercategory\":\"object\"}]");
        Map<Long, JsonNode> videos = new HashMap<>();
        for (JsonNode video : root.get("videos")) {
            assertThat(videos.put(video.get("id").asLong(), video)).isNull();
            assertThat(video.get("length").asInt())
                    .isEqualTo(video.get("file_names").size());
            assertThat(video.get("width").asInt()).isEqualTo(WIDTH);
            assertThat(video.get("height").asInt()).isEqualTo(HEIGHT);
        }
        Set<Long> ids = new HashSet<>();
        for (JsonNode annotation : root.get("annotations")) {
            assertThat(ids.add(annotation.get("id").asLong())).isTrue();
            JsonNode video = videos.get(annotation.get("video_id").asLong());
            assertThat(video).isNotNull();
            int length = video.get("length").asInt();
            assertThat(annotation.get("length").asInt()).isEqualTo(length);
            assertThat(annotation.get("category_id").asInt()).isEqualTo(1);
            assertThat(annotation.get("iscrowd").asInt()).isZero();
            assertThat(annotation.get("segmentations")).hasSize(length);
            assertThat(annotation.get("areas")).hasSize(length);
            assertThat(annotation.get("bboxes")).hasSize(length);
            int present = 0;
            for (int i = 0; i < length; i++) {
                JsonNode segmentation = annotation.get("segmentations").get(i);
                assertThat(annotation.get("areas").get(i).isNull()).isEqualTo(segmentation.isNull());
                assertThat(annotation.get("bboxes").get(i).isNull()).isEqualTo(segmentation.isNull());
                if (!segmentation.isNull()) {
                    present++;
                    Rle mask = Rle.parse(
                            segmentation.get("size").get(1).asInt(),
                            segmentation.get("size").get(0).asInt(),
                            segmentation.get("counts").asText());
                    assertThat(mask.width()).isEqualTo(WIDTH);
                    assertThat(mask.height()).isEqualTo(HEIGHT);
                    assertThat(annotation.get("areas").get(i).asLong())
                            .isEqualTo(mask.decode().area());
                    assertThat(annotation.get("bboxes").get(i)).hasSize(4);
                }
            }
            assertThat(present).isPositive();
        }
        return root;
    }

    @Test
    void aChangeOfAllOutcomesIsContinuedByAnotherWorker() {
        VideoResult any = result("a");
        ArtifactRef recorded = record(IntStream.range(0, 2 * StoredPages.SIZE + 9)
                .mapToObj(position -> position == 1 ? failed(1, "b") : outcome(position, any))
                .toList());
        Function<VideoResult, Optional<VideoResult>> change =
                video -> Optional.of(video.after(StepStats.timed("clusters", 1)));
        Outcomes outcomes = new Outcomes(store);

        ArtifactRef resumed =
                Preemptions.survive(StoredPages.SIZE + 5, progress -> outcomes.replace(recorded, change, progress));

        assertThat(resumed).isEqualTo(outcomes.replace(recorded, change)).isNotEqualTo(recorded);
    }

    private VideoOutcome ok(int position, String videoId) {
        return outcome(position, result(videoId));
    }

    private static VideoOutcome outcome(int position, VideoResult result) {
        return new VideoOutcome(position, Optional.of(result), Optional.empty());
    }

    private static VideoOutcome failed(int position, String videoId) {
        return new VideoOutcome(
                position, Optional.empty(), Optional.of(new FailedVideo(videoId, "BadInput", videoId + ": broken")));
    }

    /** A large object in all frames, a small one within it from frame 1 on; one segment of frames 1 and 3. */
    private VideoResult result(String videoId) {
        List<TrackMask> large = new ArrayList<>();
        List<TrackMask> small = new ArrayList<>();
        for (int t = 0; t < FRAMES; t++) {
            large.add(new TrackMask(t, box(1, 1, 6, 6), 0.9));
            if (t > 0) {
                small.add(new TrackMask(t, box(3, 2, 2, 2), 0.5));
            }
        }
        return result(videoId, FRAMES, List.of(new Track(1, 0.9, large), new Track(2, 0.5, small)));
    }

    private VideoResult result(String videoId, int frames, List<Track> tracks) {
        ArtifactRef index = StoredJson.write(store, new VideoIndex.Folder(List.of(), null));
        VideoInfo info = new VideoInfo(
                new VideoSource(videoId, "file:/videos/" + videoId, Optional.empty()),
                "0".repeat(64),
                frames,
                WIDTH,
                HEIGHT,
                index,
                List.of("odd"));
        ArtifactRef segments;
        try (JsonLines writer = new JsonLines(store)) {
            writer.write(new Segment(
                    List.of(1, 3),
                    List.of(
                            new Segment.SegmentObject(0.9, List.of(box(1, 1, 6, 6), box(1, 1, 6, 6))),
                            new Segment.SegmentObject(0.5, List.of(box(3, 2, 2, 2), box(3, 2, 2, 2))))));
            segments = writer.commit();
        }
        return new VideoResult(
                info,
                index,
                JsonLines.store(store, tracks),
                segments,
                7,
                tracks.size(),
                1,
                List.of(new StepStats("matching", frames, 0, 0.5)),
                List.of(0),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    private static Rle box(int left, int top, int width, int height) {
        BinaryMask mask = BinaryMask.empty(WIDTH, HEIGHT);
        for (int y = top; y < top + height; y++) {
            for (int x = left; x < left + width; x++) {
                mask.pixels()[y * WIDTH + x] = 1;
            }
        }
        return Rle.encode(mask);
    }
}
