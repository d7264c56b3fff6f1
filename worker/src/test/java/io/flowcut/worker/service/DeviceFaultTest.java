package io.flowcut.worker.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Timestamps;
import io.flowcut.activities.base.step.ActivityBoundary;
import io.flowcut.activities.testing.TinyModels;
import io.flowcut.worker.endtoend.Outputs;
import io.flowcut.worker.service.EngineFaults.Fault;
import io.flowcut.worker.service.EngineFaults.Site;
import io.flowcut.workflows.WorkflowIds;
import io.temporal.api.history.v1.HistoryEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Two workers on a real Temporal server label with tiny networks for flow, features and outlines, while their engines fail. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@Tag("slow")
class DeviceFaultTest {
    private static final List<String> VIDEOS = List.of("video-0", "video-1");

    private record Method(List<Site> sites, List<String> settings) {
        String[] options() {
            // Random weights give masks of any score. The timeout is longer than a test may take, so a step that is not
            // handed back never goes on.
            Stream<String> common = Stream.of(
                    "flow.maxSide=160",
                    "matching.minMaskScore=0",
                    "matching.minTrackScore=0",
                    "matching.minTrackFrames=1",
                    "chunk.heartbeatTimeout=600");
            return Stream.concat(common, settings.stream())
                    .map("--set="::concat)
                    .toArray(String[]::new);
        }
    }

    private static final Method CUTS = new Method(
            List.of(Site.FLOW, Site.FEATURES),
            List.of("flow.model=raft-onnx", "features.model=vit", "features.size=64x160", "crf.minScore=-1"));
    private static final Method OUTLINES =
            new Method(List.of(Site.SAM), List.of("features.model=motion", "outline.model=sam"));
    private static final Map<Method, Map<String, String>> UNDISTURBED = new HashMap<>();

    @TempDir
    static Path shared;

    private static RealTemporal server;
    private static Path videos;

    @TempDir
    Path folder;

    private Cluster cluster;
    private EngineFaults faults;

    @BeforeAll
    static void labelUndisturbed() throws Exception {
        server = RealTemporal.start(shared);
        videos = Cluster.videos(shared, VIDEOS.size(), 6);
        TinyModels.create(shared.resolve("models"));
        TinyModels.addSam(shared.resolve("models"));
        for (Method method : List.of(CUTS, OUTLINES)) {
            Path out = Files.createTempDirectory(shared, "undisturbed");
            List<String> arguments = Cluster.quick("label", videos.toString(), "--out", out.toString(), "--name", "t");
            arguments.addAll(List.of(method.options()));
            Cluster.Run run = Cluster.run(
                    Map.of(
                            "FLOWCUT_MODELS_CACHE",
                            shared.resolve("models").toString(),
                            "FLOWCUT_STORAGE_SCRATCH",
                            shared.resolve("scratch").toString()),
                    arguments);
            assertThat(run.exitCode()).as(run.err()).isZero();
            assertThat(out.resolve("annotations.json")).content().contains("\"counts\"");
            UNDISTURBED.put(method, Outputs.labelDigests(out));
        }
    }

    @AfterAll
    static void stopServer() {
        if (server != null) {
            server.close();
        }
    }

    @BeforeEach
    void openCluster() throws IOException {
        cluster = new Cluster(server, folder)
                .with("FLOWCUT_MODELS_CACHE", shared.resolve("models").toString());
        faults = new EngineFaults(cluster, folder);
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    private String submit(Method method, Fault... atEachSite) throws IOException {
        for (Site site : method.sites()) {
            faults.order(site, atEachSite);
        }
        return cluster.submit(videos, method.options());
    }

    private void assertUndisturbed(Method method, String job) throws Exception {
        Cluster.Run result = cluster.result(job);
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(faults.waiting()).isEmpty();
        assertThat(Outputs.labelDigests(cluster.out())).isEqualTo(UNDISTURBED.get(method));
        Files.move(cluster.out(), folder.resolve(job));
    }

    private Stream<HistoryEvent> events(String job) {
        return VIDEOS.stream().flatMap(video -> cluster.history(WorkflowIds.video(job, video)).stream());
    }

    private List<String> failureTypes(String job) {
        return events(job)
                .flatMap(event -> Stream.of(
                        event.getActivityTaskFailedEventAttributes().getFailure(),
                        event.getActivityTaskStartedEventAttributes().getLastFailure()))
                .map(failure -> failure.getApplicationFailureInfo().getType())
                .filter(type -> !type.isEmpty())
                .toList();
    }

    @Test
    @Tag("extended")
    void errorsThatPassAndALackOfMemoryCostNoWorker() throws Exception {
        for (Method method : List.of(CUTS, OUTLINES)) {
            String job = submit(method, Fault.PASSING, Fault.OUT_OF_MEMORY);
            cluster.keepTwoWorkers(job, () -> false);
            assertUndisturbed(method, job);
        }
        assertThat(cluster.workers()).hasSize(2).allMatch(ProgramProcess::alive);
    }

    @Test
    void afterAStickyErrorOrAHangTheWorkerHandsItsStepsBackAndExits() throws Exception {
        for (Method method : List.of(CUTS, OUTLINES)) {
            String job = submit(method, Fault.STICKY, Fault.HANG);
            if (cluster.workers().isEmpty()) {
                assertThatAFirstWorkerShowsItsFailure();
            }
            cluster.keepTwoWorkers(job, () -> false);
            assertUndisturbed(method, job);
            assertThat(failureTypes(job))
                    .containsOnly(ActivityBoundary.workerStopping().getType());
        }
        assertThat(cluster.workersSaying("has not returned")).hasSize(3);
        assertThat(cluster.workersSaying("injected")).hasSize(6);
        for (ProgramProcess broken : cluster.workersSaying("injected")) {
            assertThat(broken.waitFor(60)).as(broken::err).isEqualTo(4);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"STICKY", "HANG"})
    @Tag("extended")
    void aStepThatBreaksThreeDevicesFailsItsVideoAndSparesTheNextWorker(Fault fault) throws Exception {
        String job = cluster.submit(Cluster.videos(folder, 1, 6), CUTS.options());
        for (int broken = 0; broken < 3; broken++) {
            faults.order(Site.FLOW, fault);
            assertThat(cluster.beginWorker().waitFor(120)).isEqualTo(4);
        }
        faults.order(Site.FLOW, fault);
        ProgramProcess spared = cluster.worker();

        assertThat(cluster.result(job).err()).contains("EstimateFlow has broken the devices of 3 workers");
        assertThat(faults.waiting()).hasSize(1);
        assertThat(spared.alive()).isTrue();
    }

    private void assertThatAFirstWorkerShowsItsFailure() throws Exception {
        int port = RealTemporal.freePort();
        cluster.worker("--set", "metrics.port=" + port).awaitError("injected");
        assertThat(WorkerLifeTest.await(port, "/healthz", 503)).contains("the device has failed");
        assertThat(WorkerLifeTest.await(port, "/metrics", 200)).contains("flowcut_device_failed 1");
    }

    @Test
    @Tag("extended")
    void aNoticeOfFifteenSecondsIsEnoughToHandBackAStepThatCannotEnd() throws Exception {

        // As in the chart's example for GKE.
        cluster.with("FLOWCUT_WORKER_GRACE_PERIOD", "13");
        for (ProgramProcess worker : List.of(cluster.beginWorker(), cluster.beginWorker())) {
            worker.await("worker ready");
        }
        String job = submit(OUTLINES, Fault.SLOW);
        cluster.keepTwoWorkers(job, () -> !cluster.workersSaying("injected").isEmpty());

        ProgramProcess leaving = cluster.workersSaying("injected").get(0);
        assertThat(leaving.terminate(15)).as(leaving::err).isZero();
        long exit = System.currentTimeMillis();

        assertUndisturbed(OUTLINES, job);
        assertThat(leaving.err()).contains("handed back");
        assertThat(cluster.flowSteps(job, VIDEOS.size()))
                .as("finished steps are not repeated")
                .hasSize(VIDEOS.size());
        long resumed = VIDEOS.stream()
                .flatMap(video -> startAfterFailure(cluster.history(WorkflowIds.video(job, video))).stream())
                .min(Long::compare)
                .orElseThrow();
        System.out.printf("another worker went on %d ms after the exit%n", resumed - exit);
        assertThat(resumed - exit).isLessThan(5000);
    }

    private static Optional<Long> startAfterFailure(List<HistoryEvent> history) {
        return history.stream()
                .dropWhile(event -> !event.hasActivityTaskFailedEventAttributes()
                        && !event.getActivityTaskStartedEventAttributes().hasLastFailure())
                .filter(HistoryEvent::hasActivityTaskStartedEventAttributes)
                .map(event -> Timestamps.toMillis(event.getEventTime()))
                .findFirst();
    }

    @Test
    void aWorkerThatIsToldToUseAGpuAndFindsNoneDoesNotStart() throws Exception {
        ProgramProcess worker = cluster.beginWorker("--set", "models.device=gpu:99");

        assertThat(worker.waitFor(60)).isEqualTo(2);
        assertThat(worker.err()).contains("models.device: gpu:99 is not available");
        assertThat(worker.ready()).isFalse();
    }

    @Test
    void weightsThatTheTrainingWorkerLacksFailASelfTrainingBeforeItLabels() throws Exception {
        cluster.worker();
        String job = cluster.run(
                        "self-train",
                        videos.toString(),
                        "--out",
                        cluster.out().toString(),
                        "--detach",
                        "--set=network.published=true",
                        "--set=network.weights=absent")
                .lastLine();

        assertThat(cluster.result(job).err()).contains("network.weights: absent");
        assertThat(cluster.history(job))
                .noneMatch(HistoryEvent::hasStartChildWorkflowExecutionInitiatedEventAttributes);
    }
}
