package io.flowcut.workflows.dataset;

import static io.flowcut.workflows.testing.LabellingWorkers.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.workflows.config.DatasetConfig;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.testing.FakeSteps;
import io.flowcut.workflows.testing.LabellingJob;
import io.flowcut.workflows.testing.LabellingWorkers;
import io.flowcut.workflows.video.VideoWorkflow;
import io.temporal.activity.Activity;
import io.temporal.api.testservice.v1.UnlockTimeSkippingRequest;
import io.temporal.client.ActivityCompletionException;
import io.temporal.client.BatchRequest;
import io.temporal.client.WorkflowFailedException;
import io.temporal.client.WorkflowStub;
import io.temporal.common.WorkflowExecutionHistory;
import io.temporal.failure.CanceledFailure;
import io.temporal.serviceclient.TestServiceStubs;
import io.temporal.serviceclient.TestServiceStubsOptions;
import io.temporal.testing.TestWorkflowEnvironment;
import io.temporal.testing.TestWorkflowExtension;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Videos that are in work when a run of a labelling job continues as new. */
@Timeout(300)
@Tag("slow")
class HandOverTest {
    @RegisterExtension
    static final TestWorkflowExtension TEMPORAL =
            TestWorkflowExtension.newBuilder().setDoNotStart(true).build();

    private static final Logger LOG = LoggerFactory.getLogger(HandOverTest.class);

    private static final String ID = "dataset";

    /** More than a run has room for after {@link #start}. */
    private static final int VIDEOS = 60;

    /** Events that {@link #start} uses up of the 2,000 that a run may have. */
    private static final int EVENTS_BEFORE = 1300;

    private static final DatasetConfig CONFIG = new DatasetConfig(4, 50, 1_000_000_000, "", /* append= */ false);

    private final FakeSteps steps = new FakeSteps();
    private final List<String> cancelled = new CopyOnWriteArrayList<>();

    /** Works at a step until something has happened. */
    private void workUntil(FakeSteps.Call call, BooleanSupplier happened) {
        try {
            while (!happened.getAsBoolean()) {
                Activity.getExecutionContext().heartbeat(0);
                LabellingWorkers.pause();
            }
        } catch (ActivityCompletionException e) {
            cancelled.add(call.toString());
            throw e;
        }
    }

    private static void await(BooleanSupplier happened) {
        long end = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        while (!happened.getAsBoolean()) {
            assertThat(System.nanoTime()).as("time of waiting").isLessThan(end);
            LabellingWorkers.pause();
        }
    }

    /** A video of the second run was begun. */
    private boolean handedOver() {
        return steps.calls().stream().anyMatch(call -> call.video().equals("v45"));
    }

    /** Starts a dataset and fills its history with signals that change nothing, so that few videos are enough. */
    private static String start(LabellingWorkers workers, LabellingJob workflow) {
        BatchRequest paused = workers.client().newSignalWithStartRequest();
        paused.add(workflow::label, request(VIDEOS, CONFIG));
        paused.add(workflow::pause);
        String run = workers.client().signalWithStart(paused).getRunId();
        while (workers.client().fetchHistory(ID).getEvents().size() < EVENTS_BEFORE) {
            for (int i = 0; i < 50; i++) {
                workflow.pause();
            }
        }
        workflow.resume();
        return run;
    }

    private void checkAllAreThere(DatasetResult result) {
        assertThat(steps.outcomes(result.outcomes()))
                .map(VideoOutcome::position)
                .containsExactlyElementsOf(IntStream.range(0, VIDEOS).boxed().toList());
    }

    @Test
    void areNotWaitedFor(TestWorkflowEnvironment environment) throws Exception {
        steps.behave(call -> {
            if (call.toString().equals("flow v3 0") || call.toString().equals("flow v7 0")) {
                workUntil(call, this::handedOver);
            }
            if (call.toString().equals("matching v7 0")) {
                throw ErrorType.toFailure(FlowCutException.badInput("v7.mp4", "is of no use"));
            }
        });
        LabellingWorkers workers = LabellingWorkers.start(environment, steps);
        LabellingJob workflow = workers.job(ID);
        String first = start(workers, workflow);
        DatasetResult result = workers.result(workflow);

        checkAllAreThere(result);
        assertThat(result.failures()).containsExactly(new FailedVideo("v7", "BadInput", "v7.mp4: is of no use"));
        assertThat(steps.calls("flow")).hasSize(VIDEOS);
        assertThat(steps.calls("exportMasks")).hasSize(VIDEOS - 1).contains("exportMasks v3 0");
        assertThat(workflow.progress().done()).isEqualTo(VIDEOS);
        assertThat(workflow.progress().frames()).isEqualTo(2 * (VIDEOS - 1));
        List<WorkflowExecutionHistory> runs = workers.runs(ID, first);
        assertThat(runs).hasSizeGreaterThan(1);
        for (WorkflowExecutionHistory run : runs) {
            assertThat(run.getEvents()).hasSizeLessThan(2000);
            LabellingWorkers.replay(run);
        }
    }

    @Test
    void areCancelledWithTheirDataset(TestWorkflowEnvironment environment) {
        Set<String> stuck = Set.of("flow v3 0", "flow v45 0", "flow v46 0", "flow v47 0");
        steps.behave(call -> {
            if (stuck.contains(call.toString())) {
                workUntil(call, () -> false);
            }
        });
        LabellingWorkers workers = LabellingWorkers.start(environment, steps);
        LabellingJob workflow = workers.job(ID);
        start(workers, workflow);
        await(() -> steps.calls("flow").containsAll(stuck));
        WorkflowStub.fromTyped(workflow).cancel();

        assertThatThrownBy(() -> workers.result(workflow))
                .isInstanceOf(WorkflowFailedException.class)
                .hasCauseInstanceOf(CanceledFailure.class);
        assertThat(cancelled).containsExactlyInAnyOrderElementsOf(stuck);
        for (String child : List.of(ID + "/v3", ID + "/v45")) {
            assertThatThrownBy(
                            () -> workers.client().newUntypedWorkflowStub(child).getResult(Void.class))
                    .hasCauseInstanceOf(CanceledFailure.class);
        }
        assertThat(steps.calls("assemble")).isEmpty();
    }

    @Test
    void arePausedAndResumedWithTheirDataset(TestWorkflowEnvironment environment) {
        LabellingWorkers workers = LabellingWorkers.start(environment, steps);
        VideoWorkflow video = workers.client().newWorkflowStub(VideoWorkflow.class, ID + "/v3");
        LabellingJob[] workflow = new LabellingJob[1];
        steps.behave(call -> {
            if (call.toString().equals("flow v3 0")) {
                workUntil(call, this::handedOver);
                workflow[0].pause();
                await(() -> video.progress().state().equals("paused"));
            }
        });
        workflow[0] = workers.job(ID);
        start(workers, workflow[0]);
        await(() -> steps.calls("flow").contains("flow v3 0"));
        await(() -> video.progress().state().equals("paused"));
        assertThat(workflow[0].runningVideos()).contains(new RunningVideo("v3", ID + "/v3"));
        // What was begun is finished.
        await(() -> video.progress().done() == 1);
        assertThat(steps.calls("objects")).doesNotContain("objects v3 0");
        workflow[0].resume();

        checkAllAreThere(workers.result(workflow[0]));
        assertThat(steps.calls("flow")).hasSize(VIDEOS);
    }

    @Timeout(120)
    @Test
    void areStartedAgainWhenSomebodyTerminatedThem(TestWorkflowEnvironment environment) {
        LabellingWorkers workers = LabellingWorkers.start(environment, steps);
        VideoWorkflow video = workers.client().newWorkflowStub(VideoWorkflow.class, ID + "/v3");
        steps.behave(call -> {
            if (call.toString().equals("flow v3 0")
                    && steps.calls("flow").indexOf("flow v3 0")
                            == steps.calls("flow").lastIndexOf("flow v3 0")) {
                workUntil(call, this::handedOver);
                video.pause();
            }
        });
        LabellingJob workflow = workers.job(ID);
        start(workers, workflow);
        await(() -> steps.finished().stream().anyMatch(call -> call.toString().equals("flow v3 0"))
                && video.progress().done() == 1
                && video.progress().state().equals("paused"));
        WorkflowStub.fromTyped(video).terminate("by the test");

        await(() -> steps.calls("exportMasks").size() == VIDEOS - 1);
        DatasetResult result = resultAfterTermination(environment, workers, workflow);
        checkAllAreThere(result);
        assertThat(result.failures()).isEmpty();
        assertThat(steps.calls("flow")).hasSize(VIDEOS + 1);
        assertThat(steps.calls("crf")).hasSize(VIDEOS);
    }

    /**
     * The result of a dataset, one of whose videos was terminated; the next look for it is an hour of workflow time away.
     * Temporal's test server now and then keeps a lock on the skipping of time for what such a video was doing (sdk-java
     * issue 1138 is of that kind), and the hour would pass in real time. Then the lock is given back.
     */
    private static DatasetResult resultAfterTermination(
            TestWorkflowEnvironment environment, LabellingWorkers workers, LabellingJob workflow) {
        TestServiceStubs service = TestServiceStubs.newServiceStubs(TestServiceStubsOptions.newBuilder()
                .setChannel(environment.getWorkflowServiceStubs().getRawChannel())
                .validateAndBuildWithDefaults());
        long ahead = environment.currentTimeMillis() - System.currentTimeMillis();
        ScheduledExecutorService nudges = Executors.newSingleThreadScheduledExecutor();
        ScheduledFuture<?> nudge = nudges.scheduleWithFixedDelay(
                () -> {
                    // Once time has skipped, any lock is that of the video's new run, and to give it back would stop
                    // the server.
                    if (environment.currentTimeMillis() - System.currentTimeMillis() > ahead + 60_000) {
                        return;
                    }
                    LOG.warn("time stands still after a termination: a lock of the test server is given back");
                    service.blockingStub().unlockTimeSkipping(UnlockTimeSkippingRequest.getDefaultInstance());
                },
                1,
                1,
                TimeUnit.SECONDS);
        try {
            return workers.result(workflow);
        } finally {
            nudge.cancel(false);
            nudges.shutdownNow();
        }
    }
}
