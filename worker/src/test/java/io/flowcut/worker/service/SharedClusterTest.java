package io.flowcut.worker.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.mlflow.RealMlflow;
import io.flowcut.mlflow.Tracking;
import io.flowcut.worker.jobs.status.JobStatus;
import io.flowcut.worker.jobs.status.StatusPoller;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.api.LabelRequest;
import io.flowcut.workflows.api.LabelResult;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.temporal.api.history.v1.HistoryEvent;
import io.temporal.api.workflow.v1.PendingActivityInfo;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowOptions;
import io.temporal.client.WorkflowStub;
import io.temporal.serviceclient.WorkflowServiceStubs;
import io.temporal.serviceclient.WorkflowServiceStubsOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Users and workers with different settings on one real Temporal server. */
@Tag("slow")
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class SharedClusterTest {
    @TempDir
    Path folder;

    private RealTemporal temporal;
    private WorkflowClient client;
    private Cluster first;
    private Cluster second;

    @BeforeEach
    void start() throws Exception {
        temporal = RealTemporal.start(folder);
        client = temporal.client();
        first = new Cluster(temporal, Files.createDirectory(folder.resolve("first")));
        second = new Cluster(temporal, Files.createDirectory(folder.resolve("second")));
    }

    @AfterEach
    void stop() {
        if (temporal != null) {
            first.close();
            second.close();
            client.getWorkflowServiceStubs().shutdownNow();
            temporal.close();
        }
    }

    private Path videos(String name, int count) throws Exception {
        return Cluster.videos(folder.resolve(name), count, 4);
    }

    private static Cluster.Run label(Cluster user, Path videos) {
        Cluster.Run run = user.run("label", videos.toString(), "--out=" + user.out());
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run;
    }

    private WorkflowStub request(String id, Object request) {
        WorkflowOptions options = WorkflowOptions.newBuilder()
                .setTaskQueue(TaskQueues.CPU)
                .setWorkflowId(id)
                .build();
        WorkflowStub workflow = client.newUntypedWorkflowStub("LabelVideos", options);
        workflow.start(request);
        return workflow;
    }

    private long count(String job, Predicate<HistoryEvent> wanted) {
        return client.streamHistory(job).filter(wanted).count();
    }

    private void assertNoAttemptWasLost(String job) {
        assertThat(first.history(job))
                .map(HistoryEvent::getActivityTaskStartedEventAttributes)
                .filteredOn(start -> start.getAttempt() > 1)
                .allMatch(start -> start.getLastFailure()
                        .getApplicationFailureInfo()
                        .getType()
                        .equals("WrongWorker"));
        assertThat(first.history(job)
                        .get(0)
                        .getWorkflowExecutionStartedEventAttributes()
                        .getContinuedExecutionRunId())
                .as("the job has not begun again")
                .isEmpty();
    }

    @Test
    void aCommandFinishesItsOwnJobWithoutAWorkerAndLeavesAnotherAlone() throws Exception {
        // With one store, nothing but the rule keeps the command from the other job.
        second.with("FLOWCUT_STORAGE_URI", first.store().toString());
        String waiting = first.submit(videos("a", 1));

        label(second, videos("b", 2));

        assertThat(client.newUntypedWorkflowStub(waiting)
                        .describe()
                        .getRawDescription()
                        .getPendingActivitiesList())
                .anyMatch(PendingActivityInfo::hasLastFailure);
        assertThat(count(waiting, HistoryEvent::hasActivityTaskCompletedEventAttributes))
                .isZero();
        first.workerInThisProcess();
        assertThat(first.result(waiting).exitCode()).isZero();
        assertNoAttemptWasLost(waiting);
    }

    @Test
    void twoCommandsWithTwoStoresFinishSideBySideAndLeaveNoWorkflowOpen() throws Exception {
        Path one = videos("a", 2);
        Path other = videos("b", 3);
        CompletableFuture<Cluster.Run> beside =
                CompletableFuture.supplyAsync(() -> label(second, other), Thread.ofPlatform()::start);
        label(first, one);
        beside.join();

        assertThat(first.out().resolve("masks").toFile().list()).hasSize(2);
        assertThat(second.out().resolve("masks").toFile().list()).hasSize(3);
        Cluster.eventually(() ->
                assertThat(client.listExecutions("ExecutionStatus = 'Running'")).isEmpty());
    }

    @Test
    void aWorkerWithAnotherStoreNamesBothAndCostsTheJobNoAttempt() throws Exception {
        String job = first.submit(videos("a", 2));
        ProgramProcess wrong = second.worker("--queues", "cpu");

        JobStatus waiting = first.await(job, status -> status.stage().equals("waiting"));

        assertThat(waiting.message())
                .contains(first.store().toString(), second.store().toString());
        assertThat(wrong.err())
                .contains("has the store " + first.store() + ", and this process has the store " + second.store());
        // The same store by another path is no other store.
        Path link = Files.createSymbolicLink(folder.resolve("link"), first.store());
        first.workerInThisProcess("--set", "storage.uri=" + link);
        assertThat(first.result(job).exitCode()).isZero();
        assertNoAttemptWasLost(job);
        assertThat(second.store().resolve("objects")).doesNotExist();
    }

    @Test
    void aCommandWithTheInputsOfAScheduleIsTheSameLabelling() throws Exception {
        Path videos = videos("a", 1);
        LabelRequest nightly =
                new LabelRequest(List.of(videos + "/"), first.out().toString());
        first.workerInThisProcess();
        request("monday", nightly).getResult(LabelResult.class);

        assertThat(first.result(first.run("submit", videos.toString(), "--out=" + first.out())
                                .lastLine())
                        .exitCode())
                .isZero();
        label(first, Path.of("").toAbsolutePath().relativize(videos));
        Files.move(videos("b", 2).resolve("video-1"), videos.resolve("video-1"));

        Cluster.Run grown = first.run("submit", videos.toString(), "--out=" + first.out());
        assertThat(grown.exitCode()).as(grown.err()).isZero();
        assertThat(first.result(grown.lastLine()).exitCode()).isZero();
        assertThat(request("tuesday", nightly)
                        .getResult(LabelResult.class)
                        .counts()
                        .videos())
                .isEqualTo(2);
        assertThatThrownBy(() ->
                        request("other", nightly.with(Map.of("ncut.tau", 0.3))).getResult(LabelResult.class))
                .hasStackTraceContaining("holds the labels of another run");
    }

    @Test
    @Tag("extended")
    void followingAJobWithManyVideosInProgressTakesOneQuery() throws Exception {
        Path videos = videos("a", 1);
        for (int copy = 1; copy < 60; copy++) {
            Files.createSymbolicLink(videos.resolve("video-" + copy), videos.resolve("video-0"));
        }
        String job = first.submit(videos, "--set=dataset.parallelism=60");
        first.workerInThisProcess("--queues", "cpu");
        Cluster.eventually(() -> assertThat(count(job, HistoryEvent::hasChildWorkflowExecutionStartedEventAttributes))
                .isEqualTo(60));
        first.jobs().pause(job);
        AtomicInteger queries = new AtomicInteger();
        ClientInterceptor counter = new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                queries.addAndGet("QueryWorkflow".equals(method.getBareMethodName()) ? 1 : 0);
                return next.newCall(method, options);
            }
        };
        WorkflowServiceStubs counted = WorkflowServiceStubs.newServiceStubs(WorkflowServiceStubsOptions.newBuilder()
                .setTarget(temporal.address())
                .addGrpcClientInterceptor(counter)
                .build());
        try {
            StatusPoller follower = new StatusPoller(WorkflowClient.newInstance(counted), job, 0, /* billed= */ true);
            assertThat(follower.poll().orElseThrow().videos().total()).isEqualTo(60);
            Thread.sleep(1500);
            assertThat(follower.poll()).isEmpty();
            assertThat(queries).hasValue(1);
        } finally {
            counted.shutdownNow();
        }
    }

    @Test
    void aServiceAtTheSameAddressDoesNotTakeTheClaimOfAnotherForDead() throws Exception {
        String job = first.submit(videos("a", 1));
        temporal.kill();
        try (Stream<Path> files = Files.list(folder)) {
            files.filter(file -> file.getFileName().toString().startsWith("temporal.db"))
                    .forEach(WorkFolder::remove);
        }
        temporal.start();

        Cluster.Run other = first.run("submit", videos("b", 1).toString(), "--out=" + first.out(), "--replace");

        assertThat(other.err())
                .contains("belongs to the job " + job + ", whose Temporal service this command does not use");
    }

    @Test
    @Tag("extended")
    void aRunGoesToTheExperimentOfItsJobWhicheverWorkerKnowsMlflow() throws Exception {
        RealMlflow mlflow = RealMlflow.shared();
        String experiment = folder.getFileName().toString();
        second.with("FLOWCUT_STORAGE_URI", first.store().toString());
        first.with(Tracking.URI_VARIABLE, mlflow.uri()).with(Tracking.EXPERIMENT_VARIABLE, experiment);
        String job = first.submit(videos("a", 1));
        ProgramProcess untracked = second.worker("--queues", "cpu");
        Cluster.eventually(() -> assertThat(first.run("status", job).out())
                .contains("state    done", "MLflow lacks", "has no MLFLOW_TRACKING_URI"));
        assertThat(untracked.terminate(60)).isZero();

        second.with(Tracking.URI_VARIABLE, mlflow.uri()).with(Tracking.EXPERIMENT_VARIABLE, experiment + "-of-workers");
        second.worker();
        Path data = folder.resolve("data");
        first.run("generate", "--clips=1", "--frames=4", "--size=96x64", "--out=" + folder.resolve("truth"));
        first.run(
                "dataset",
                "assemble",
                folder.resolve("truth").toString(),
                "--out=" + data,
                "--set=assembly.valShare=0");
        first.run(
                "train",
                "--data=" + data,
                "--out=" + folder.resolve("model"),
                "--preset=scene",
                "--register=",
                "--detach",
                "--set=training.steps=2",
                "--set=training.batch=1");

        Cluster.eventually(() -> assertThat(states(mlflow, experiment))
                .containsExactly("label FINISHED", "assemble FINISHED", "train FINISHED", "train FINISHED"));
        assertThat(mlflow.runs(experiment + "-of-workers")).isEmpty();
    }

    @Test
    @Tag("extended")
    void aRequestThatCannotBeOpenedHasAFailedRun() throws Exception {
        RealMlflow mlflow = RealMlflow.shared();
        String experiment = folder.getFileName().toString();
        first.with(Tracking.URI_VARIABLE, mlflow.uri()).with(Tracking.EXPERIMENT_VARIABLE, experiment);
        first.workerInThisProcess();
        Path empty = Files.createDirectory(folder.resolve("empty"));

        request("empty", new LabelRequest(List.of(empty.toString()), first.out().toString()));
        request("misspelled", Map.of("imputs", List.of("/videos")));

        Cluster.eventually(
                () -> assertThat(states(mlflow, experiment)).containsExactly("label FAILED", "label FAILED"));
        Cluster.eventually(() ->
                assertThat(client.listExecutions("ExecutionStatus = 'Running'")).isEmpty());
        assertThat(first.result("empty").exitCode()).isEqualTo(1);
        assertThat(mlflow.runs(experiment)).hasSize(2).asString().contains(empty + ": ", "is missing");
        assertThat(first.out().resolve(OutputNames.TRACKING)).doesNotExist();
    }

    @Test
    @Tag("extended")
    void aFailedJobThatIsResetOwnsItsOutputAgainAndEndsItsRun() throws Exception {
        RealMlflow mlflow = RealMlflow.shared();
        String experiment = folder.getFileName().toString();
        first.with(Tracking.URI_VARIABLE, mlflow.uri()).with(Tracking.EXPERIMENT_VARIABLE, experiment);
        Path videos = videos("a", 1);
        Path broken = Files.writeString(videos.resolve("video-1.mp4"), "no video");
        first.workerInThisProcess();
        String job = first.submit(videos, "--set=dataset.maxFailedVideos=0", "--set=dataset.parallelism=1");
        Cluster.eventually(() -> assertThat(states(mlflow, experiment)).containsExactly("label FAILED"));
        Files.delete(broken);

        // To a point after the first video's masks were staged, which the failure has removed since.
        first.reset(
                job,
                first.history(job).stream()
                        .filter(HistoryEvent::hasStartChildWorkflowExecutionInitiatedEventAttributes)
                        .map(event -> event.getStartChildWorkflowExecutionInitiatedEventAttributes()
                                .getWorkflowTaskCompletedEventId())
                        .reduce(0L, Math::max));

        Cluster.eventually(
                () -> assertThat(states(mlflow, experiment)).containsExactly("label FAILED", "label FINISHED"));
        assertThat(first.out().resolve("masks/video-0").toFile().list()).hasSize(4);
        assertThat(first.history(job))
                .anyMatch(event -> event.getActivityTaskScheduledEventAttributes()
                        .getActivityType()
                        .getName()
                        .equals("OpenLabels"));
    }

    /** The command and the state of each run, in the order of their starts. */
    private static List<String> states(RealMlflow mlflow, String experiment) throws Exception {
        return mlflow.runs(experiment)
                .valueStream()
                .map(run -> run.at("/info/run_name").asText().split(" ")[0] + " "
                        + run.at("/info/status").asText())
                .toList();
    }
}
