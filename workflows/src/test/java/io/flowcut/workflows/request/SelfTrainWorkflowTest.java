package io.flowcut.workflows.request;

import static io.flowcut.workflows.testing.LabellingWorkers.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.Progress;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.api.AssembleRequest;
import io.flowcut.workflows.api.AssembleResult;
import io.flowcut.workflows.api.Comparison;
import io.flowcut.workflows.api.SelfTrain;
import io.flowcut.workflows.api.SelfTrainRequest;
import io.flowcut.workflows.api.SelfTrainResult;
import io.flowcut.workflows.api.TrainModel;
import io.flowcut.workflows.api.TrainResult;
import io.flowcut.workflows.assembly.AssemblyResult;
import io.flowcut.workflows.config.DatasetConfig;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RoundsConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.request.SelfTrainActivities.Stages;
import io.flowcut.workflows.request.SelfTrainActivities.StagesReached;
import io.flowcut.workflows.testing.FakeScans;
import io.flowcut.workflows.testing.FakeSteps;
import io.flowcut.workflows.testing.Histories;
import io.flowcut.workflows.testing.LabellingWorkers;
import io.flowcut.workflows.training.TrackingActivities.Tracked;
import io.flowcut.workflows.training.TrainingProgress;
import io.flowcut.workflows.training.TrainingRequest;
import io.temporal.activity.DynamicActivity;
import io.temporal.api.history.v1.HistoryEvent;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowFailedException;
import io.temporal.client.WorkflowOptions;
import io.temporal.client.WorkflowStub;
import io.temporal.failure.ApplicationFailure;
import io.temporal.failure.CanceledFailure;
import io.temporal.testing.TestWorkflowEnvironment;
import io.temporal.testing.TestWorkflowExtension;
import io.temporal.workflow.Workflow;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A self-training with the real workflow of labelling, and stand-ins for those of assembly and training. */
@Timeout(120)
class SelfTrainWorkflowTest {
    private static final String ID = "loop";
    private static final SelfTrainRequest REQUEST = new SelfTrainRequest(List.of("/videos"), "/loop");
    private static final Comparison.Counts CHANGES = new Comparison.Counts(3, 1, 2, 30, 10, 20);

    @RegisterExtension
    static final TestWorkflowExtension TEMPORAL =
            TestWorkflowExtension.newBuilder().setDoNotStart(true).build();

    private final FakeStages stages = new FakeStages();
    private final FakeScans scans = new FakeScans();

    static final class FakeStages implements SelfTrainActivities {
        private final List<String> calls = new CopyOnWriteArrayList<>();
        private volatile String training = "quick";
        private volatile RoundsConfig rounds = RoundsConfig.DEFAULT;
        private volatile NetworkConfig network = NetworkConfig.DEFAULT;
        private volatile int round;

        private static OpenedLabels labels(String folder) {
            return new OpenedLabels(
                    LabellingWorkers.request(1, DatasetConfig.DEFAULT),
                    "file:/loop/" + folder,
                    folder,
                    1,
                    /* untracked= */ false,
                    List.of(),
                    /* guarded= */ false);
        }

        @Override
        public Stages openSelfTraining(Object request) {
            return new Stages(
                    "loop",
                    "file:/loop/",
                    ID,
                    Map.of(),
                    labels("labels"),
                    new AssembleRequest(List.of("file:/loop/labels"), "file:/loop/dataset"),
                    new TrainingRequest(
                            training,
                            "file:/loop/dataset",
                            "file:/loop/training",
                            Settings.with(TrainingConfig.DEFAULT, Map.of("rounds", rounds, "network", network)),
                            Optional.empty(),
                            false,
                            Optional.empty(),
                            Optional.empty()),
                    PipelineConfig.DEFAULT,
                    Optional.empty());
        }

        @Override
        public TrainingRequest openLearning(Stages opened, AssembleResult dataset) {
            throw new AssertionError("only a job that learns from a few frames looks for an earlier model");
        }

        @Override
        public OpenedLabels openSample(Stages opened, int number, List<String> unlike) {
            round = number;
            calls.add("sample " + number + " " + unlike);
            return labels("labels");
        }

        @Override
        public OpenedLabels openCopy(Stages opened, OpenedLabels first) {
            return labels("mirrored");
        }

        @Override
        public OpenedLabels openPrediction(Stages opened) {
            return labels("predicted");
        }

        @Override
        public Comparison compareLabels(Stages opened) {
            List<String> unlike = round == 1 ? List.of("night") : List.of();
            return new Comparison(
                    CHANGES,
                    List.of(),
                    "file:/loop/comparison.json",
                    Optional.of(new Comparison.Verdict(Optional.of(0.8), true, 1, 0, unlike.size(), unlike)));
        }

        @Override
        public Tracked trackSelfTraining(StagesReached reached) {
            calls.add((reached.finished().map(SelfTrainStage::label).orElse("") + " " + reached.state() + " "
                            + reached.cause())
                    .strip());
            return new Tracked(Optional.of("http://mlflow/run"), Optional.empty());
        }
    }

    public static final class FakeAssembly implements RequestWorkflows.AssembleDataset {
        @Override
        public AssembleResult assembleDataset(Object request) {
            AssemblyResult.Split split = new AssemblyResult.Split(1, 1, 1, 1);
            return new AssembleResult(
                    "done",
                    "file:/loop/dataset",
                    "",
                    split,
                    split,
                    AssemblyResult.Dropped.NONE,
                    List.of("few segments"));
        }

        @Override
        public Progress progress() {
            throw new UnsupportedOperationException();
        }
    }

    /** Its name says what it does. A long one continues as new, and then ends when it has been paused and resumed. */
    public static final class FakeTraining implements RequestWorkflows.TrainModel {
        private String state = "starting";

        @Override
        public TrainResult trainModel(Object request, TrainingRequest rest) {
            if (rest.name().equals("diverging")) {
                throw ErrorType.toFailure(new FlowCutException(ErrorType.DIVERGED, "the loss is not finite"));
            }
            if (rest.name().equals("long")) {
                if (Workflow.getInfo().getContinuedExecutionRunId().isEmpty()) {
                    Workflow.continueAsNew(request, rest);
                }
                state = "running";
                Workflow.await(() -> state.equals("resumed"));
            }
            return new TrainResult(
                    "done", "file:/loop/training/model/", 1, Optional.empty(), Optional.empty(), List.of());
        }

        @Override
        public Progress progress() {
            return new Progress("train", state, 0, 0, 0, -1, 0, 0, GpuUse.NONE);
        }

        @Override
        public TrainingProgress training() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void pause() {
            state = "paused";
        }

        @Override
        public void resume() {
            state = "resumed";
        }
    }

    private SelfTrain start(TestWorkflowEnvironment environment, String training) {
        stages.training = training;
        environment
                .newWorker(TaskQueues.CPU, LabellingWorkers.patient().build())
                .registerWorkflowImplementationTypes(SelfTrainImpl.class, FakeAssembly.class, FakeTraining.class);
        SelfTrain workflow = LabellingWorkers.start(environment, new FakeSteps(), stages, scans)
                .client()
                .newWorkflowStub(
                        SelfTrain.class,
                        WorkflowOptions.newBuilder()
                                .setTaskQueue(TaskQueues.CPU)
                                .setWorkflowId(ID)
                                .build());
        WorkflowClient.start(workflow::selfTrain, REQUEST);
        return workflow;
    }

    private static void awaitTraining(TestWorkflowEnvironment environment, String state) {
        TrainModel training = environment.getWorkflowClient().newWorkflowStub(TrainModel.class, ID + "/training");
        // The test server holds a query for ten seconds if its run continues as new meanwhile.
        await(() -> trainingHasContinued(environment.getWorkflowClient()));
        await(() -> training.progress().state().equals(state));
    }

    private static boolean trainingHasContinued(WorkflowClient client) {
        if (client.streamHistory(ID)
                .noneMatch(event -> event.getChildWorkflowExecutionStartedEventAttributes()
                        .getWorkflowExecution()
                        .getWorkflowId()
                        .equals(ID + "/training"))) {
            return false;
        }
        List<HistoryEvent> events = client.fetchHistory(ID + "/training").getEvents();
        return !events.get(0)
                        .getWorkflowExecutionStartedEventAttributes()
                        .getContinuedExecutionRunId()
                        .isEmpty()
                && events.stream().anyMatch(HistoryEvent::hasWorkflowTaskCompletedEventAttributes);
    }

    private SelfTrainResult runWithAPause(TestWorkflowEnvironment environment) {
        SelfTrain workflow = start(environment, "long");
        await(() -> stages.calls.size() == 3);
        awaitTraining(environment, "running");

        workflow.pause();
        awaitTraining(environment, "paused");
        assertThat(workflow.progress())
                .extracting(Progress::stage, Progress::state, Progress::done, Progress::total)
                .containsExactly("train", "paused", 2L, 4L);
        workflow.resume();
        return WorkflowStub.fromTyped(workflow).getResult(SelfTrainResult.class);
    }

    @Test
    void theStagesAreChildrenInTheirOrderAndAPauseReachesTheOneAtWork(TestWorkflowEnvironment environment) {
        SelfTrainResult result = runWithAPause(environment);

        assertThat(environment
                        .getWorkflowClient()
                        .streamHistory(ID)
                        .filter(HistoryEvent::hasChildWorkflowExecutionCompletedEventAttributes)
                        .map(event -> event.getChildWorkflowExecutionCompletedEventAttributes()
                                .getWorkflowExecution()
                                .getWorkflowId()))
                .containsExactly("loop/labels", "loop/dataset", "loop/training", "loop/predicted");
        assertThat(stages.calls)
                .containsExactly("RUNNING", "label RUNNING", "assemble RUNNING", "train RUNNING", "predict FINISHED");
        assertThat(result.state()).isEqualTo("done");
        assertThat(result.comparison().total()).isEqualTo(CHANGES);
        assertThat(result.warnings()).containsExactly("few segments");
        assertThat(result.runUrl()).contains("http://mlflow/run");
    }

    private SelfTrainResult runOnASample(TestWorkflowEnvironment environment) {
        stages.rounds = new RoundsConfig(5, 0.5, 0.3, 0.55, true, 2);
        return WorkflowStub.fromTyped(start(environment, "quick")).getResult(SelfTrainResult.class);
    }

    @Test
    void aSampleGrowsByTheUnlikeVideosUntilThereAreNone(TestWorkflowEnvironment environment) {
        SelfTrainResult result = runOnASample(environment);

        assertThat(stages.calls)
                .filteredOn(call -> call.startsWith("sample"))
                .containsExactly("sample 1 []", "sample 2 [night]");
        assertThat(scans.calls).as("the videos are scanned once for all rounds").containsExactly("v0");
        assertThat(environment
                        .getWorkflowClient()
                        .streamHistory(ID)
                        .map(event -> event.getChildWorkflowExecutionCompletedEventAttributes()
                                .getWorkflowExecution()
                                .getWorkflowId())
                        .filter("loop/mirrored"::equals))
                .hasSize(2);
        assertThat(result.comparison().verdict().orElseThrow().unlike()).isEmpty();
    }

    @Test
    void cancellingItCancelsTheStageAtWorkAndEndsTheRun(TestWorkflowEnvironment environment) {
        WorkflowStub workflow = WorkflowStub.fromTyped(start(environment, "long"));
        await(() -> stages.calls.size() == 3);
        awaitTraining(environment, "running");

        workflow.cancel();

        assertThat(catchThrowableOfType(WorkflowFailedException.class, () -> workflow.getResult(Object.class)))
                .hasCauseInstanceOf(CanceledFailure.class);
        assertThat(environment.getWorkflowClient().streamHistory(ID))
                .anyMatch(HistoryEvent::hasChildWorkflowExecutionCanceledEventAttributes);
        assertThat(stages.calls).last().isEqualTo("assemble KILLED cancelled");
    }

    @Test
    void aStageThatFailsFailsItWithItsOwnLine(TestWorkflowEnvironment environment) {
        WorkflowStub workflow = WorkflowStub.fromTyped(start(environment, "diverging"));

        WorkflowFailedException failed =
                catchThrowableOfType(WorkflowFailedException.class, () -> workflow.getResult(Object.class));

        assertThat(failed.getCause()).isInstanceOfSatisfying(ApplicationFailure.class, cause -> {
            assertThat(cause.getOriginalMessage()).isEqualTo("the loss is not finite");
            assertThat(cause.getType()).isEqualTo("Diverged");
        });
        assertThat(stages.calls).last().isEqualTo("assemble FAILED the loss is not finite");
    }

    /** No test: writes the history that is replayed. */
    @Test
    @EnabledIfSystemProperty(named = "flowcut.record", matches = "true")
    void record(TestWorkflowEnvironment environment) throws IOException {
        runWithAPause(environment);
        Histories.write("self-train", environment.getWorkflowClient().fetchHistory(ID));
    }

    @Test
    @EnabledIfSystemProperty(named = "flowcut.record", matches = "true")
    void recordASample(TestWorkflowEnvironment environment) throws IOException {
        // The check of the weights is the only step on this queue.
        environment.newWorker(TaskQueues.TRAINING).registerActivitiesImplementations((DynamicActivity)
                arguments -> null);
        stages.network = Settings.with(NetworkConfig.DEFAULT, Map.of("weights", "facebook/dinov2-small"));
        runOnASample(environment);
        Histories.write("self-train-sample", environment.getWorkflowClient().fetchHistory(ID));
    }
}
