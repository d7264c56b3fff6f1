package io.flowcut.workflows.video;

import static io.flowcut.workflows.testing.FakeSteps.video;
import static io.flowcut.workflows.testing.LabellingWorkers.MOST_PREEMPTIONS;
import static io.flowcut.workflows.testing.LabellingWorkers.await;
import static io.flowcut.workflows.testing.LabellingWorkers.config;
import static io.flowcut.workflows.testing.LabellingWorkers.predicting;
import static io.flowcut.workflows.testing.LabellingWorkers.withNetwork;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.Progress;
import io.flowcut.workflows.StagedWorkflow;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.config.DatasetConfig;
import io.flowcut.workflows.config.DetectorConfig;
import io.flowcut.workflows.config.FeaturesConfig;
import io.flowcut.workflows.config.FixedConfig;
import io.flowcut.workflows.config.FlowConfig;
import io.flowcut.workflows.config.OutlineConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.PredictionConfig;
import io.flowcut.workflows.config.PromptsConfig;
import io.flowcut.workflows.config.PythonModel;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FailureCause;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.error.RetryPolicy;
import io.flowcut.workflows.testing.FakeSteps;
import io.flowcut.workflows.testing.LabellingJob;
import io.flowcut.workflows.testing.LabellingWorkers;
import io.temporal.activity.Activity;
import io.temporal.api.enums.v1.EventType;
import io.temporal.api.enums.v1.IndexedValueType;
import io.temporal.api.history.v1.HistoryEvent;
import io.temporal.client.ActivityCompletionException;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowFailedException;
import io.temporal.client.WorkflowStub;
import io.temporal.common.WorkflowExecutionHistory;
import io.temporal.failure.ApplicationFailure;
import io.temporal.failure.CanceledFailure;
import io.temporal.testing.TestWorkflowEnvironment;
import io.temporal.testing.TestWorkflowExtension;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
@Execution(ExecutionMode.CONCURRENT)
class VideoWorkflowTest {
    @RegisterExtension
    static final TestWorkflowExtension TEMPORAL =
            TestWorkflowExtension.newBuilder().setDoNotStart(true).build();

    private static final String ID = "video-workflow";

    private final FakeSteps steps = new FakeSteps();

    /** With a network, which has the most steps. */
    private static VideoRequest request(int chunkFrames, int parallelism) {
        return new VideoRequest(
                video("v"),
                withNetwork(config(chunkFrames, parallelism, DatasetConfig.DEFAULT)),
                Optional.empty(),
                false,
                Optional.empty(),
                0,
                Optional.empty(),
                Optional.empty(),
                0);
    }

    private static VideoRequest withoutNetwork(int chunkFrames, int parallelism) {
        return new VideoRequest(
                video("v"),
                config(chunkFrames, parallelism, DatasetConfig.DEFAULT),
                Optional.empty(),
                false,
                Optional.empty(),
                0,
                Optional.empty(),
                Optional.empty(),
                0);
    }

    @Test
    void aTrainedModelTakesThePlaceOfFeaturesAndCuts(TestWorkflowEnvironment environment) {
        steps.frames("v", 32);
        VideoWorkflow workflow = LabellingWorkers.start(environment, steps).video(ID);
        VideoResult result = workflow.labelVideo(new VideoRequest(
                video("v"),
                predicting(config(16, 1, DatasetConfig.DEFAULT)),
                Optional.empty(),
                false,
                Optional.empty(),
                0,
                Optional.empty(),
                Optional.empty(),
                0));

        assertThat(steps.calls())
                .map(FakeSteps.Call::toString)
                .containsSubsequence("flow v 0", "predict v 0", "flow v 16", "predict v 16", "objects v 0", "crf v 0");
        assertThat(steps.calls())
                .filteredOn(call -> call.step().equals("predict"))
                .allSatisfy(call -> assertThat(call.taskQueue()).isEqualTo(TaskQueues.GPU));
        assertThat(result.stats())
                .map(StepStats::step)
                .containsExactly("flow", "predict", "objects", "crf", "matching");
        assertThat(workflow.progress().done()).isEqualTo(6);
        assertThat(workflow.progress().total()).isEqualTo(6);
    }

    @Test
    void theStagesOfANewProposerRunOnTheQueuesThatItDeclares(TestWorkflowEnvironment environment) {
        steps.frames("v", 32)
                .declaring(new DeclaredStage("look", TaskQueues.GPU), new DeclaredStage("join", TaskQueues.CPU));
        VideoResult result =
                LabellingWorkers.start(environment, steps).video(ID).labelVideo(withoutNetwork(16, 1));

        assertThat(steps.calls())
                .map(call -> call + " " + call.taskQueue())
                .containsSubsequence(
                        "flow v 0 flowcut-cpu",
                        "look v 0 flowcut-gpu",
                        "look v 16 flowcut-gpu",
                        "objects v 0 flowcut-cpu",
                        "join v 0 flowcut-cpu",
                        "crf v 0 flowcut-cpu");
        assertThat(result.stats())
                .map(StepStats::step)
                .containsExactly("flow", "look", "objects", "join", "crf", "matching");
    }

    @Test
    void aVideoThatBackgroundSubtractionSuitsTakesNoPassOverItsChunks(TestWorkflowEnvironment environment) {
        VideoRequest request = withoutNetwork(16, 1);
        steps.frames("v", 320)
                .preferring(request.config().with(FixedConfig.WHOLE_VIDEO))
                .declaring(new DeclaredStage("look", TaskQueues.CPU), new DeclaredStage("background", TaskQueues.CPU));
        LabellingWorkers.start(environment, steps).video(ID).labelVideo(request);

        assertThat(steps.calls())
                .map(FakeSteps.Call::step)
                .containsExactly("probe", "plan", "objects", "background", "matching");
    }

    @Test
    void eachPartOfALongRecordingIsAnActivityAndRunsOnceThoughTheWorkflowContinuesAsNew(
            TestWorkflowEnvironment environment) {
        VideoRequest request = withoutNetwork(16, 3);
        steps.frames("v", 400 * 240)
                .preferring(request.config().with(FixedConfig.WHOLE_VIDEO))
                .inParts("background");
        LabellingWorkers.start(environment, steps).video(ID).labelVideo(request);

        assertThat(steps.calls("background"))
                .hasSize(400)
                .doesNotHaveDuplicates()
                .contains("background v 240");
        assertThat(steps.calls("objects")).hasSize(1);
        assertThat(environment
                        .getWorkflowClient()
                        .fetchHistory(ID)
                        .getEvents()
                        .get(0)
                        .getWorkflowExecutionStartedEventAttributes()
                        .getContinuedExecutionRunId())
                .isNotEmpty();
    }

    @Test
    void theMasksOfAllChunksAreMadeAfterTheParts(TestWorkflowEnvironment environment) {
        steps.frames("v", 300).inParts("background");
        LabellingWorkers.start(environment, steps).video(ID).labelVideo(withoutNetwork(100, 1));

        assertThat(steps.calls())
                .map(FakeSteps.Call::toString)
                .containsSubsequence(
                        "objects v 0", "background v 0", "background v 150", "crf v 0", "crf v 100", "crf v 200");
    }

    @Test
    void framesThatRepeatTheOneBeforeAreNotWorkedOn(TestWorkflowEnvironment environment) {
        steps.frames("v", 40).distinct("v", 20);
        VideoWorkflow workflow = LabellingWorkers.start(environment, steps).video(ID);
        VideoResult result = workflow.labelVideo(withoutNetwork(16, 1));

        assertThat(steps.calls("flow")).containsExactly("flow v 0", "flow v 16");
        assertThat(steps.calls("crf")).containsExactly("crf v 0", "crf v 16");
        assertThat(result.stats())
                .filteredOn(step -> step.step().equals("flow"))
                .singleElement()
                .satisfies(flow -> assertThat(flow.computed()).isEqualTo(20));
        assertThat(workflow.progress().totalFrames()).isEqualTo(20);
        assertThat(result.info().frames()).isEqualTo(40);
        assertThat(result.maskCount()).isEqualTo(40);
    }

    @Test
    void withoutANetworkObjectsAreFoundInTheWholeVideoAtOnce(TestWorkflowEnvironment environment) {
        steps.frames("v", 40);
        VideoWorkflow workflow = LabellingWorkers.start(environment, steps).video(ID);
        VideoResult result = workflow.labelVideo(withoutNetwork(16, 1));

        assertThat(steps.calls())
                .map(FakeSteps.Call::toString)
                .containsExactly(
                        "probe v 0",
                        "plan v 0",
                        "look-up v 0",
                        "flow v 0",
                        "flow v 16",
                        "flow v 32",
                        "objects v 0",
                        "look-up v 0",
                        "crf v 0",
                        "crf v 16",
                        "crf v 32",
                        "matching v 0");
        assertThat(steps.calls())
                .allSatisfy(call -> assertThat(call.taskQueue()).isEqualTo(TaskQueues.CPU));
        assertThat(result.stats())
                .containsExactly(
                        new StepStats("flow", 40, 0, 1.5),
                        new StepStats("objects", 40, 0, 0.5),
                        new StepStats("crf", 40, 0, 1.5),
                        new StepStats("matching", 40, 0, 0.25));
        assertThat(workflow.progress().done()).isEqualTo(6);
        assertThat(workflow.progress().total()).isEqualTo(6);
        assertThat(workflow.progress().frames()).isEqualTo(40);
    }

    @Test
    void masksThatAreRefinedInAnotherWayNeedNoAccelerator(TestWorkflowEnvironment environment) {
        steps.frames("v", 40).moved(0, 1, 2);
        VideoResult result =
                LabellingWorkers.start(environment, steps).video(ID).labelVideo(withoutNetwork(16, 3));

        assertThat(steps.calls("crf")).hasSize(3);
        assertThat(steps.calls()).noneMatch(call -> call.taskQueue().equals(TaskQueues.GPU));
        assertThat(result.stats()).contains(new StepStats("flow", 0, 40, 0), new StepStats("crf", 40, 0, 1.5));
    }

    @Test
    void runsTheStepsOfAChunkOnItsHostBeforeMasksAreRefined(TestWorkflowEnvironment environment) {
        steps.frames("v", 40);
        VideoResult result =
                LabellingWorkers.start(environment, steps).video(ID).labelVideo(request(16, 1));

        assertThat(steps.calls())
                .map(FakeSteps.Call::toString)
                .containsExactly(
                        "probe v 0",
                        "plan v 0",
                        "look-up v 0",
                        "flow v 0",
                        "features v 0",
                        "ncut v 0",
                        "flow v 16",
                        "features v 16",
                        "ncut v 16",
                        "flow v 32",
                        "features v 32",
                        "ncut v 32",
                        "objects v 0",
                        "look-up v 0",
                        "crf v 0",
                        "crf v 16",
                        "crf v 32",
                        "matching v 0");
        assertThat(result.stats())
                .contains(new StepStats("flow", 40, 0, 1.5), new StepStats("matching", 40, 0, 0.25))
                .hasSize(6);
        assertThat(result.maskCount()).isEqualTo(40);
    }

    @Test
    void runsStepsOnTheirTaskQueues(TestWorkflowEnvironment environment) {
        LabellingWorkers.start(environment, steps).video(ID).labelVideo(request(16, 3));

        assertThat(steps.calls())
                .allSatisfy(call -> assertThat(call.taskQueue())
                        .isEqualTo(
                                switch (call.step()) {
                                    case "flow" -> TaskQueues.GPU;
                                    case "features", "ncut" -> FakeSteps.HOST;
                                    default -> TaskQueues.CPU;
                                }));
    }

    @ParameterizedTest
    @CsvSource({
        "dis,  flowcut, '',    crf, '',                   0",
        "dis,  motion,  '',    crf, '',                   0",
        "raft, flowcut, '',    crf, flow,                 0.5",
        "dis,  dino,    '',    crf, flow features ncut,   1.5",
        "dis,  flowcut, model, crf, predict,              0.5",
        "raft, flowcut, model, crf, flow predict,         1",
        "dis,  flowcut, '',    sam, crf,                  0.5"
    })
    void onlyStepsWithANetworkOfTheSettingsTakeTheTimeOfGpuWorkers(
            String flow,
            String features,
            String trained,
            String masks,
            String onGpu,
            double seconds,
            TestWorkflowEnvironment environment) {
        PipelineConfig d = PipelineConfig.DEFAULT;
        PipelineConfig config = new PipelineConfig(
                d.chunk(),
                new FlowConfig(flow, 1, 432),
                new FeaturesConfig(features, "auto", /* flowImage= */ false),
                d.ncut(),
                d.crf(),
                d.matching(),
                new PredictionConfig(trained, 1, 0.3, 0),
                d.dataset(),
                new OutlineConfig(masks, /* fullQuality= */ false),
                d.footage(),
                d.classes(),
                d.instances(),
                d.detector(),
                d.prompts(),
                FixedConfig.DEFAULT);
        VideoWorkflow workflow = LabellingWorkers.start(environment, steps).video(ID);

        workflow.labelVideo(new VideoRequest(
                FakeSteps.video("v"),
                config,
                Optional.empty(),
                false,
                Optional.empty(),
                0,
                Optional.empty(),
                Optional.empty(),
                0));

        List<FakeSteps.Call> elsewhere = steps.calls().stream()
                .filter(call -> !call.taskQueue().equals(TaskQueues.CPU))
                .toList();
        assertThat(String.join(" ", elsewhere.stream().map(FakeSteps.Call::step).toList()))
                .isEqualTo(onGpu);
        assertThat(elsewhere.stream().limit(1))
                .allMatch(first -> first.taskQueue().equals(TaskQueues.GPU));
        assertThat(workflow.progress().gpu()).isEqualTo(new GpuUse(seconds, 2, 0));
    }

    @Test
    void whatHasTokenMasksNeedsNoAcceleratorAndWhatHasAllMasksNoWork(TestWorkflowEnvironment environment) {
        steps.frames("v", 72).moved(0, 1, 2, 3, 4).refined(1, 3);
        VideoWorkflow workflow = LabellingWorkers.start(environment, steps).video(ID);
        VideoResult result = workflow.labelVideo(request(16, 1));

        assertThat(steps.calls())
                .map(FakeSteps.Call::toString)
                .containsExactly(
                        "probe v 0",
                        "plan v 0",
                        "look-up v 0",
                        "objects v 0",
                        "look-up v 0",
                        "crf v 0",
                        "crf v 32",
                        "crf v 64",
                        "matching v 0");
        assertThat(result.stats())
                .contains(new StepStats("flow", 0, 72, 0), new StepStats("crf", 40, 32, 1.5))
                .hasSize(6);
        assertThat(workflow.progress().done()).isEqualTo(workflow.progress().total());
    }

    @Test
    @Tag("slow")
    void aChunkWhoseHostIsGoneStartsAgainElsewhere(TestWorkflowEnvironment environment) {
        steps.frames("v", 32).flowOn("flowcut-scratch-gone").behave(call -> {
            if (steps.calls("flow").size() == 2) {
                steps.flowOn(FakeSteps.HOST);
            }
        });
        VideoResult result =
                LabellingWorkers.start(environment, steps).video(ID).labelVideo(request(16, 1));

        assertThat(steps.calls("flow")).containsExactly("flow v 0", "flow v 0", "flow v 16");
        assertThat(steps.calls("features")).containsExactly("features v 0", "features v 16");
        assertThat(result.stats()).contains(new StepStats("flow", 48, 16, 0, 1.5, List.of()));
        assertThat(GpuUse.of(result.stats(), request(16, 1).config())).isEqualTo(new GpuUse(3.5, 48, 16));
    }

    @Test
    void aChunkThatLosesItsHostTooOftenGoesWhereNobodyTakesHostsAway(TestWorkflowEnvironment environment) {
        steps.behave(call -> {
            if (call.step().equals("flow") && steps.calls("flow").size() <= MOST_PREEMPTIONS) {
                throw ApplicationFailure.newFailure("stops", RetryPolicy.WORKER_STOPPING);
            }
        });
        LabellingWorkers.start(environment, steps).video(ID).labelVideo(request(16, 1));

        assertThat(steps.calls())
                .filteredOn(call -> call.step().equals("flow"))
                .map(FakeSteps.Call::taskQueue)
                .containsExactly(TaskQueues.GPU, TaskQueues.GPU, TaskQueues.GPU, TaskQueues.ON_DEMAND);
    }

    @Test
    void aModelThatShowsItsMasksAfterThePlanDetectsOnceMore(TestWorkflowEnvironment environment) {
        PythonModel python = new PythonModel(List.of("car"), false, /* masks= */ false, 0.5, "", "", "", false);
        DetectorConfig detector = new DetectorConfig("mine", 0, -1, 1, false, "", Optional.of(python));
        VideoRequest usual = withoutNetwork(1000, 1);
        PipelineConfig config = Settings.with(usual.config(), Map.of("detector", detector));

        LabellingWorkers.start(environment, steps)
                .video(ID)
                .labelVideo(usual.next(config, Optional.empty(), 0, Optional.empty()));

        assertThat(steps.calls("detect")).containsExactly("detect v 0", "detect v 0");
    }

    @Test
    void aChunkThatEndsEveryHostFailsItsVideo(TestWorkflowEnvironment environment) {
        steps.behave(call -> {
            if (call.step().equals("flow")) {
                throw ApplicationFailure.newFailure("stops", RetryPolicy.WORKER_STOPPING);
            }
        });
        VideoWorkflow workflow = LabellingWorkers.start(environment, steps).video(ID);

        assertThatThrownBy(() -> workflow.labelVideo(request(16, 1)))
                .extracting(FailureCause::of)
                .isEqualTo(new FailureCause(RetryPolicy.WORKER_STOPPING, "stops"));
        assertThat(steps.calls("flow")).hasSize(10);
    }

    @Test
    void aChunkWhoseFlowIsLostOrWhoseHostStopsStartsAgain(TestWorkflowEnvironment environment) {
        steps.behave(call -> {
            if (call.step().equals("features") && steps.calls("features").size() == 1) {
                throw ErrorType.toFailure(FlowCutException.lost("flow", "gone", null));
            }
            if (call.step().equals("ncut") && steps.calls("ncut").size() == 1) {
                throw ApplicationFailure.newFailure("stops", RetryPolicy.WORKER_STOPPING);
            }
        });
        LabellingWorkers.start(environment, steps).video(ID).labelVideo(request(16, 1));

        assertThat(steps.calls("flow")).hasSize(3);
        assertThat(steps.calls("features")).hasSize(3);
        assertThat(steps.calls("ncut")).hasSize(2);
    }

    /** A busy host begins the step, which then waits for processors for longer than one waits for a host that is gone. */
    @Test
    void aChunkWhoseHostIsBusyWaits(TestWorkflowEnvironment environment) {
        steps.behave(call -> {
            if (call.step().equals("features")) {
                environment.sleep(Duration.ofSeconds(25));
            }
        });
        LabellingWorkers.start(environment, steps).video(ID).labelVideo(request(16, 1));

        assertThat(steps.calls("flow")).hasSize(1);
        assertThat(steps.calls("features")).hasSize(1);
    }

    @Test
    void keepsNoMoreChunksInWorkThanAllowed(TestWorkflowEnvironment environment) {
        steps.frames("v", 12).behave(call -> LabellingWorkers.pause());
        VideoResult result =
                LabellingWorkers.start(environment, steps).video(ID).labelVideo(request(1, 3));

        assertThat(steps.mostChunkStepsInWork()).isEqualTo(3);
        assertThat(steps.calls("flow")).hasSize(12).doesNotHaveDuplicates();
        assertThat(result.stats()).contains(new StepStats("crf", 12, 0, 6));
    }

    @Test
    void labelsAVideoOfOneFrame(TestWorkflowEnvironment environment) {
        steps.frames("v", 1);
        VideoResult result =
                LabellingWorkers.start(environment, steps).video(ID).labelVideo(request(16, 3));

        assertThat(result.info().frames()).isEqualTo(1);
        assertThat(steps.calls("flow")).containsExactly("flow v 0");
    }

    @Test
    void triesStorageErrorsAgain(TestWorkflowEnvironment environment) {
        steps.behave(call -> {
            if (call.step().equals("ncut") && call.attempt() < 4) {
                throw ErrorType.toFailure(FlowCutException.storage("file:/store", "disk full", new RuntimeException()));
            }
        });
        LabellingWorkers.start(environment, steps).video(ID).labelVideo(request(16, 3));

        assertThat(steps.calls("ncut")).hasSize(4);
    }

    @Test
    void failsAtOnceOnBadInputAndWaitsForTheOtherChunks(TestWorkflowEnvironment environment) {
        List<String> cancelled = new CopyOnWriteArrayList<>();
        steps.frames("v", 32).behave(call -> {
            if (call.toString().equals("features v 0")) {
                await(() -> steps.calls("features").size() == 2);
                throw ErrorType.toFailure(FlowCutException.badInput("v/00001.jpg", "cut off\nin the middle"));
            }
            if (call.toString().equals("features v 16")) {
                workUntilCancelled(call, cancelled);
            }
        });
        VideoWorkflow workflow = LabellingWorkers.start(environment, steps).video(ID);

        assertThatThrownBy(() -> workflow.labelVideo(request(16, 2)))
                .isInstanceOf(WorkflowFailedException.class)
                .extracting(FailureCause::of)
                .isEqualTo(new FailureCause("BadInput", "v/00001.jpg: cut off; in the middle"));
        assertThat(steps.calls("features")).hasSize(2);
        assertThat(cancelled).containsExactly("features v 16");
        assertThat(workflow.progress().state()).isEqualTo("failed");
    }

    @Test
    void doesNotRepeatFaultsOfTheProgram(TestWorkflowEnvironment environment) {
        steps.behave(call -> {
            if (call.step().equals("crf")) {
                throw new IllegalArgumentException("7 is not a mask");
            }
        });
        VideoWorkflow workflow = LabellingWorkers.start(environment, steps).video(ID);

        assertThatThrownBy(() -> workflow.labelVideo(request(16, 2)))
                .extracting(FailureCause::of)
                .isEqualTo(new FailureCause("java.lang.IllegalArgumentException", "7 is not a mask"));
        assertThat(steps.calls("crf")).hasSize(1);
    }

    @Test
    void handsTheHeartbeatOfAFailedAttemptToTheNext(TestWorkflowEnvironment environment) {
        List<Integer> resumedFrom = new CopyOnWriteArrayList<>();
        steps.behave(call -> {
            if (call.step().equals("flow")) {
                var context = Activity.getExecutionContext();
                resumedFrom.add(context.getHeartbeatDetails(Integer.class).orElse(0));
                context.heartbeat(4 * call.attempt());
                if (call.attempt() < 3) {
                    throw ErrorType.toFailure(new FlowCutException(ErrorType.OUT_OF_MEMORY, "no memory"));
                }
            }
        });
        LabellingWorkers.start(environment, steps).video(ID).labelVideo(request(16, 1));

        assertThat(resumedFrom).containsExactly(0, 4, 8);
    }

    @Test
    void givesWorkOfALostWorkerToAnother(TestWorkflowEnvironment environment) {
        Duration silence = Duration.ofSeconds(request(16, 1).config().chunk().heartbeatTimeout());
        steps.behave(call -> {
            if (call.step().equals("flow") && call.attempt() == 1) {
                // Sends no heartbeat for longer than is allowed, as a worker that was killed.
                environment.sleep(silence.plusSeconds(5));
                throw ErrorType.toFailure(FlowCutException.badInput("v", "nobody hears this"));
            }
        });
        LabellingWorkers.start(environment, steps).video(ID).labelVideo(request(16, 1));

        assertThat(steps.calls("flow")).hasSize(2);
    }

    @Test
    void cancellationIsSeenByRunningActivitiesAndWaitedFor(TestWorkflowEnvironment environment) {
        List<String> cancelled = new CopyOnWriteArrayList<>();
        steps.frames("v", 48).behave(call -> {
            if (call.step().equals("ncut")) {
                workUntilCancelled(call, cancelled);
            }
        });
        LabellingWorkers workers = LabellingWorkers.start(environment, steps);
        VideoWorkflow workflow = workers.video(ID);
        WorkflowClient.start(workflow::labelVideo, request(16, 2));
        await(() -> steps.calls("ncut").size() == 2);
        WorkflowStub.fromTyped(workflow).cancel();

        assertThatThrownBy(() -> WorkflowStub.fromTyped(workflow).getResult(VideoResult.class))
                .isInstanceOf(WorkflowFailedException.class)
                .hasCauseInstanceOf(CanceledFailure.class);
        assertThat(cancelled).containsExactlyInAnyOrder("ncut v 0", "ncut v 16");
        assertThat(steps.calls("crf")).isEmpty();
        assertThat(steps.finished()).map(FakeSteps.Call::toString).contains("features v 0", "features v 16");
        assertThat(workflow.progress().state()).isEqualTo("cancelling");
    }

    @Test
    void startsNoChunkWhilePaused(TestWorkflowEnvironment environment) {
        CountDownLatch release = new CountDownLatch(1);
        steps.frames("v", 48).behave(call -> {
            if (call.step().equals("features")) {
                await(() -> release.getCount() == 0);
            }
        });
        LabellingWorkers workers = LabellingWorkers.start(environment, steps);
        VideoWorkflow workflow = workers.video(ID);
        WorkflowClient.start(workflow::labelVideo, request(16, 1));
        await(() -> steps.calls("features").size() == 1);
        workflow.pause();
        release.countDown();
        await(() -> workflow.progress().done() == 3);
        Progress paused = workflow.progress();
        environment.sleep(Duration.ofHours(1));

        assertThat(steps.calls()).hasSize(6);
        assertThat(workflow.progress()).isEqualTo(paused);
        assertThat(paused.state()).isEqualTo("paused");
        assertThat(paused.total()).isEqualTo(12);
        assertThat(paused.frames()).isEqualTo(12);
        assertThat(paused.totalFrames()).isEqualTo(48);

        workflow.resume();
        WorkflowStub.fromTyped(workflow).getResult(VideoResult.class);
        Progress done = workflow.progress();
        assertThat(done.stage()).isEqualTo("matching");
        assertThat(done.state()).isEqualTo("done");
        assertThat(done.done()).isEqualTo(12);
        assertThat(done.etaSeconds()).isZero();
        assertThat(done.ratePerSecond()).isGreaterThan(48 / 600.0);
    }

    @Test
    void canBeCancelledWhilePaused(TestWorkflowEnvironment environment) {
        LabellingWorkers workers = LabellingWorkers.start(environment, steps);
        VideoWorkflow workflow = workers.video(ID);
        steps.behave(call -> {
            if (call.step().equals("probe")) {
                workflow.pause();
            }
        });
        WorkflowClient.start(workflow::labelVideo, request(16, 2));
        await(() -> workflow.progress().state().equals("paused"));
        WorkflowStub.fromTyped(workflow).cancel();

        assertThatThrownBy(() -> WorkflowStub.fromTyped(workflow).getResult(VideoResult.class))
                .hasCauseInstanceOf(CanceledFailure.class);
        assertThat(steps.calls("flow")).isEmpty();
    }

    @Test
    void continuesAsNewBeforeItsHistoryGrowsLong(TestWorkflowEnvironment environment) throws Exception {
        staysShort(environment, 125, request(1, 4), List.of("flow", "features", "ncut", "crf"));
    }

    @Test
    void findsObjectsOnceHoweverOftenItContinuesAsNew(TestWorkflowEnvironment environment) throws Exception {
        staysShort(environment, 190, withoutNetwork(1, 4), List.of("flow", "crf"));

        assertThat(steps.calls("objects")).hasSize(1);
    }

    private void staysShort(TestWorkflowEnvironment environment, int chunks, VideoRequest request, List<String> all)
            throws Exception {
        steps.frames("v", chunks);
        LabellingWorkers workers = LabellingWorkers.start(environment, steps);
        VideoWorkflow workflow = workers.video(ID);
        var execution = WorkflowClient.start(workflow::labelVideo, request);
        VideoResult result = WorkflowStub.fromTyped(workflow).getResult(VideoResult.class);

        List<WorkflowExecutionHistory> runs = workers.runs(ID, execution.getRunId());
        int events = 0;
        for (WorkflowExecutionHistory run : runs) {
            assertThat(run.getEvents()).hasSizeLessThan(2000);
            events += run.getEvents().size();
            // What it starts depends on the length of the history so far, which must be the same on replay.
            LabellingWorkers.replay(run);
        }
        assertThat(runs).hasSizeGreaterThan(1);
        assertThat(events / chunks).isLessThanOrEqualTo(40);
        for (String step : all) {
            assertThat(steps.calls(step)).hasSize(chunks).doesNotHaveDuplicates();
        }
        assertThat(result.stats()).contains(new StepStats("flow", chunks, 0, chunks / 2.0));
        assertThat(workflow.progress().done()).isEqualTo((long) all.size() * chunks);
    }

    @Test
    void reportsItsEndToTheWorkflowThatAskedForIt(TestWorkflowEnvironment environment) {
        LabellingWorkers workers = LabellingWorkers.start(environment, steps);
        VideoWorkflow workflow = workers.video(ID);
        steps.behave(call -> {
            if (call.toString().equals("flow v 0")) {
                workflow.reportTo("listener");
            } else if (call.toString().equals("matching v 0")
                    && steps.calls("matching").size() == 1) {
                // It begins again, as a run of its own.
                throw ErrorType.toFailure(FlowCutException.lost("objects/ab", "missing", null));
            } else if (call.toString().equals("flow v0 0")) {
                await(() -> events(workers, "listener").contains(EventType.EVENT_TYPE_WORKFLOW_EXECUTION_SIGNALED));
            }
        });
        LabellingJob listener = workers.job("listener");
        WorkflowClient.start(
                listener::label,
                LabellingWorkers.request(1, new DatasetConfig(1, 50, 1_000_000_000, "", /* append= */ false)));
        await(() -> !steps.calls("flow").isEmpty());
        workflow.labelVideo(request(16, 1));

        assertThat(steps.calls("matching").stream().filter(call -> call.equals("matching v 0")))
                .hasSize(2);
        assertThat(workers.result(listener).videos()).isEqualTo(1);
    }

    private static List<EventType> events(LabellingWorkers workers, String id) {
        return workers.client().fetchHistory(id).getEvents().stream()
                .map(HistoryEvent::getEventType)
                .toList();
    }

    @Test
    void setsSearchAttributesOfAServiceThatHasThem(TestWorkflowEnvironment environment) {
        for (var key : List.of(StagedWorkflow.DATASET, StagedWorkflow.STAGE, StagedWorkflow.STATE)) {
            environment.registerSearchAttribute(key.getName(), IndexedValueType.INDEXED_VALUE_TYPE_KEYWORD);
        }
        VideoRequest plain = request(16, 1);
        VideoRequest request = new VideoRequest(
                plain.video(),
                plain.config(),
                Optional.of("set"),
                true,
                Optional.empty(),
                0,
                Optional.empty(),
                Optional.empty(),
                0);
        VideoWorkflow workflow = LabellingWorkers.start(environment, steps).video(ID);
        workflow.labelVideo(request);

        var attributes = WorkflowStub.fromTyped(workflow).describe().getTypedSearchAttributes();
        assertThat(attributes.get(StagedWorkflow.DATASET)).isEqualTo("set");
        assertThat(attributes.get(StagedWorkflow.STAGE)).isEqualTo("matching");
        assertThat(attributes.get(StagedWorkflow.STATE)).isEqualTo("done");
    }

    private static void workUntilCancelled(FakeSteps.Call call, List<String> cancelled) {
        try {
            for (int i = 0; i < 1000; i++) {
                Activity.getExecutionContext().heartbeat(i);
                LabellingWorkers.pause();
            }
        } catch (ActivityCompletionException e) {
            cancelled.add(call.toString());
            throw e;
        }
    }

    @Test
    void aNetworkSegmentsInWindowsWhichRestartWhenTheirHostIsLost(TestWorkflowEnvironment environment) {
        steps.frames("v", 150).behave(call -> {
            if (call.step().equals("crf") && steps.calls("crf").size() == 1) {
                throw ApplicationFailure.newFailure("stops", RetryPolicy.WORKER_STOPPING);
            }
        });
        PipelineConfig c = config(16, 1, DatasetConfig.DEFAULT);
        PipelineConfig outlined = new PipelineConfig(
                c.chunk(),
                c.flow(),
                c.features(),
                c.ncut(),
                c.crf(),
                c.matching(),
                c.prediction(),
                c.dataset(),
                new OutlineConfig("sam", /* fullQuality= */ false),
                c.footage(),
                c.classes(),
                c.instances(),
                c.detector(),
                c.prompts(),
                FixedConfig.DEFAULT);
        VideoResult result = LabellingWorkers.start(environment, steps)
                .video(ID)
                .labelVideo(new VideoRequest(
                        video("v"),
                        outlined,
                        Optional.empty(),
                        false,
                        Optional.empty(),
                        0,
                        Optional.empty(),
                        Optional.empty(),
                        0));

        assertThat(steps.calls("crf")).containsExactly("crf v 0", "crf v 0", "crf v 75");
        assertThat(steps.calls())
                .extracting(call -> call.step())
                .containsSubsequence("tracks", "crf")
                .containsOnlyOnce("tracks");
        assertThat(steps.calls())
                .filteredOn(call -> call.step().equals("crf"))
                .allMatch(call -> call.taskQueue().equals(TaskQueues.GPU));
        assertThat(result.stats()).contains(new StepStats("crf", 150, 0, 1.0));
    }

    @Test
    void promptsAreFollowedOnTheGpuQueueAndOnAnotherHostWhenOneStops(TestWorkflowEnvironment environment) {
        steps.frames("v", 20).behave(call -> {
            if (call.step().equals("prompts") && steps.calls("prompts").size() == 1) {
                throw ApplicationFailure.newFailure("stops", RetryPolicy.WORKER_STOPPING);
            }
        });
        VideoSource prompted = video("v")
                .with(new PromptsConfig.Labels(
                        "v.txt",
                        new ArtifactRef("file:/v", "application/json", "0".repeat(64), 1),
                        true,
                        false,
                        false));

        VideoResult result = LabellingWorkers.start(environment, steps)
                .video(ID)
                .labelVideo(new VideoRequest(
                        prompted,
                        config(16, 1, DatasetConfig.DEFAULT),
                        Optional.empty(),
                        false,
                        Optional.empty(),
                        0,
                        Optional.empty(),
                        Optional.empty(),
                        0));

        assertThat(steps.calls())
                .filteredOn(call -> call.taskQueue().equals(TaskQueues.GPU))
                .extracting(call -> call.step())
                .containsExactly("prompts", "prompts", "crf", "crf");
        assertThat(result.stats()).extracting(StepStats::step).contains("prompts");
    }

    @ParameterizedTest
    @CsvSource({"video, 13", "chunk, 10"})
    void aStageOnTheWholeVideoOutlivesMoreHostsThanAChunk(
            String stage, int starts, TestWorkflowEnvironment environment) {
        steps.declaring(new DeclaredStage("chunk", TaskQueues.CPU), new DeclaredStage("video", TaskQueues.CPU))
                .behave(call -> {
                    if (call.step().equals(stage) && steps.calls(stage).size() <= 12) {
                        throw ApplicationFailure.newFailure("stops", RetryPolicy.WORKER_STOPPING);
                    }
                });
        VideoWorkflow workflow = LabellingWorkers.start(environment, steps).video(ID);

        Throwable failure = catchThrowable(() -> workflow.labelVideo(request(16, 1)));

        assertThat(steps.calls(stage)).hasSize(starts);
        assertThat(failure != null).isEqualTo(stage.equals("chunk"));
    }
}
