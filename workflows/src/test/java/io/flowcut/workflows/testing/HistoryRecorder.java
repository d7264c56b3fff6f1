package io.flowcut.workflows.testing;

import static io.flowcut.workflows.testing.LabellingWorkers.await;
import static io.flowcut.workflows.testing.LabellingWorkers.config;
import static io.flowcut.workflows.testing.LabellingWorkers.predicting;
import static io.flowcut.workflows.testing.LabellingWorkers.request;
import static io.flowcut.workflows.testing.LabellingWorkers.withNetwork;

import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.config.DatasetConfig;
import io.flowcut.workflows.config.DetectorConfig;
import io.flowcut.workflows.config.FixedConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.PromptsConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.error.RetryPolicy;
import io.flowcut.workflows.upgrade.WrongWorker;
import io.flowcut.workflows.video.Capacity;
import io.flowcut.workflows.video.DeclaredStage;
import io.flowcut.workflows.video.VideoRequest;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoSource;
import io.flowcut.workflows.video.VideoWorkflow;
import io.temporal.activity.Activity;
import io.temporal.api.common.v1.WorkflowExecution;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowFailedException;
import io.temporal.client.WorkflowStub;
import io.temporal.common.WorkflowExecutionHistory;
import io.temporal.failure.ApplicationFailure;
import io.temporal.testing.TestWorkflowEnvironment;
import io.temporal.testing.TestWorkflowExtension;
import io.temporal.worker.Worker;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Writes the {@link Histories} of a release, together with the methods {@code record*} of the other tests. CONTRIBUTING.md has the command.
 */
@EnabledIfSystemProperty(named = "flowcut.record", matches = "true")
class HistoryRecorder {
    private static final PipelineConfig CONFIG = config(16, 2, DatasetConfig.DEFAULT);

    @RegisterExtension
    static final TestWorkflowExtension TEMPORAL =
            TestWorkflowExtension.newBuilder().setDoNotStart(true).build();

    private final FakeSteps steps = new FakeSteps();

    private static VideoRequest videoRequest(PipelineConfig config) {
        return videoRequest(FakeSteps.video("v"), config);
    }

    private static VideoRequest videoRequest(VideoSource video, PipelineConfig config) {
        return new VideoRequest(
                video, config, Optional.empty(), false, Optional.empty(), 0, Optional.empty(), Optional.empty(), 0);
    }

    private void videoOfThreeChunks(String name, PipelineConfig config, TestWorkflowEnvironment environment)
            throws IOException {
        steps.frames("v", 40);
        LabellingWorkers workers = LabellingWorkers.start(environment, steps);
        workers.video(name).labelVideo(videoRequest(config));
        Histories.write(name, workers.client().fetchHistory(name));
    }

    @Test
    void videoWithoutANetwork(TestWorkflowEnvironment environment) throws IOException {
        videoOfThreeChunks("video-motion", CONFIG, environment);
    }

    @Test
    void videoWithANetwork(TestWorkflowEnvironment environment) throws IOException {
        videoOfThreeChunks("video-network", withNetwork(CONFIG), environment);
    }

    @Test
    void videoOfAFixedCameraInThreeParts(TestWorkflowEnvironment environment) throws IOException {
        steps.frames("v", 600).preferring(CONFIG.with(FixedConfig.WHOLE_VIDEO)).inParts("background");
        LabellingWorkers workers = LabellingWorkers.start(environment, steps);
        workers.video("video-parts").labelVideo(videoRequest(CONFIG));
        Histories.write("video-parts", workers.client().fetchHistory("video-parts"));
    }

    @Test
    void videoThatAModelPredicts(TestWorkflowEnvironment environment) throws IOException {
        videoOfThreeChunks("video-predicted", predicting(CONFIG), environment);
    }

    @Test
    void videoWithPromptsAndADetector(TestWorkflowEnvironment environment) throws IOException {
        PipelineConfig detecting = new PipelineConfig(
                CONFIG.chunk(),
                CONFIG.flow(),
                CONFIG.features(),
                CONFIG.ncut(),
                CONFIG.crf(),
                CONFIG.matching(),
                CONFIG.prediction(),
                CONFIG.dataset(),
                CONFIG.outline(),
                CONFIG.footage(),
                CONFIG.classes(),
                CONFIG.instances(),
                new DetectorConfig("detector", 0, 5, 1, false),
                CONFIG.prompts(),
                FixedConfig.DEFAULT);
        VideoSource prompted =
                FakeSteps.video("v").with(new PromptsConfig.Labels("v.txt", FakeSteps.ref("v"), true, false, false));
        steps.frames("v", 40);
        LabellingWorkers workers = LabellingWorkers.start(environment, steps);
        workers.video("video-prompted").labelVideo(videoRequest(prompted, detecting));
        Histories.write("video-prompted", workers.client().fetchHistory("video-prompted"));
    }

    @Test
    void videoWhoseHostIsGoneAfterTheFirstChunk(TestWorkflowEnvironment environment) throws IOException {
        steps.frames("v", 32).flowOn("flowcut-scratch-a");
        Worker host = environment.newWorker("flowcut-scratch-a");
        host.registerActivitiesImplementations(steps);
        steps.behave(call -> {
            if (call.toString().equals("ncut v 0")) {
                host.suspendPolling();
                steps.flowOn(FakeSteps.HOST);
            }
        });
        LabellingWorkers workers = LabellingWorkers.start(environment, steps);
        workers.video("video-hosts").labelVideo(videoRequest(withNetwork(config(16, 1, DatasetConfig.DEFAULT))));
        Histories.write("video-hosts", workers.client().fetchHistory("video-hosts"));
    }

    @Test
    void videoThatBeginsAgainForALostArtifact(TestWorkflowEnvironment environment) throws IOException {
        LabellingWorkers workers = LabellingWorkers.start(environment, steps);
        steps.behave(call -> {
            if (call.step().equals("matching") && steps.calls("matching").size() == 1) {
                throw ErrorType.toFailure(FlowCutException.lost("objects/ab", "missing", null));
            }
        });
        VideoWorkflow workflow = workers.video("video-lost-artifact");
        WorkflowExecution first = WorkflowClient.start(workflow::labelVideo, videoRequest(CONFIG));
        WorkflowStub.fromTyped(workflow).getResult(VideoResult.class);
        Histories.write(
                "video-lost-artifact",
                workers.runs("video-lost-artifact", first.getRunId()).get(0));
    }

    @Test
    void videoPausedAndThenCancelled(TestWorkflowEnvironment environment) throws IOException {
        CountDownLatch resumed = new CountDownLatch(1);
        steps.frames("v", 40).behave(call -> {
            if (call.step().equals("flow")) {
                await(() -> resumed.getCount() == 0);
            } else if (call.step().equals("ncut")) {
                while (true) {
                    Activity.getExecutionContext().heartbeat(0);
                    LabellingWorkers.pause();
                }
            }
        });
        LabellingWorkers workers = LabellingWorkers.start(environment, steps);
        VideoWorkflow workflow = workers.video("video-cancelled");
        WorkflowClient.start(workflow::labelVideo, videoRequest(withNetwork(CONFIG)));
        await(() -> steps.calls("flow").size() == 2);
        workflow.pause();
        resumed.countDown();
        await(() -> steps.calls("ncut").size() == 2);
        workflow.resume();
        await(() -> !steps.calls("ncut").isEmpty());
        WorkflowStub.fromTyped(workflow).cancel();
        try {
            WorkflowStub.fromTyped(workflow).getResult(VideoResult.class);
            throw new AssertionError("was not cancelled");
        } catch (WorkflowFailedException expected) {
            Histories.write("video-cancelled", workers.client().fetchHistory("video-cancelled"));
        }
    }

    @Test
    void datasetOfTwoPagesWithAFailedVideoThatIsRetried(TestWorkflowEnvironment environment) throws IOException {
        LabellingWorkers workers = LabellingWorkers.start(environment, steps);
        LabellingJob workflow = workers.job("dataset");
        steps.behave(call -> {
            if (call.toString().equals("probe v1 0")) {
                throw ErrorType.toFailure(FlowCutException.badInput("v1.mp4", "has no frames"));
            }
            if (call.toString().equals("probe v4 0")) {
                workflow.retryFailed();
            }
        });
        WorkflowExecution first =
                WorkflowClient.start(workflow::label, request(5, new DatasetConfig(2, 3, 10, "", /* append= */ false)));
        workers.result(workflow);
        List<WorkflowExecutionHistory> runs = workers.runs("dataset", first.getRunId());
        Histories.write("dataset-failed-video", runs.get(0));
        Histories.write("dataset-retry", runs.get(1));
    }

    @Test
    void datasetThatHandsAVideoOver(TestWorkflowEnvironment environment) throws IOException {
        LabellingWorkers workers = LabellingWorkers.start(environment, steps);
        LabellingJob workflow = workers.job("dataset");
        steps.behave(call -> {
            if (call.toString().equals("flow v3 0")) {
                while (steps.calls("recordOutcomes").isEmpty()) {
                    Activity.getExecutionContext().heartbeat(0);
                    LabellingWorkers.pause();
                }
            }
        });
        WorkflowExecution first = WorkflowClient.start(
                workflow::label, request(180, new DatasetConfig(4, 50, 10, "", /* append= */ false)));
        workers.result(workflow);
        List<WorkflowExecutionHistory> runs = workers.runs("dataset", first.getRunId());
        Histories.write("dataset-hands-over", runs.get(0));
        Histories.write("dataset-carried-video", runs.get(1));
    }

    @Test
    void datasetThatFollowsTheWorkers() throws IOException {
        try (TestWorkflowEnvironment environment = LabellingWorkers.environment(Capacity.countedBy(() -> 6))) {
            LabellingWorkers workers = LabellingWorkers.start(environment, steps.frames("v0", 80));
            workers.label("dataset", request(3, 3, DatasetConfig.DEFAULT));
            Histories.write("dataset-follows-workers", workers.client().fetchHistory("dataset"));
            Histories.write("video-follows-workers", workers.client().fetchHistory("dataset/v0"));
        }
    }

    @Test
    void videoWhoseProbeIsDivided() throws IOException {
        try (TestWorkflowEnvironment environment = LabellingWorkers.environment(Capacity.countedBy(() -> 2))) {
            LabellingWorkers workers = LabellingWorkers.start(environment, steps.probedInParts(6));
            workers.label("dataset", request(1, 3, DatasetConfig.DEFAULT));
            Histories.write("video-divided-probe", workers.client().fetchHistory("dataset/v0"));
        }
    }

    @Test
    void datasetPausedAndResumed(TestWorkflowEnvironment environment) throws IOException {
        CountDownLatch resumed = new CountDownLatch(1);
        steps.behave(call -> {
            if (call.step().equals("flow")) {
                await(() -> resumed.getCount() == 0);
            }
        });
        LabellingWorkers workers = LabellingWorkers.start(environment, steps);
        LabellingJob workflow = workers.job("dataset");
        WorkflowClient.start(workflow::label, request(3, new DatasetConfig(2, 50, 10, "", /* append= */ false)));
        await(() -> steps.calls("flow").size() == 2);
        workflow.pause();
        for (String child : List.of("dataset/v0", "dataset/v1")) {
            VideoWorkflow video = workers.client().newWorkflowStub(VideoWorkflow.class, child);
            await(() -> video.progress().state().equals("paused"));
        }
        resumed.countDown();
        workflow.resume();
        workers.result(workflow);
        Histories.write("dataset-paused", workers.client().fetchHistory("dataset"));
    }

    @Test
    void datasetThatBeginsAgainForALostArtifact(TestWorkflowEnvironment environment) throws IOException {
        steps.behave(call -> {
            if (call.step().equals("assemble") && steps.calls("assemble").size() == 1) {
                throw ErrorType.toFailure(FlowCutException.lost("objects/ab", "missing", null));
            }
        });
        LabellingWorkers workers = LabellingWorkers.start(environment, steps);
        LabellingJob job = workers.job("dataset");
        WorkflowExecution first = WorkflowClient.start(job::label, request(2, DatasetConfig.DEFAULT));
        workers.result(job);
        Histories.write(
                "dataset-lost-artifact",
                workers.runs("dataset", first.getRunId()).get(0));
    }

    @Test
    void videoWhoseStepsAreRefusedWhileOthersFinish() throws IOException {
        steps.frames("v", 16 * 12).behave(call -> {
            if (call.step().equals("flow")
                    && call.first() % 32 == 0
                    && steps.calls("flow").size() < 30) {
                throw WrongWorker.failure("waits for a worker with the model");
            }
        });
        try (TestWorkflowEnvironment environment = LabellingWorkers.environment()) {
            LabellingWorkers workers = LabellingWorkers.start(environment, steps);
            workers.video("video").labelVideo(videoRequest(withNetwork(config(16, 8, DatasetConfig.DEFAULT))));
            Histories.write("video-refused", workers.client().fetchHistory("video"));
        }
    }

    @Test
    void videoWhoseLongStageOutlivesManyHosts(TestWorkflowEnvironment environment) throws IOException {
        steps.declaring(new DeclaredStage("spots", TaskQueues.CPU), new DeclaredStage("paths", TaskQueues.GPU));
        steps.behave(call -> {
            if (call.step().equals("paths") && steps.calls("paths").size() <= 12) {
                throw ApplicationFailure.newFailure("the worker stops", RetryPolicy.WORKER_STOPPING);
            }
        });
        videoOfThreeChunks("video-many-hosts", CONFIG, environment);
    }
}
