package io.flowcut.workflows.dataset;

import static io.flowcut.workflows.testing.LabellingWorkers.await;
import static io.flowcut.workflows.testing.LabellingWorkers.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.Memos;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.config.DatasetConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.testing.FakeSteps;
import io.flowcut.workflows.testing.LabellingJob;
import io.flowcut.workflows.testing.LabellingWorkers;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoEnd;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoWorkflow;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowOptions;
import io.temporal.client.WorkflowStub;
import io.temporal.testing.TestWorkflowEnvironment;
import io.temporal.testing.TestWorkflowExtension;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A job is terminated, which leaves its video running, and another job is started under the same id. */
@Timeout(60)
@Execution(ExecutionMode.CONCURRENT)
class RestartTest {
    @RegisterExtension
    static final TestWorkflowExtension TEMPORAL =
            TestWorkflowExtension.newBuilder().setDoNotStart(true).build();

    private static final DatasetRequest ONE_VIDEO = request(1, DatasetConfig.DEFAULT);

    private final FakeSteps steps = new FakeSteps().videosIn("file:/monday/", '1');

    /** Leaves the video of a terminated job behind; it is paused, so that it is still there for the next job. */
    private LabellingWorkers abandonVideo(TestWorkflowEnvironment environment) {
        AtomicBoolean terminated = new AtomicBoolean();
        steps.behave(call -> await(() -> terminated.get() || !call.step().equals("flow")));
        LabellingWorkers workers = LabellingWorkers.start(environment, steps);
        LabellingJob first = workers.job("labels");
        WorkflowClient.start(first::label, ONE_VIDEO);
        await(() -> steps.calls("flow").size() == 1);
        first.pause();
        VideoWorkflow video = workers.client().newWorkflowStub(VideoWorkflow.class, "labels/v0");
        await(() -> video.progress().state().equals("paused"));
        WorkflowStub.fromTyped(first).terminate("by the test");
        terminated.set(true);
        await(() -> video.progress().done() == 1);
        return workers;
    }

    private VideoResult label(LabellingWorkers workers, DatasetRequest request) {
        DatasetResult result = workers.label("labels", request);
        return steps.outcomes(result.outcomes()).get(0).result().orElseThrow();
    }

    @Test
    void anotherVideoOfTheSameNameGetsItsOwnLabels(TestWorkflowEnvironment environment) throws Exception {
        LabellingWorkers workers = abandonVideo(environment);
        steps.videosIn("file:/tuesday/", '2');

        assertThat(label(workers, ONE_VIDEO).info().source().uri()).isEqualTo("file:/tuesday/v0");
        assertThat(steps.calls("matching")).as("the abandoned video is stopped").hasSize(1);
        LabellingWorkers.replay(workers.client().fetchHistory("labels"));
    }

    @Test
    void otherContentAtTheSamePlaceIsReadAgain(TestWorkflowEnvironment environment) {
        LabellingWorkers workers = abandonVideo(environment);
        steps.videosIn("file:/monday/", '2');

        assertThat(label(workers, ONE_VIDEO).info().digest()).isEqualTo("2".repeat(64));
    }

    @Test
    void otherSettingsAreObeyed(TestWorkflowEnvironment environment) {
        LabellingWorkers workers = abandonVideo(environment);
        DatasetRequest cuts = new DatasetRequest(
                "set",
                ONE_VIDEO.manifest(),
                1,
                LabellingWorkers.withNetwork(ONE_VIDEO.config()),
                "file:/out",
                false,
                Optional.empty(),
                "",
                0,
                Optional.empty());

        assertThat(label(workers, cuts).stats()).map(StepStats::step).contains("features", "ncut");
    }

    @Test
    void theSameRequestReusesWhatTheAbandonedVideoFinished(TestWorkflowEnvironment environment) {
        LabellingWorkers workers = abandonVideo(environment);
        steps.moved(0);

        assertThat(label(workers, ONE_VIDEO).stats()).contains(new StepStats("flow", 0, 2, 0));
        assertThat(steps.calls("flow")).hasSize(1);
    }

    @Test
    void aLateReportOfAnAbandonedVideoIsNotTakenForTheNewOne(TestWorkflowEnvironment environment) {
        LabellingWorkers workers = LabellingWorkers.start(environment, steps);
        VideoEnd monday = VideoEnd.labelled(label(workers, ONE_VIDEO), GpuUse.NONE);
        steps.videosIn("file:/tuesday/", '2').behave(call -> {
            if (call.step().equals("flow")) {
                LabellingJob job = workers.client().newWorkflowStub(LabellingJob.class, "labels");
                job.videoEnded(monday.of(Optional.of("an earlier job")));
                // As a video reports that no job started.
                job.videoEnded(monday);
            }
        });

        assertThat(label(workers, ONE_VIDEO).info().source().uri()).isEqualTo("file:/tuesday/v0");
    }

    @Test
    void theStateOfItsInputsIsStillKnownWhenAJobHasContinuedAsNew(TestWorkflowEnvironment environment) {
        LabellingWorkers workers = LabellingWorkers.start(environment, steps);
        LabellingJob job = workers.client()
                .newWorkflowStub(
                        LabellingJob.class,
                        WorkflowOptions.newBuilder()
                                .setTaskQueue(TaskQueues.CPU)
                                .setWorkflowId("labels")
                                .setMemo(Map.of(Memos.INPUTS, "monday", Memos.MODELS, "first"))
                                .build());
        steps.behave(call -> {
            if (steps.calls("probe").size() == 1 && call.step().equals("probe")) {
                // The second pass is a new run.
                workers.client().newWorkflowStub(LabellingJob.class, "labels").retryFailed();
                throw ErrorType.toFailure(FlowCutException.badInput("v0", "not copied yet"));
            }
        });

        job.label(ONE_VIDEO);

        assertThat(steps.calls("probe")).hasSize(2);
        Object inputs =
                workers.client().newUntypedWorkflowStub("labels").describe().getMemo(Memos.INPUTS, String.class);
        assertThat(inputs).isEqualTo("monday");
        Object models =
                workers.client().newUntypedWorkflowStub("labels").describe().getMemo(Memos.MODELS, String.class);
        assertThat(models).isEqualTo("first");
    }
}
