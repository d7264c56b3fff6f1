package io.flowcut.worker.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import io.flowcut.activities.assembly.AssemblyActivitiesImpl;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.step.StepStoppedException;
import io.flowcut.activities.base.step.WorkProgress;
import io.flowcut.activities.base.storage.AnyFiles;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StorageListener;
import io.flowcut.activities.base.storage.StorageOptions;
import io.flowcut.activities.collection.OutputSnapshot;
import io.flowcut.activities.corrections.CvatImport;
import io.flowcut.activities.label.DatasetActivitiesImpl;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.LabelFiles;
import io.flowcut.activities.output.StagingFolder;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.activities.testing.Activities;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.activities.training.run.ModelPublisher;
import io.flowcut.activities.training.run.StoredFolder.StoredFile;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.demo.DemoClip;
import io.flowcut.worker.demo.GeneratedVideos;
import io.flowcut.worker.edits.CorrectionImport;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.assembly.AssemblyActivities;
import io.flowcut.workflows.assembly.AssemblyActivities.SelectRequest;
import io.flowcut.workflows.assembly.AssemblyActivities.WriteRequest;
import io.flowcut.workflows.dataset.DatasetActivities;
import io.flowcut.workflows.dataset.DatasetActivities.ExportRequest;
import io.flowcut.workflows.dataset.DatasetActivities.OutcomesRequest;
import io.flowcut.workflows.dataset.DatasetActivities.OutputRequest;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.dataset.VideoOutcome;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.request.RequestActivities.StagedLabels;
import io.flowcut.workflows.training.RoundResult;
import io.flowcut.workflows.training.RoundState;
import io.flowcut.workflows.training.TrainedModel;
import io.flowcut.workflows.training.TrainingActivities.PublishRequest;
import io.flowcut.workflows.video.VideoResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Every job publishes over the output of an earlier one while its n-th call to the storage fails, for every n. What says that it is done, at
 * once or in the retry, has left the output of an undisturbed run; and a summary never lies beside files that it does not describe.
 */
class PublishingFaultsTest {
    private static final FlowCutConfig CONFIG = FlowCutConfig.DEFAULT;
    private static final Pattern TIMES =
            Pattern.compile("\"(seconds|framesPerSecond|busyCores|startedAt)\" ?: ?[^,}]+");

    /** A job that is repeated as a whole has no videos left to remove, and so does not name them again. */
    private static final String REMOVAL = "\"removed the labels of [^\"]*\",? ?";

    /** The warnings as data. Their messages are compared in the list beside them. */
    private static final String WARNING_DETAILS = "(?s)\"warningDetails\" ?: ?\\[( ?|.*?} ?)],\\s*";

    /** Most files are the same after each of hundreds of attempts. */
    private static final LoadingCache<ByteBuffer, String> DIGESTS = Caffeine.newBuilder()
            .maximumSize(100)
            .build(content -> Sha256.of(TIMES.matcher(new String(content.array(), StandardCharsets.ISO_8859_1))
                    .replaceAll("")
                    .replaceAll(WARNING_DETAILS, "")
                    .replaceAll(REMOVAL, "")));

    enum Publisher {
        LABEL(OutputNames.SUMMARY),
        LABEL_VIDEOS(OutputNames.SUMMARY),
        IMPORT(OutputNames.SUMMARY),
        ASSEMBLE("dataset.json"),
        TRAIN("training.json");

        private final String summary;

        Publisher(String summary) {
            this.summary = summary;
        }
    }

    @TempDir
    Path folder;

    private final Faults faults = new Faults();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private FlowCutConfig labelling = CONFIG;
    private FlowCutConfig later = CONFIG;
    private Storage storage;
    private FileSystem direct;
    private Location out;
    private DatasetActivities dataset;

    @AfterEach
    void close() throws Exception {
        Collections.reverse(opened);
        for (AutoCloseable one : opened) {
            one.close();
        }
    }

    private <T extends AutoCloseable> T open(T closeable) {
        opened.add(closeable);
        return closeable;
    }

    private StorageOptions options(String endpoint) {
        return S3Server.options(folder.resolve("store").toString(), endpoint, 0, folder.resolve("scratch"));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    @Tag("extended")
    void onADiskTheRetryLeavesTheOutputOfAnUndisturbedRun(Publisher job) throws Exception {
        storage = open(new Storage(options(""), StorageListener.NONE, faults::around));
        direct = DiskFiles.FAST;
        out = Location.of(folder.resolve("out"));
        failEveryCall(job, Faults.Kind.REFUSED, Faults.Kind.KILLED);
    }

    /** A local run and an import move their files in S3 as the workflow does, and each of their own calls fails on a disk above. */
    @ParameterizedTest
    @EnumSource(names = {"LABEL_VIDEOS", "ASSEMBLE", "TRAIN"})
    @Tag("slow")
    @Tag("extended")
    void inS3TheRetryLeavesTheOutputOfAnUndisturbedRun(Publisher job) throws Exception {
        S3Server server = open(new S3Server(folder.resolve("s3")));
        storage = open(new Storage(options(open(faults.before(server)).endpoint())));
        direct = open(new AnyFiles(options(server.endpoint())));
        out = Location.of("s3://" + S3Server.BUCKET + "/out");
        failEveryCall(job, Faults.Kind.KILLED);
    }

    @ParameterizedTest
    @CsvSource({"files, packed", "packed, files"})
    @Tag("slow")
    @Tag("extended")
    void theRetryLeavesOneLayoutWhicheverWasThereBefore(String before, String after) throws Exception {
        labelling = CONFIG.with("dataset.layout", before);
        later = CONFIG.with("dataset.layout", after);
        storage = open(new Storage(options(""), StorageListener.NONE, faults::around));
        direct = DiskFiles.FAST;
        out = Location.of(folder.resolve("out"));

        failEveryCall(Publisher.LABEL_VIDEOS, Faults.Kind.KILLED);

        boolean packed = after.equals("packed");
        assertThat(published(files()).keySet())
                .filteredOn(name -> name.matches(".*parquet|packed.json"))
                .hasSize(packed ? 4 : 0);
        assertThat(files().containsKey(OutputNames.ANNOTATIONS)).isEqualTo(!packed);
    }

    /** The job dies with its process, so there is no retry. The next command that opens the folder finds one collection or the other. */
    @ParameterizedTest
    @CsvSource({"files, false", "packed, false", "files, true", "packed, true"})
    @Tag("slow")
    @Tag("extended")
    void aKillWhileAppendingLeavesTheOldCollectionOrTheNewOne(String layout, boolean inS3) throws Exception {
        if (inS3) {
            S3Server server = open(new S3Server(folder.resolve("s3")));
            storage = open(new Storage(options(open(faults.before(server)).endpoint())));
            direct = open(new AnyFiles(options(server.endpoint())));
            out = Location.of("s3://" + S3Server.BUCKET + "/out");
        } else {
            storage = open(new Storage(options(""), StorageListener.NONE, faults::around));
            direct = DiskFiles.FAST;
            out = Location.of(folder.resolve("out"));
        }
        startActivities();
        StagedLabels labels = stagedForAppending(layout);
        Map<String, byte[]> before = files();
        Publication.ofJob(labels, storage, CONFIG, done -> {});
        Map<String, String> appended = published(files());
        assertThat(StoredSummary.find(direct, out).orElseThrow().videos()).hasSize(3);

        Set<Map<String, String>> left = new HashSet<>();
        boolean killed = true;
        for (int n = 1; killed; n++) {
            restore(before);
            faults.failCall(n, Faults.Kind.KILLED);
            Assertions.catchThrowable(() -> Publication.ofJob(labels, storage, CONFIG, done -> {}));
            killed = faults.end();
            new Output(CONFIG, out.toString(), storage).settle(done -> {});
            assertThat(published(files())).as("killed at call %d", n).isIn(published(before), appended);
            left.add(published(files()));
        }
        assertThat(left).hasSize(2);
    }

    /** Of two published videos, one is kept and one is labelled with other settings, and a third is added. */
    private StagedLabels stagedForAppending(String layout) {
        labelling = CONFIG.with("dataset.layout", layout);
        var videos = videos(3, 3);
        label(videos.subList(0, 2), out);
        labelling = labelling.with("matching.maxGap", 1);
        labelling = labelling.with(labelling.pipeline().appending());
        String staging = out.resolve(OutputNames.STAGING).resolve("run").uri();
        DatasetResult result = stage(videos.subList(1, 3), staging);
        DatasetRequest request = new DatasetRequest(
                "clips",
                result.outcomes(),
                2,
                labelling.pipeline(),
                staging,
                false,
                Optional.empty(),
                "",
                0,
                Optional.empty());
        return new StagedLabels(
                new OpenedLabels(request, out.uri(), "job", 0, /* untracked= */ false, List.of(), /* guarded= */ false),
                result);
    }

    @Test
    void aJobWhoseStagedAssemblyIsMissingBeginsAgainAndChangesNothing() {
        startOnADiskWithoutFaults();
        StagedLabels labels = stagedForAppending("packed");
        direct.delete(Location.of(labels.opened().request().output()).resolve("assembly.json"));
        Map<String, String> before = published(files());

        assertThatThrownBy(() -> Publication.ofJob(labels, storage, CONFIG, done -> {}))
                .isInstanceOfSatisfying(
                        FlowCutException.class, e -> assertThat(e.type()).isEqualTo(ErrorType.LOST_ARTIFACT));

        assertThat(published(files())).isEqualTo(before);
    }

    private void startActivities() {
        FrameNames names = FrameNames.stored(storage.artifacts());
        dataset = open(new Activities(new DatasetActivitiesImpl(storage.artifacts(), names, storage.files())))
                .stub(DatasetActivities.class);
    }

    private void startOnADiskWithoutFaults() {
        storage = open(new Storage(options("")));
        direct = DiskFiles.FAST;
        out = Location.of(folder.resolve("out"));
        startActivities();
    }

    private void failEveryCall(Publisher job, Faults.Kind... kinds) throws Exception {
        startActivities();
        Runnable attempt = switch (job) {
            case LABEL -> label();
            case LABEL_VIDEOS -> labelVideos();
            case IMPORT -> corrections();
            case ASSEMBLE -> assemble();
            case TRAIN -> train();
        };
        Map<String, byte[]> before = files();
        attempt.run();
        Map<String, String> undisturbed = published(files());
        assertThat(undisturbed).isNotEqualTo(published(before)).containsKey(job.summary);
        // Temporal runs an activity again whose result did not reach it.
        attempt.run();
        assertThat(published(files())).isEqualTo(undisturbed);
        for (Faults.Kind kind : kinds) {
            int n = 0;
            boolean failed;
            do {
                restore(before);
                faults.failCall(++n, kind);
                Throwable thrown = Assertions.catchThrowable(attempt::run);
                failed = faults.end();
                if (thrown != null) {
                    assertThat(thrown)
                            .as("%s at call %d", kind, n)
                            .hasStackTraceContaining(FlowCutException.class.getName());
                    Map<String, String> between = published(files());
                    if (between.containsKey(job.summary)) {
                        assertThat(between)
                                .as("%s at call %d", kind, n)
                                .satisfiesAnyOf(
                                        files -> assertThat(files).isEqualTo(undisturbed),
                                        files -> assertThat(withoutCorrections(files))
                                                .isEqualTo(published(before)));
                    }
                    attempt.run();
                }
                assertThat(published(files())).as("%s at call %d", kind, n).isEqualTo(undisturbed);
            } while (failed);
            assertThat(n).isGreaterThan(5);
        }
    }

    /** Corrections and the copy of an earlier model are saved before anything else changes. */
    private static Map<String, String> withoutCorrections(Map<String, String> files) {
        Map<String, String> others = new TreeMap<>(files);
        others.keySet()
                .removeIf(name -> name.startsWith(OutputNames.CHECKED) || name.startsWith(OutputNames.EARLIER_MODELS));
        return others;
    }

    private Map<String, byte[]> files() {
        Map<String, byte[]> files = new TreeMap<>();
        direct.walk(
                out,
                file -> files.put(
                        file.location().in(out), direct.read(file.location()).orElseThrow()));
        return files;
    }

    private void restore(Map<String, byte[]> files) {
        Map<String, byte[]> now = files();
        direct.delete(now.keySet().stream()
                .filter(name -> !files.containsKey(name))
                .map(out::resolve)
                .toList());
        files.forEach((name, content) -> {
            if (!Arrays.equals(content, now.get(name))) {
                direct.write(out.resolve(name), stream -> stream.write(content));
            }
        });
    }

    /** The digest of each file that users see, but for the times in it. */
    private static Map<String, String> published(Map<String, byte[]> files) {
        Map<String, String> digests = new TreeMap<>();
        files.forEach((name, content) -> {
            if (!name.startsWith(OutputNames.OWN)) {
                digests.put(name, DIGESTS.get(ByteBuffer.wrap(content)));
            }
        });
        return digests;
    }

    /** Labelled videos; those of two calls have the same ids. */
    private List<VideoResult> videos(int clips, int frames) {
        DemoClip.Options like = new DemoClip.Options(0, frames, 1, 64, 64);
        return new GeneratedVideos(
                        folder.resolve("frames-" + frames),
                        storage,
                        CONFIG.pipeline().matching())
                .write(new GeneratedVideos.Clips(5, clips, 1, 1, like, GeneratedVideos.Kind.SHAPES), done -> {});
    }

    private ArtifactRef outcomes(List<VideoResult> videos) {
        List<VideoOutcome> outcomes = new ArrayList<>();
        videos.forEach(video -> outcomes.add(new VideoOutcome(outcomes.size(), Optional.of(video), Optional.empty())));
        return dataset.recordOutcomes(new OutcomesRequest(Optional.empty(), outcomes));
    }

    /** What the workflow of a dataset writes. */
    private DatasetResult stage(List<VideoResult> videos, String output) {
        videos.forEach(video -> dataset.exportMasks(new ExportRequest(video, labelling.pipeline(), output)));
        return dataset.assemble(new OutputRequest("clips", outcomes(videos), labelling.pipeline(), output));
    }

    private void label(List<VideoResult> videos, Location output) {
        new Output(CONFIG, output.toString(), storage).clearJobs();
        String staging = StagingFolder.in(output, false).uri();
        DatasetResult result = stage(videos, staging);
        DatasetRequest request = new DatasetRequest(
                "clips",
                result.outcomes(),
                videos.size(),
                labelling.pipeline(),
                staging,
                false,
                Optional.empty(),
                "",
                0,
                Optional.empty());
        OpenedLabels opened = new OpenedLabels(
                request,
                output.uri(),
                "job",
                System.currentTimeMillis(),
                /* untracked= */ false,
                List.of(),
                /* guarded= */ false);
        Publication.ofJob(new StagedLabels(opened, result), storage, CONFIG, done -> {});
    }

    private Runnable label() {
        label(videos(2, 3), out);
        List<VideoResult> videos = videos(1, 2);
        return () -> label(videos, out);
    }

    private Runnable labelVideos() {
        StagedLabels labels = stagedOverEarlierLabels();
        return () -> Publication.ofJob(labels, storage, CONFIG, done -> {});
    }

    private StagedLabels stagedOverEarlierLabels() {
        label(videos(3, 3), out);
        labelling = later;
        String staging = out.resolve(OutputNames.STAGING).resolve("run").uri();
        DatasetResult result = stage(videos(2, 2), staging);
        DatasetRequest request = new DatasetRequest(
                "clips",
                result.outcomes(),
                2,
                CONFIG.pipeline(),
                staging,
                false,
                Optional.empty(),
                "",
                0,
                Optional.empty());
        return new StagedLabels(
                new OpenedLabels(request, out.uri(), "job", 0, /* untracked= */ false, List.of(), /* guarded= */ false),
                result);
    }

    /** A project in which FlowCut's track of each video gave way to a drawn one. */
    private Runnable corrections() throws IOException {
        label(videos(2, 2), out);
        String task = "<task><id>%d</id><name>seed5-0000%<d</name><size>2</size></task>";
        String track =
                "<track task_id=\"%d\" label=\"car\"><box frame=\"0\" xtl=\"1\" ytl=\"1\" xbr=\"9\" ybr=\"9\"/></track>";
        Path file = Files.writeString(
                folder.resolve("project.xml"),
                "<annotations><meta><project><tasks>" + task.formatted(0) + task.formatted(1)
                        + "</tasks><labels><label><name>car</name></label></labels></project></meta>"
                        + track.formatted(0) + track.formatted(1) + "</annotations>");
        return () -> new CorrectionImport(CONFIG, out.toString())
                .run(new CvatImport(file).with(CvatImport.Option.CLASSES, true), Optional.empty(), storage);
    }

    private Runnable assemble() {
        AssemblyActivities assembly =
                open(new Activities(new AssemblyActivitiesImpl(storage))).stub(AssemblyActivities.class);
        Consumer<Location> assemble = labels -> assembly.writeDataset(new WriteRequest(
                "set",
                List.of(assembly.selectSegments(new SelectRequest(labels.uri(), CONFIG.assembly()))),
                CONFIG.assembly(),
                out.uri()));
        Location earlier = Location.of(folder.resolve("earlier"));
        Location labels = Location.of(folder.resolve("labels"));
        label(videos(3, 3), earlier);
        label(videos(2, 2), labels);
        assemble.accept(earlier);
        return () -> assemble.accept(labels);
    }

    private Runnable train() throws IOException {
        ModelPublisher publisher = new ModelPublisher(storage.artifacts());
        publisher.publish(trained("model.json", "earlier.bin"), storage.files());
        PublishRequest request = trained("model.json", "weights.bin");
        return () -> publisher.publish(request, storage.files());
    }

    /** A training whose model and checkpoint have files of some names. */
    private PublishRequest trained(String... names) throws IOException {
        ArtifactStore store = storage.artifacts();
        List<StoredFile> files = Stream.of(names)
                .map(name -> new StoredFile(
                        name, store.put("text/plain", (name + List.of(names)).getBytes(StandardCharsets.UTF_8))))
                .toList();
        ArtifactRef list = store.put("application/json", Json.COMPACT.writeValueAsBytes(files));
        ArtifactRef checkpoint = store.put(
                "application/json",
                Json.COMPACT.writeValueAsBytes(
                        Map.of("state", RoundState.start(1, 0), "files", files, "curve", List.of(), "validated", 0)));
        RoundResult round = new RoundResult(
                1,
                null,
                0,
                0,
                1,
                false,
                0,
                new TrainedModel(1, list, Optional.empty()),
                Optional.empty(),
                checkpoint,
                Optional.empty(),
                true);
        return new PublishRequest("training", "job", CONFIG.training(), List.of(round), 1, out.uri());
    }

    @Test
    @Tag("slow")
    @Tag("extended")
    void publishingInS3ReportsProgressAndLosesNothingToACleanUpOrAStop() throws Exception {
        S3Server server = open(new S3Server(folder.resolve("s3")));
        storage = open(new Storage(options(server.endpoint())));
        direct = storage.files();
        out = Location.of("s3://" + S3Server.BUCKET + "/out");
        startActivities();
        StagedLabels labels = stagedOverEarlierLabels();

        // The service has given the attempt up while it copies, and a clean-up runs beside it.
        List<String> reported = new CopyOnWriteArrayList<>();
        StepProgress givenUp = new WorkProgress("done", 0, work -> {
            reported.add(work.what());
            assertThatThrownBy(() -> new Output(CONFIG, out.toString(), storage)
                            .discard(Location.of(labels.opened().request().output())))
                    .isInstanceOf(FolderInUse.class);
            if (work.what().equals("files moved")) {
                throw StepStoppedException.interrupted();
            }
        });
        assertThatThrownBy(() -> Publication.ofJob(labels, storage, CONFIG, givenUp))
                .isInstanceOf(StepStoppedException.class);

        Publication.ofJob(labels, storage, CONFIG, new WorkProgress("done", 0, work -> reported.add(work.what())));
        assertThat(reported).contains("files moved", "images in the report");
        assertThat(files().keySet())
                .contains(OutputNames.SUMMARY)
                .filteredOn(name -> name.contains(OutputNames.MASKS))
                .hasSize(4);
    }

    @Test
    void publishingThatIsStoppedWhileItCollectsRunJsonEndsWithTheRightDigests() {
        startOnADiskWithoutFaults();
        StagedLabels labels = stagedOverEarlierLabels();

        StepProgress stopped = new WorkProgress("done", 0, work -> {
            if (work.what().equals("videos described")) {
                throw new StepStoppedException(StepStoppedException.Reason.DRAINING, "drained");
            }
        });

        assertThatThrownBy(() -> Publication.ofJob(labels, storage, CONFIG, stopped))
                .isInstanceOf(StepStoppedException.class);
        Publication.ofJob(labels, storage, CONFIG, done -> {});

        StoredSummary run = StoredSummary.find(direct, out).orElseThrow();
        assertThat(run.videos()).hasSize(2);
        assertThat(run.digests().segments()).isEqualTo(new LabelFiles(direct).digest(out.uri(), OutputNames.SEGMENTS));
    }

    @Test
    void labelsThatLostFilesAreCompletedOrRefusedButNeverDone() {
        startOnADiskWithoutFaults();

        // The masks go straight to their place, over a longer video of the same id and beside the user's own.
        List<VideoResult> earlier = videos(3, 3);
        label(earlier, out);
        OutputSnapshot.knownVideos(storage.files(), storage.artifacts(), out).write(direct, out);
        direct.write(out.resolve("masks/mine/0.png"), file -> file.write(1));
        List<VideoResult> videos = videos(2, 2);
        String inPlace = StagingFolder.in(out, /* masksInPlace= */ true).uri();
        dataset.exportMasks(new ExportRequest(videos.get(0), CONFIG.pipeline(), inPlace));
        dataset.assemble(new OutputRequest("clips", outcomes(videos), CONFIG.pipeline(), inPlace));
        assertThat(files().keySet())
                .filteredOn(name -> name.startsWith(OutputNames.MASKS))
                .containsExactly(
                        "masks/mine/0.png",
                        "masks/seed5-00000/00000.png",
                        "masks/seed5-00000/00001.png",
                        "masks/seed5-00001/00000.png",
                        "masks/seed5-00001/00001.png");

        String staging = out.resolve(OutputNames.STAGING).resolve("run").uri();
        DatasetResult result = stage(videos, staging);
        direct.delete(Location.of(staging).resolve("masks/seed5-00001/00001.png"));
        DatasetRequest request = new DatasetRequest(
                "clips",
                result.outcomes(),
                2,
                CONFIG.pipeline(),
                staging,
                false,
                Optional.empty(),
                "",
                0,
                Optional.empty());
        StagedLabels labels = new StagedLabels(
                new OpenedLabels(request, out.uri(), "job", 0, /* untracked= */ false, List.of(), /* guarded= */ false),
                result);
        Map<String, String> before = published(files());
        assertThatThrownBy(() -> Publication.ofJob(labels, storage, CONFIG, done -> {}))
                .hasMessageContaining("masks/seed5-00001: holds 1 masks for 2 frames");
        assertThat(published(files())).isEqualTo(before);
    }
}
