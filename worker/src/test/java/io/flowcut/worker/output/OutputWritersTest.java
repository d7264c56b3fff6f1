package io.flowcut.worker.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Uninterruptibles;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.step.StepStoppedException;
import io.flowcut.activities.base.step.WorkProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Garbage;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.output.AppendedVideos;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.activities.testing.FileTree;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.edits.VideoRemoval;
import io.flowcut.worker.report.OutputSummary;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.request.RequestActivities.StagedLabels;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What writers of one output do to each other, and what they make of what earlier releases have left. */
class OutputWritersTest {
    @TempDir
    Path folder;

    private final List<Storage> opened = new ArrayList<>();

    @AfterEach
    void close() {
        opened.forEach(Storage::close);
    }

    private UnlabelledVideos writer(String machine, Location out, String endpoint) {
        Path scratch = folder.resolve(machine).resolve("scratch");
        Storage storage = new Storage(S3Server.options(folder.resolve("store").toString(), endpoint, 3, scratch));
        opened.add(storage);
        return new UnlabelledVideos(FlowCutConfig.DEFAULT.with("storage.scratch", scratch.toString()), storage, out);
    }

    private UnlabelledVideos onADisk() {
        return writer("a", Location.of(folder.resolve("out")), "");
    }

    /** Writes a file of the inbox, and returns that folder. */
    private Path give(String name, int content) throws IOException {
        UnlabelledVideos.write(folder.resolve("inbox").resolve(name + ".mp4"), content);
        return folder.resolve("inbox");
    }

    private static List<String> ids(UnlabelledVideos reader) {
        return reader.output().snapshot().summary().videos().stream()
                .map(SourceVideo::videoId)
                .toList();
    }

    @Test
    void aJobThatStopsBeforeItPublishesLeavesThePublishedArtifactsToTheGarbageCollection() throws IOException {
        UnlabelledVideos jobs = onADisk();
        jobs.append(give("a", 1));
        ArtifactRef published = jobs.output().snapshot().found();
        Files.delete(folder.resolve("inbox/a.mp4"));

        jobs.stage(give("b", 2), false);
        jobs.collectGarbage();
        jobs.output().clearJobs();
        jobs.collectGarbage();

        ArtifactStore store = jobs.storage().artifacts();
        assertThat(new Outcomes(store).labelled(published))
                .singleElement()
                .satisfies(video -> store.verify(video.tracks()));
        assertThat(new Garbage(store).manifests()).hasSize(1);
    }

    @Test
    void aJobThatMayReplaceNothingDoesNotCommitOverAVideoThatItLacks() throws IOException {
        UnlabelledVideos jobs = onADisk();
        jobs.append(give("a", 1));
        Files.delete(folder.resolve("inbox/a.mp4"));
        StagedLabels staged = jobs.stage(give("b", 2), false);
        // As if it had been opened before the output gained the other video.
        OpenedLabels early = staged.opened();
        OpenedLabels guarded = new OpenedLabels(
                early.request(),
                early.output(),
                early.job(),
                early.startedMillis(),
                /* untracked= */ false,
                List.of(),
                /* guarded= */ true);

        assertThatThrownBy(() -> jobs.publish(new StagedLabels(guarded, staged.result())))
                .hasMessageContainingAll("(a)", "--replace");

        assertThat(ids(jobs)).containsExactly("a");
    }

    @Test
    void aJobTakesInWhatAPersonHasDoneSinceItWasAssembled() throws IOException {
        UnlabelledVideos jobs = onADisk();
        give("a", 1);
        jobs.append(give("b", 2));
        StagedLabels staged = jobs.stage(give("c", 3), true);
        jobs.remove("a");
        jobs.name(2, "zebra");

        jobs.publish(staged);

        assertThat(ids(jobs)).containsExactly("b", "c");
        assertThat(jobs.output().snapshot().classes()).containsExactly("object", "zebra");
        assertThat(jobs.output().snapshot().lacksCorrections()).isFalse();
    }

    @Test
    void aReviewerWhoNeverStopsEditingCannotHoldUpAJob() throws Exception {
        UnlabelledVideos jobs = onADisk();
        jobs.append(give("a", 1));
        AtomicBoolean published = new AtomicBoolean();
        CountDownLatch editing = new CountDownLatch(1);
        CompletableFuture<String> reviewer = CompletableFuture.supplyAsync(
                () -> {
                    for (int edit = 0; ; edit++) {
                        String name = "class-" + edit % 2;
                        FolderInUse.waitingFor(Duration.ofMinutes(1), () -> {
                            jobs.name(1, name);
                            jobs.commitEdits();
                            return name;
                        });
                        editing.countDown();
                        if (published.get()) {
                            return name;
                        }
                        Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(200));
                    }
                },
                Thread.ofPlatform()::start);
        editing.await();

        jobs.append(give("b", 2));
        published.set(true);

        String last = reviewer.get();
        assertThat(ids(jobs)).containsExactly("a", "b");
        LabelledDataset labels = DatasetFinder.open(folder.resolve("out"));
        assertThat(labels.categoryNames()
                        .get(labels.tracks(labels.videos().get(0)).get(0).category()))
                .isEqualTo(last);
    }

    @Test
    void aRevisionIsRefusedWhereAnEarlierReleaseHasPublishedMeanwhile() throws IOException {
        UnlabelledVideos jobs = onADisk();
        give("a", 1);
        jobs.append(give("b", 2));
        try (OutputWriter writer = jobs.output().write(Duration.ZERO)) {
            Revision revision = new Revision(writer);
            revision.remove(Set.of("a"));
            Files.writeString(folder.resolve("out/run.json"), " ", StandardOpenOption.APPEND);

            assertThatThrownBy(revision::commit).hasMessageContaining("its labels have changed meanwhile");
        }
        assertThat(ids(jobs)).containsExactly("a", "b");
        assertThat(folder.resolve("out/masks/a")).isNotEmptyDirectory();
        assertThat(folder.resolve("out").resolve(OutputNames.STAGING)).doesNotExist();
    }

    @Test
    @Tag("slow")
    void machinesThatAskAtOnceTakeTurnsInS3() throws Exception {
        try (S3Server server = new S3Server(folder.resolve("s3"))) {
            Location out = Location.of("s3://" + S3Server.BUCKET + "/out");
            List<UnlabelledVideos> machines = Stream.of("a", "b", "c")
                    .map(name -> writer(name, out, server.endpoint()))
                    .toList();
            for (int video = 1; video <= 7; video++) {
                give("v" + video, video);
            }
            machines.get(0).append(folder.resolve("inbox"));
            try (OutputWriter first = machines.get(0).output().write(Duration.ZERO)) {
                assertThatThrownBy(() -> machines.get(1).remove("v1")).isInstanceOf(FolderInUse.class);
            }
            StagedLabels staged = machines.get(0).stage(give("new", 8), true);

            Parallel.forEach(out, List.of(0, 1, 2), machine -> {
                UnlabelledVideos writer = machines.get(machine);
                if (machine == 0) {
                    writer.publish(staged);
                }
                for (String id : List.of("v" + (machine + 1), "v" + (machine + 4))) {
                    new VideoRemoval(writer.config(), out.toString()).run(Set.of(id), writer.storage());
                }
            });

            assertThat(ids(machines.get(0))).containsExactly("v7", "new");
            assertThat(server.keys("out")).noneMatch(key -> key.contains("staging") || key.contains("journal-"));
        }
    }

    @Test
    void theOldestVideoOfARecorderKeepsItsLabelsWhenItsPlaceIsTaken() throws IOException {
        UnlabelledVideos jobs = onADisk();
        give("cam.2", 1);
        give("cam.1", 2);
        jobs.append(give("cam", 3));
        // Two rotations later, only the newest of the three is left.
        give("cam.2", 3);
        give("cam.1", 4);

        OutputSummary summary = jobs.append(give("cam", 5));

        assertThat(summary.appended()).isEqualTo(new AppendedVideos(2, 0, 3));
        assertThat(jobs.output().snapshot().summary().byId())
                .hasEntrySatisfying("cam", video -> assertThat(video.uri()).endsWith("cam.2.mp4"))
                .hasEntrySatisfying("cam-2", video -> assertThat(video.digest()).isEqualTo(UnlabelledVideos.digest(5)));
        assertThat(jobs.append(folder.resolve("inbox")).appended()).isEqualTo(new AppendedVideos(0, 0, 5));
    }

    @Test
    void aFileThatIsGivenAloneIsANewVideoWhenTheEarlierOneLiesBesideIt() throws IOException {
        UnlabelledVideos jobs = onADisk();
        Path file = give("cam", 1).resolve("cam.mp4");
        jobs.append(give("cam", 1));
        give("cam.1", 1);
        give("cam", 2);
        Path list = Files.writeString(folder.resolve("list.txt"), file + "\n");

        assertThat(jobs.append(list).appended()).isEqualTo(new AppendedVideos(1, 0, 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRemovalThatTheLastReleaseLeftHalfDoneIsNotUndoneByTheNextJob(boolean summaryGone) throws IOException {
        UnlabelledVideos jobs = onADisk();
        give("a", 1);
        jobs.append(give("b", 2));
        Outcomes outcomes = new Outcomes(jobs.storage().artifacts());
        Outcomes.Writer rest = outcomes.writer(Optional.empty());
        rest.put(0, outcomes.byId(jobs.output().snapshot().found()).get("b"));
        Path summary = folder.resolve("out/run.json");
        Files.write(
                folder.resolve("out").resolve(".flowcut/import.json"),
                Json.bytes(Map.of(
                        "summary",
                        Json.COMPACT.readTree(summary.toFile()),
                        "found",
                        rest.flush(),
                        "removed",
                        List.of("a"))));
        if (summaryGone) {
            Files.delete(summary);
        }
        Files.delete(folder.resolve("inbox/a.mp4"));

        jobs.append(give("c", 3));

        assertThat(ids(jobs)).containsExactly("b", "c");
        assertThat(folder.resolve("out/masks").toFile().list()).containsExactlyInAnyOrder("b", "c");
        assertThat(folder.resolve("out").resolve(".flowcut/import.json")).doesNotExist();
    }

    @Test
    void aCommitThatTheLastReleaseLeftHalfDoneIsFinishedOnceItsJournalHasExpired() throws IOException {
        UnlabelledVideos jobs = onADisk();
        jobs.append(give("a", 1));
        Path out = folder.resolve("out");
        Path staged = Files.createDirectories(out.resolve(OutputNames.STAGING).resolve("x"));
        Files.move(out.resolve(OutputNames.SUMMARY), staged.resolve(OutputNames.SUMMARY));
        Files.writeString(out.resolve(OutputNames.PUBLISHING), """
                {"opened": "then", "lock": "0123", "renewed": "then", "released": null,
                 "commit": {"staging": "x", "masks": [], "outdatedMasks": [], "ownFiles": {}}}""");
        assertThatThrownBy(jobs::commitEdits).isInstanceOf(FolderInUse.class);

        JournalTest.expire(out);
        jobs.output().settle(done -> {});

        assertThat(ids(jobs)).containsExactly("a");
        assertThat(out.resolve(OutputNames.PUBLISHING)).doesNotExist();
    }

    @Test
    void theJournalOfAnOlderJobStopsWritersOnlyWhileTheLabelsAreHalfMoved() throws IOException {
        UnlabelledVideos jobs = onADisk();
        jobs.append(give("a", 1));
        Path out = folder.resolve("out");
        Files.write(out.resolve(OutputNames.PUBLISHING), Json.line(jobs.stage(give("b", 2), true)));
        Path summary = Files.move(out.resolve(OutputNames.SUMMARY), folder.resolve("aside"));
        assertThatThrownBy(jobs::commitEdits).hasMessageContaining("with release 0.8.0");

        Files.move(summary, out.resolve(OutputNames.SUMMARY));
        jobs.commitEdits();

        assertThat(ids(jobs)).containsExactly("a");
        assertThat(out.resolve(OutputNames.PUBLISHING)).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPngThatWasEditedLongAgoIsSetAsideAndItsNeighboursAreNot(boolean ofTheLastRelease) throws IOException {
        UnlabelledVideos jobs = onADisk();
        give("a", 1);
        jobs.append(give("b", 2));
        Path out = folder.resolve("out");
        if (ofTheLastRelease) {
            WorkFolder.remove(out.resolve(OutputNames.WRITTEN_LABELS));
        }
        Files.writeString(out.resolve("masks/b/00000.png"), "painted");
        Files.writeString(out.resolve("masks/b/own.png"), "added");
        Files.writeString(out.resolve(OutputNames.ANNOTATIONS), " ", StandardOpenOption.APPEND);
        byte[] annotations = Files.readAllBytes(out.resolve(OutputNames.ANNOTATIONS));

        // This commit makes run.json younger than the edit of the other video.
        jobs.name(1, "zebra");
        jobs.commitEdits();
        assertThat(out.resolve("masks/b/00000.png")).hasContent("painted");
        jobs.remove("b");

        assertThat(out.resolve("masks/b").toFile().list()).containsExactly("own.png");
        assertThat(FileTree.files(out.resolve(OutputNames.SET_ASIDE))).hasSize(2);
        assertThat(out.resolve("set-aside/1/masks/b/00000.png")).hasContent("painted");
        assertThat(out.resolve("set-aside/1/annotations.json")).hasBinaryContent(annotations);
    }

    @Test
    @Tag("slow")
    void aWriterThatStallsInAListingChangesNothingThatTheNextWriterHasPublished() throws IOException {
        for (int stall = 1, listings = 1; stall <= listings; stall++) {
            WorkFolder.remove(folder.resolve("out"));
            WorkFolder.remove(folder.resolve("inbox"));
            UnlabelledVideos jobs = onADisk();
            give("a", 1);
            jobs.append(give("b", 2));
            Files.delete(folder.resolve("inbox/a.mp4"));
            Commit decided = decideCommit(jobs, jobs.stage(give("b", 3), false));

            // The next writer finishes that commit, and then publishes the earlier videos again.
            AtomicInteger calls = new AtomicInteger(stall);
            Map<Path, String> published = new TreeMap<>();
            FileSystem stalling = afterEachListing(() -> {
                if (calls.decrementAndGet() == 0) {
                    give("a", 1);
                    jobs.publish(jobs.stage(give("b", 2), false));
                    published.putAll(digests());
                }
            });
            Throwable thrown =
                    Assertions.catchThrowable(() -> decided.carryOut(stalling, jobs.out(), done -> {}, () -> {
                        if (!published.isEmpty()) {
                            throw FlowCutException.storage(jobs.out(), "another writer has taken it", null);
                        }
                    }));

            if (!published.isEmpty()) {
                assertThat(digests()).as("stalled in listing %d", stall).isEqualTo(published);
                listings++;
            } else {
                assertThat(thrown).isNull();
                assertThat(stall).isGreaterThan(2);
            }
        }
    }

    /** Publishes until the first file is about to change, which leaves the commit in the journal. */
    private Commit decideCommit(UnlabelledVideos jobs, StagedLabels labels) {
        StepProgress stopped = new WorkProgress("done", 0, work -> {
            if (work.what().equals("files moved")) {
                throw new StepStoppedException(StepStoppedException.Reason.DRAINING, "drained");
            }
        });
        assertThatThrownBy(() -> Publication.ofJob(labels, jobs.storage(), jobs.config(), stopped))
                .isInstanceOf(StepStoppedException.class);
        return JournalEntry.allIn(DiskFiles.FAST, jobs.out())
                .getFirst()
                .commit(DiskFiles.FAST, jobs.out())
                .orElseThrow();
    }

    private static FileSystem afterEachListing(ThrowingCallable action) {
        return (FileSystem) Proxy.newProxyInstance(
                FileSystem.class.getClassLoader(), new Class<?>[] {FileSystem.class}, (proxy, method, arguments) -> {
                    Object result = method.invoke(DiskFiles.FAST, arguments);
                    if (method.getName().matches("list|walk|statFile")) {
                        action.call();
                    }
                    return result;
                });
    }

    private Map<Path, String> digests() throws IOException {
        Map<Path, String> digests = new TreeMap<>();
        for (Path file : FileTree.files(folder.resolve("out"))) {
            digests.put(file, Sha256.of(file));
        }
        return digests;
    }

    @Test
    void aJournalCannotNameFilesOutsideItsOutput() throws IOException {
        UnlabelledVideos jobs = onADisk();
        jobs.append(give("a", 1));
        Path staged = Files.createDirectories(
                folder.resolve("out").resolve(OutputNames.STAGING).resolve("x"));
        Files.writeString(staged.resolve(OutputNames.SUMMARY), "{}");
        Files.writeString(staged.resolve(OutputNames.ANNOTATIONS), "{}");
        Files.writeString(folder.resolve("out").resolve(OutputNames.PUBLISHING), """
                {"opened": "then", "lock": "", "commit": {"staging": "x", "masks": [], "outdatedMasks": ["../inbox"], "ownFiles": {}}}""");

        assertThatThrownBy(jobs::commitEdits).hasMessageContaining("its journal names ../inbox");

        assertThat(folder.resolve("inbox/a.mp4")).exists();
    }
}
