package io.flowcut.worker.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.testing.FaultyProxy;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.activities.testing.SmallDisk;
import io.flowcut.activities.video.TestVideo;
import io.flowcut.worker.demo.DemoClip;
import io.flowcut.worker.demo.DemoClipFolder;
import io.flowcut.worker.endtoend.Outputs;
import java.awt.geom.Point2D;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two videos on a real Temporal server with workers in processes of their own, while workers and the server are
 * killed, stall or are replaced:
 * the labels are those of an undisturbed run, byte by byte, and little is computed twice.
 *
 * <p>The number of kills, with SIGKILL and with SIGTERM, is the system property {@code flowcut.kills}; the seconds that
 * S3 is away are {@code flowcut.outage}.
 */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
@Tag("slow")
@Tag("extended")
class FaultTest {
    private static final int VIDEOS = 2;
    private static final int FRAMES = 24;
    private static final int KILLS = Integer.getInteger("flowcut.kills", 2);
    private static final int OUTAGE_SECONDS = Integer.getInteger("flowcut.outage", 15);
    private static final int GRACE_SECONDS = 30;
    /** Flow, coarse flow, tokens, and the masks of both proposers. */
    private static final int STEPS = 5;
    /** Frames that are computed again for a lost worker with one slot a queue: a chunk of 8 frames in all of these. */
    private static final int IN_WORK = STEPS * 8;

    /** Always the same, so that a failure can be looked for again. */
    private static final long SEED = 6;

    /** Objects that are damaged. */
    private static final int DAMAGED = 4;

    /** The side of the frames of the fixed camera, in pixels. */
    private static final int ARENA = 128;

    @TempDir
    static Path shared;

    private static RealTemporal server;
    private static Path videos;
    private static Map<String, String> undisturbed;

    @TempDir
    Path folder;

    @BeforeAll
    static void makeVideosAndLabelThemUndisturbed() throws Exception {
        server = RealTemporal.start(shared);
        videos = Files.createDirectories(shared.resolve("videos"));
        for (int i = 0; i < VIDEOS; i++) {
            DemoClipFolder clip = new DemoClipFolder(shared.resolve("made-" + i));
            // Images are looked at with a fixed number of tokens along their longer side, so low ones take less time.
            clip.write(new DemoClip(new DemoClip.Options(i + 1, FRAMES, 2, 176, 64)));
            Files.move(clip.frames(), videos.resolve("video-" + i));
        }
        Path out = shared.resolve("undisturbed");
        Cluster.Run run = Cluster.run(
                Map.of("FLOWCUT_STORAGE_SCRATCH", shared.resolve("scratch").toString()),
                Cluster.quick("label", videos.toString(), "--out", out.toString(), "--name", "t"));
        assertThat(run.exitCode()).as(run.err()).isZero();
        undisturbed = Outputs.labelDigests(out);
        assertThat(undisturbed).hasSize(VIDEOS * FRAMES + 2);
        assertThat(out.resolve("annotations.json")).content().contains("\"counts\"");
    }

    @AfterAll
    static void stopServer() {
        if (server != null) {
            server.close();
        }
    }

    private void assertUndisturbed(Cluster cluster, String job) throws Exception {
        Cluster.Run result = cluster.result(job);
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(Outputs.labelDigests(cluster.out())).isEqualTo(undisturbed);
    }

    /** What is computed more than once is at most what the lost workers had in work. */
    private static void assertLittleLost(Cluster cluster, int lostWorkers) {
        long redone = cluster.framesComputed() - (long) VIDEOS * FRAMES * STEPS;
        System.out.printf("frames computed more than once: %d%n", redone);
        assertThat(redone).as(cluster::warnings).isBetween(0L, (long) IN_WORK * lostWorkers);
    }

    @Test
    void workersKilledAtRandomMoments() throws Exception {
        try (Cluster cluster = new Cluster(server, folder)) {
            List<ProgramProcess> alive = new ArrayList<>(List.of(cluster.worker(), cluster.worker()));
            String job = cluster.submit(videos);
            Random random = new Random(SEED);
            for (int kill = 1; kill <= KILLS; kill++) {
                // The status counts only the lost frames that a heartbeat has told of, so one kill waits for that.
                ProgramProcess victim =
                        kill == 1 ? cluster.awaitComputedFlow(job) : victim(cluster, alive, kill, random);
                victim.kill();
                alive.remove(victim);
                alive.add(cluster.beginWorker());
            }
            assertUndisturbed(cluster, job);
            assertLittleLost(cluster, KILLS);
            assertThat(cluster.jobs().status(job).gpu().framesTwice()).isPositive();
            // The attempts at a step are for its own errors, however many hosts it loses.
            assertThat(cluster.flowSteps(job, VIDEOS))
                    .extracting(Cluster.FlowStep::attempt)
                    .containsOnly(1);
        }
    }

    @Test
    void thePartsOfAFixedCameraOnTwoWorkersOfWhichOneIsKilledGiveTheLabelsOfALocalRun() throws Exception {
        int fourParts = 900;
        Path video = TestVideo.mpeg4("avi", ARENA, ARENA)
                .withBFrames()
                .keyEvery(50)
                .showing(FaultTest::twoAnimals)
                .write(folder.resolve("arena.avi"), fourParts);
        Path local = folder.resolve("local");
        try (Cluster cluster = new Cluster(server, folder)) {
            List<ProgramProcess> workers = List.of(cluster.beginWorker(), cluster.beginWorker());
            for (ProgramProcess worker : workers) {
                worker.await("worker ready");
            }
            String job = cluster.submit(video);
            cluster.awaitSecondStep(job, "arena", "RunStage").kill();
            // The service needs some seconds to notice the loss.
            Cluster.Run alone = Cluster.run(
                    Map.of("FLOWCUT_STORAGE_SCRATCH", folder.resolve("scratch").toString()),
                    Cluster.quick("label", video.toString(), "--out", local.toString(), "--name", "t"));
            Cluster.Run result = cluster.result(job);

            assertThat(alone.exitCode()).as(alone.err()).isZero();
            assertThat(result.exitCode()).as(result.err()).isZero();
            assertThat(cluster.lostAStep(job, "arena")).isTrue();
            assertThat(local.resolve("run.json")).content().contains("\"background\"");
            assertThat(local.resolve("annotations.json")).content().contains("\"counts\"");
            assertThat(Outputs.labelDigests(cluster.out()))
                    .hasSize(fourParts + 2)
                    .isEqualTo(Outputs.labelDigests(local));
        }
    }

    /** Two dark discs whose paths cross on a light floor. */
    private static RgbImage twoAnimals(int frame) {
        int across = ARENA / 2 + (int) (50 * Math.sin(frame / 11.0));
        int down = ARENA / 2 + (int) (50 * Math.cos(frame / 13.0));
        byte[] pixels = new byte[3 * ARENA * ARENA];
        for (int i = 0; i < ARENA * ARENA; i++) {
            int x = i % ARENA;
            int y = i / ARENA;
            boolean animal = Point2D.distance(x, y, across, down) < 6 || Point2D.distance(x, y, down, across) < 6;
            Arrays.fill(pixels, 3 * i, 3 * i + 3, (byte) (animal ? 40 : 200));
        }
        return new RgbImage(ARENA, ARENA, pixels);
    }

    @Test
    void theDefaultNeedsTheCpuQueueAloneAndAnotherRefinementNoFlow() throws Exception {
        try (Cluster cluster = new Cluster(server, folder)) {
            cluster.worker("--queues", "cpu");
            String first = cluster.submit(videos);
            assertUndisturbed(cluster, first);
            assertThat(cluster.jobs().status(first).gpu().seconds()).isZero();
            assertLittleLost(cluster, 0);
            Files.move(cluster.out(), folder.resolve("first"));

            String job = cluster.submit(videos, "--set", "crf.iterations=3");
            Cluster.Run result = cluster.result(job);
            assertThat(result.exitCode()).as(result.err()).isZero();
            assertThat(cluster.flowSteps(job, VIDEOS)).isEmpty();
        }
    }

    /** Waits for the moment of a kill; returns one of the workers that are at work. */
    private static ProgramProcess victim(Cluster cluster, List<ProgramProcess> alive, int kill, Random random)
            throws InterruptedException {
        // Spread over the whole job by its own progress, so that every kill meets a worker at work.
        long frames = (long) VIDEOS * FRAMES * STEPS * kill / (KILLS + 1);
        while (cluster.framesComputed() < frames || alive.stream().noneMatch(ProgramProcess::ready)) {
            TimeUnit.MILLISECONDS.sleep(150);
        }
        TimeUnit.MILLISECONDS.sleep(random.nextInt(300));
        List<ProgramProcess> ready =
                alive.stream().filter(ProgramProcess::ready).toList();
        return ready.get(random.nextInt(ready.size()));
    }

    @Test
    void workersThatAreToldToStopAndAServerThatIsKilledCostNoFrame() throws Exception {
        try (Cluster cluster = new Cluster(server, folder)) {
            List<ProgramProcess> alive = new ArrayList<>(List.of(cluster.worker(), cluster.worker()));
            String job = cluster.submit(videos);
            while (cluster.framesComputed() == 0) {
                TimeUnit.MILLISECONDS.sleep(150);
            }
            server.kill();
            server.start();

            Random random = new Random(SEED);
            for (int kill = 1; kill <= KILLS; kill++) {
                ProgramProcess leaving = victim(cluster, alive, kill, random);
                alive.remove(leaving);
                alive.add(cluster.beginWorker());
                assertThat(leaving.terminate(GRACE_SECONDS)).as(leaving::err).isZero();
            }
            assertUndisturbed(cluster, job);
            assertLittleLost(cluster, 0);
        }
    }

    @Test
    void threeCallsToS3OfTenFailAndItIsAwayForAWhile() throws Exception {
        try (S3Server s3 = new S3Server(folder.resolve("s3"));
                FaultyProxy proxy = new FaultyProxy(s3.port(), 0.3, SEED);
                Cluster cluster = new Cluster(server, folder)) {
            onS3(cluster, proxy.endpoint());
            for (String host : List.of("one", "two")) {
                cluster.with(
                        "FLOWCUT_STORAGE_SCRATCH",
                        folder.resolve("cache-" + host).toString());
                cluster.worker();
            }
            String job = cluster.submit(videos);
            cluster.await(job, status -> status.done() > VIDEOS * FRAMES / 4);
            proxy.beginOutage(TimeUnit.SECONDS.toMillis(OUTAGE_SECONDS));
            Set<String> whole = new HashSet<>();
            while (cluster.open(job)) {
                lookAtObjects(s3, whole);
                TimeUnit.MILLISECONDS.sleep(200);
            }
            assertUndisturbed(cluster, job);
            lookAtObjects(s3, whole);
            System.out.printf(
                    "S3 away for %d s: %d of %d calls failed, %d objects seen, all of them whole%n",
                    OUTAGE_SECONDS, proxy.failed(), proxy.calls(), whole.size());
            assertThat(whole).isNotEmpty();
            assertThat(proxy.failed()).isGreaterThan(proxy.calls() / 5);
            // A step may be tried again.
            assertLittleLost(cluster, 1);
        }
    }

    private static void onS3(Cluster cluster, String endpoint) {
        cluster.with("FLOWCUT_STORAGE_URI", "s3://" + S3Server.BUCKET + "/artifacts")
                .with("FLOWCUT_STORAGE_ENDPOINT", endpoint)
                .with("FLOWCUT_STORAGE_PATH_STYLE", "true")
                .with("AWS_ACCESS_KEY_ID", S3Server.ACCESS_KEY)
                .with("AWS_SECRET_ACCESS_KEY", S3Server.SECRET);
    }

    /** Every object that can be seen has the content that its name says, whatever is being written. */
    private static void lookAtObjects(S3Server s3, Set<String> whole) throws IOException {
        List<String> keys;
        try {
            keys = s3.keys("artifacts/objects/");
        } catch (NoSuchFileException | UncheckedIOException e) {
            // Parts vanish while they are listed; the next look sees the others.
            return;
        }
        for (String key : keys) {
            if (key.matches(".*/[0-9a-f]{64}") && !whole.contains(key)) {
                assertThat(isWholeOrGone(s3.file(key))).as(key).isTrue();
                whole.add(key);
            }
        }
    }

    private static boolean isWholeOrGone(Path file) throws IOException {
        try {
            return Sha256.of(file).equals(file.getFileName().toString());
        } catch (NoSuchFileException e) {
            // A part that is not needed any more.
            return true;
        }
    }

    @Test
    void aStalledWorkerLosesItsWorkAndDoesNoHarmWhenItWakes() throws Exception {
        try (Cluster cluster = new Cluster(server, folder)) {
            ProgramProcess stalled = cluster.worker();
            String job = cluster.submit(videos);
            cluster.await(job, status -> status.done() > 0);
            stalled.signal("STOP");
            cluster.worker();
            cluster.await(job, status -> status.done() > VIDEOS * FRAMES / 2);
            stalled.signal("CONT");
            assertUndisturbed(cluster, job);
            assertThat(stalled.alive()).isTrue();
            assertLittleLost(cluster, 1);
        }
    }

    @Test
    void damagedObjectsAreFoundAndComputedAgain() throws Exception {
        try (Cluster cluster = new Cluster(server, folder)) {
            ProgramProcess worker = cluster.worker();
            String job = cluster.submit(videos);
            cluster.await(job, status -> status.done() > VIDEOS * FRAMES / 4);
            assertThat(cluster.run("pause", job).exitCode()).isZero();
            awaitStandstill(cluster);
            int damaged = damageFrameRecords(cluster.store());
            assertThat(cluster.run("resume", job).exitCode()).isZero();
            assertUndisturbed(cluster, job);
            assertThat(damaged).isPositive();
            assertThat(worker.err()).contains("content does not match its SHA-256");
        }
    }

    /** Steps at work when a job is paused are finished. */
    private static void awaitStandstill(Cluster cluster) throws Exception {
        long before = -1;
        for (long now = cluster.framesComputed(); now != before; now = cluster.framesComputed()) {
            before = now;
            TimeUnit.SECONDS.sleep(3);
        }
    }

    /** Flips a bit in the middle of the newest objects of frame records, which later steps have yet to read; manifests and lists are left alone. */
    private static int damageFrameRecords(Path store) throws IOException {
        int damaged = 0;
        try (Stream<Path> objects = Files.walk(store.resolve("objects"))) {
            for (Path object : objects.filter(Files::isRegularFile)
                    .sorted(Comparator.comparingLong(file -> -file.toFile().lastModified()))
                    .toList()) {
                byte[] content = Files.readAllBytes(object);
                // The length of the first record; JSON begins otherwise.
                if (damaged < DAMAGED && content.length > 4 && content[0] == 0) {
                    content[content.length / 2] ^= 1;
                    Files.write(object, content);
                    damaged++;
                }
            }
        }
        return damaged;
    }

    @Test
    void aWorkerWhoseDiskIsFullTakesNoWorkAndTheJobEndsElsewhere() throws Exception {
        Path disk = Files.createDirectories(folder.resolve("small-disk"));
        try (SmallDisk mounted = new SmallDisk(disk, "-l");
                S3Server s3 = new S3Server(folder.resolve("s3"));
                Cluster cluster = new Cluster(server, folder)) {
            onS3(cluster, s3.endpoint());
            cluster.with("FLOWCUT_STORAGE_SCRATCH", disk.toString());
            ProgramProcess full = cluster.worker();
            cluster.with("FLOWCUT_STORAGE_SCRATCH", folder.resolve("cache").toString());
            String job = cluster.submit(videos);
            full.awaitError("not ready, so no work is accepted");
            cluster.workerInThisProcess();
            assertUndisturbed(cluster, job);
        }
    }

    @Test
    void workersOfANewVersionGoOnWithRunningJobs() throws Exception {
        // A server of its own: once a version is current, its task queues give workers without versions nothing.
        try (RealTemporal versioned = RealTemporal.start(
                        folder,
                        "matching.PollerHistoryTTL=\"1s\"",
                        "matching.wv.VersionDrainageStatusVisibilityGracePeriod=\"1s\"",
                        "matching.wv.VersionDrainageStatusRefreshInterval=\"1s\"");
                Cluster cluster = new Cluster(versioned, folder)) {
            cluster.with("FLOWCUT_WORKER_DEPLOYMENT", "faults");
            ProgramProcess old = cluster.worker("--set", "worker.buildId=one", "--make-current");
            cluster.worker("--set", "worker.buildId=two", "--queues", "cpu");
            String job = cluster.submit(videos);
            cluster.await(job, status -> status.done() > 0);
            assertThat(promote(cluster)).contains("two is the current version");
            assertThat(old.terminate(30)).isZero();
            // As KEDA starts one for what waits.
            ProgramProcess fresh =
                    cluster.worker("--set", "worker.buildId=two", "--queues", "cpu", "--until-idle", "5");
            assertUndisturbed(cluster, job);
            assertLittleLost(cluster, 0);
            assertThat(fresh.waitFor(30)).isZero();
            while (!promote(cluster).contains("removed one")) {
                TimeUnit.SECONDS.sleep(1);
            }
        }
    }

    private static String promote(Cluster cluster) {
        Cluster.Run promoted = cluster.run("temporal", "set-current", "two");
        assertThat(promoted.exitCode()).as(promoted.err()).isZero();
        return promoted.out();
    }
}
