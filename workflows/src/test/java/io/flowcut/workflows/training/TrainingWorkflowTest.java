package io.flowcut.workflows.training;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.api.TrainResult;
import io.flowcut.workflows.config.AugmentationConfig;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.RoundsConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.config.TrainingLoopConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FailureCause;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.TrainModelImpl;
import io.flowcut.workflows.testing.FakeRequests;
import io.flowcut.workflows.testing.Histories;
import io.flowcut.workflows.testing.LabellingWorkers;
import io.temporal.api.history.v1.HistoryEvent;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowFailedException;
import io.temporal.client.WorkflowOptions;
import io.temporal.client.WorkflowStub;
import io.temporal.failure.CanceledFailure;
import io.temporal.testing.TestWorkflowEnvironment;
import io.temporal.testing.TestWorkflowExtension;
import io.temporal.worker.Worker;
import io.temporal.worker.WorkerOptions;
import io.temporal.workflow.WorkflowInterface;
import io.temporal.workflow.WorkflowMethod;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Timeout(120)
@Execution(ExecutionMode.CONCURRENT)
class TrainingWorkflowTest {
    @RegisterExtension
    static final TestWorkflowExtension TEMPORAL =
            TestWorkflowExtension.newBuilder().setDoNotStart(true).build();

    private final FakeTraining steps = new FakeTraining();

    /** The public workflow with the request that {@link FakeRequests} opens. */
    @WorkflowInterface
    public interface TrainModel extends TrainingControls {
        @WorkflowMethod
        TrainResult trainModel(TrainingRequest request);
    }

    private TrainModel start(TestWorkflowEnvironment environment) {
        WorkerOptions options = LabellingWorkers.patient()
                .setMaxHeartbeatThrottleInterval(Duration.ofMillis(50))
                .setDefaultHeartbeatThrottleInterval(Duration.ofMillis(50))
                .build();
        Worker cpu = environment.newWorker(TaskQueues.CPU, options);
        cpu.registerWorkflowImplementationTypes(TrainModelImpl.class);
        cpu.registerActivitiesImplementations(steps, new FakeRequests());
        environment.newWorker(TaskQueues.TRAINING, options).registerActivitiesImplementations(steps);
        environment.start();
        return environment
                .getWorkflowClient()
                .newWorkflowStub(
                        TrainModel.class,
                        WorkflowOptions.newBuilder()
                                .setTaskQueue(TaskQueues.CPU)
                                .setWorkflowId("training")
                                .build());
    }

    private static TrainingRequest request(int steps, int validationSteps, int patience, int rounds) {
        TrainingLoopConfig d = TrainingLoopConfig.DEFAULT;
        TrainingLoopConfig loop = new TrainingLoopConfig(
                steps,
                d.batch(),
                d.accumulation(),
                d.learningRate(),
                d.backboneRate(),
                d.weightDecay(),
                0,
                d.schedule(),
                d.clipNorm(),
                d.precision(),
                d.device(),
                d.seed(),
                d.clipFrames(),
                10,
                validationSteps,
                patience,
                d.logSteps(),
                d.lossPoints(),
                0);
        TrainingConfig config = new TrainingConfig(
                NetworkConfig.DEFAULT,
                loop,
                AugmentationConfig.DEFAULT,
                new RoundsConfig(rounds, 0.5, 0.3, 0, /* mirroredCopy= */ false, 0));
        return new TrainingRequest(
                "t",
                "file:/data/",
                "file:/out",
                config,
                Optional.of("flowcut"),
                false,
                Optional.empty(),
                Optional.empty());
    }

    @Test
    void trainsWithValidationsAndKeepsTheBestModel(TestWorkflowEnvironment environment) {
        steps.figure = request -> request.step() == 40 ? 0.9 : 0.5;
        TrainModel workflow = start(environment);
        TrainResult result = workflow.trainModel(request(100, 20, 0, 1));
        assertThat(steps.bestRound().model().step()).isEqualTo(40);
        assertThat(steps.bestRound().steps()).isEqualTo(100);
        assertThat(steps.bestRound().early()).isFalse();
        assertThat(steps.bestRound().last().orElseThrow().step()).isEqualTo(100);
        assertThat(result.model()).isEqualTo("file:/out/model/");
        assertThat(result.runUrl()).contains("http://mlflow/run");
        assertThat(steps.calls)
                .startsWith("open", "prepare 1", "train 1 0-20", "validate 20")
                .endsWith("validate 100", "publish 1", "FINISHED");
        TrainingProgress progress = workflow.training();
        assertThat(progress.report().orElseThrow().loss()).isEqualTo(0.01);
        assertThat(progress.best().orElseThrow().ap50()).isEqualTo(0.9);
        assertThat(progress.progress().state()).isEqualTo("done");
        assertThat(progress.progress().done()).isEqualTo(100);
    }

    @Test
    void theModelWithTheBestApIsKeptAlthoughAnotherHasTheSameAp50(TestWorkflowEnvironment environment) {
        steps.figure = request -> 1.0;
        steps.ap = request -> Optional.of(request.step() == 40 ? 0.97 : 0.65);
        start(environment).trainModel(request(60, 20, 0, 1));
        assertThat(steps.bestRound().model().step()).isEqualTo(40);
    }

    private static TrainingRequest withChampion(TrainingRequest request) {
        return request.with(Optional.of(Contest.against("3", 1, "file:/store/models/3")));
    }

    @Test
    void theBestModelMeetsTheChampionBeforeMlflowHearsOfTheEnd(TestWorkflowEnvironment environment) {
        steps.figure = request -> request.step() == 20 ? 0.9 : 0.5;
        steps.contest = open -> open.scored(new ContestScores(0.8, 0.6, open.version(), 7), List.of("a doubt"));
        TrainResult result = start(environment).trainModel(withChampion(request(40, 20, 0, 1)));
        assertThat(steps.calls).endsWith("publish 1", "contest with file:/store/model-1-20", "FINISHED");
        assertThat(result.contest()).contains(new ContestScores(0.8, 0.6, "3", 7));
        assertThat(steps.trackedContest.flatMap(Contest::scores)).isEqualTo(result.contest());
        assertThat(result.warnings()).containsExactly("a doubt");
    }

    @Test
    void aChampionThatCannotBeScoredDoesNotFailTheTraining(TestWorkflowEnvironment environment) {
        steps.contest = open -> {
            throw ErrorType.toFailure(FlowCutException.missingModel(open.folder(), "no model.json"));
        };
        TrainResult result = start(environment).trainModel(withChampion(request(20, 0, 0, 1)));
        assertThat(result.contest()).isEmpty();
        assertThat(steps.trackedContest.orElseThrow().obstacle()).contains("no model.json");
    }

    @Test
    void whenTheLastValidationVideoExpiresTheLastModelIsKeptWithoutMetrics(TestWorkflowEnvironment environment) {
        steps.segments = request -> request.step() < 40 ? 3 : 0;
        steps.warnings = List.of("left out of the validation");
        TrainResult result = start(environment).trainModel(withChampion(request(60, 20, 1, 2)));
        assertThat(steps.published.rounds()).hasSize(1);
        assertThat(steps.bestRound().model().step()).isEqualTo(60);
        assertThat(steps.bestRound().model().validation()).isEmpty();
        assertThat(result.warnings()).containsExactly("left out of the validation");
        assertThat(steps.trackedContest.orElseThrow().obstacle()).contains("no validation videos");
    }

    @Test
    void endsEarlyWhenValidationGetsNoBetter(TestWorkflowEnvironment environment) {
        steps.figure = request -> request.step() <= 40 ? request.step() / 100.0 : 0.3;
        start(environment).trainModel(request(1000, 20, 3, 1));
        assertThat(steps.bestRound().early()).isTrue();
        assertThat(steps.bestRound().steps()).isEqualTo(100);
        assertThat(steps.bestRound().model().step()).isEqualTo(40);
    }

    @Test
    void theScoreOnHeldBackTracksChoosesTheModelStopsTheRoundsAndFailsAPoorOne(TestWorkflowEnvironment environment) {
        steps.score = request -> Optional.of(request.step() == 20 ? 0.4 : 0.3);
        TrainingRequest plain = request(1000, 20, 2, 5);
        TrainingConfig checked =
                Settings.with(plain.config(), Map.of("rounds", new RoundsConfig(5, 0.5, 0.3, 0.55, false, 0)));

        TrainResult result = start(environment).trainModel(Settings.with(plain, Map.of("config", checked)));

        assertThat(steps.published.rounds()).extracting(RoundResult::steps).containsExactly(80L, 80L);
        assertThat(steps.bestRound().model().step()).isEqualTo(20);
        assertThat(result.warnings()).singleElement().asString().contains("fails its check", "0.40");
    }

    @Test
    void intervalsThatEndByThemselvesGoOn(TestWorkflowEnvironment environment) {
        steps.intervalSteps = 30;
        start(environment).trainModel(request(100, 0, 0, 1));
        assertThat(steps.bestRound().steps()).isEqualTo(100);
        assertThat(steps.calls).contains("train 1 0-100", "train 1 30-100", "train 1 60-100", "train 1 90-100");
    }

    @Test
    void halvesTheRateTwiceWhenTheLossIsNotFinite(TestWorkflowEnvironment environment) {
        steps.bad.set(2);
        start(environment).trainModel(request(40, 0, 0, 1));
        assertThat(steps.bestRound().setbacks()).isEqualTo(2);
        assertThat(steps.rates).containsExactly(1.0, 0.5, 0.25);
        assertThat(steps.calls).contains("train 1 0-40", "train 1 20-40");
    }

    @Test
    void failsWithItsCauseWhenTheLossIsNeverFinite(TestWorkflowEnvironment environment) {
        steps.bad.set(3);
        TrainModel workflow = start(environment);
        assertThatThrownBy(() -> workflow.trainModel(request(40, 0, 0, 1)))
                .isInstanceOf(WorkflowFailedException.class)
                .satisfies(thrown -> assertThat(FailureCause.of(thrown))
                        .isEqualTo(new FailureCause(
                                "Diverged",
                                "training diverged: step 30: the loss is NaN, after 2 halvings of the learning rate;"
                                        + " try a smaller training.learningRate than "
                                        + TrainingLoopConfig.DEFAULT.learningRate())));
        assertThat(steps.calls.getLast()).startsWith("FAILED training diverged");
    }

    @Test
    void aRoundCountsOnlyIfItIsBetter(TestWorkflowEnvironment environment) {
        // Two validations a round: the second round is better than the first, the third is not.
        steps.figure = request -> request.data().uri().equals("file:/data/")
                ? 0.4
                : request.data().uri().equals("file:/out/rounds/2/") ? 0.6 : 0.5;
        TrainResult result = start(environment).trainModel(request(20, 0, 0, 5));
        assertThat(steps.published.rounds()).extracting(RoundResult::counts).containsExactly(true, true, false);
        assertThat(result.round()).isEqualTo(2);
        assertThat(steps.calls)
                .contains("predict 2 from file:/store/model-1-20", "predict 3 from file:/store/model-2-20", "publish 2")
                .doesNotContain("prepare 4");
    }

    @Test
    void roundsNeedSomethingToValidateOn(TestWorkflowEnvironment environment) {
        steps.validationSegments = 0;
        TrainModel workflow = start(environment);
        assertThatThrownBy(() -> workflow.trainModel(request(20, 0, 0, 2)))
                .satisfies(thrown ->
                        assertThat(FailureCause.of(thrown).message()).contains("keeps nothing for validation"));
    }

    @Test
    void withoutValidationTheLastModelIsKept(TestWorkflowEnvironment environment) {
        steps.validationSegments = 0;
        start(environment).trainModel(request(100, 20, 2, 1));
        assertThat(steps.bestRound().model().step()).isEqualTo(100);
        assertThat(steps.bestRound().model().validation()).isEmpty();
        assertThat(steps.calls).contains("train 1 0-100").doesNotContain("validate 100");
    }

    @Test
    void goesOnFromWhatTheStoreKeeps(TestWorkflowEnvironment environment) {
        // Killed between the interval to step 40 and its validation.
        RoundState start = RoundState.start(1, 5);
        steps.kept = Optional.of(start.advanced(40, Optional.of(FakeTraining.ref("c")), Optional.empty()));
        start(environment).trainModel(request(60, 20, 0, 1));
        assertThat(steps.calls.subList(2, 6))
                .containsExactly("train 1 40-40", "validate 40", "train 1 40-60", "validate 60");
        assertThat(steps.bestRound().startedMillis()).isEqualTo(5);
    }

    @Test
    void aPauseKeepsACheckpointAndResumes(TestWorkflowEnvironment environment) {
        steps.waitsAt = 37;
        TrainModel workflow = start(environment);
        WorkflowClient.start(workflow::trainModel, request(100, 0, 0, 1));
        await(() -> steps.calls.contains("train 1 0-100"));
        workflow.pause();
        await(() -> workflow.training().step() == 37);
        assertThat(workflow.progress().state()).isEqualTo("paused");
        steps.waitsAt = Long.MAX_VALUE;
        workflow.resume();
        WorkflowStub.fromTyped(workflow).getResult(TrainResult.class);
        assertThat(steps.bestRound().steps()).isEqualTo(100);
        assertThat(steps.calls).contains("train 1 37-100");
    }

    @Test
    void aCancelledTrainingEndsAsCancelledAndTellsTheTrackingServer(TestWorkflowEnvironment environment) {
        steps.waitsAt = 37;
        TrainModel workflow = start(environment);
        WorkflowClient.start(workflow::trainModel, request(100, 0, 0, 1));
        await(() -> steps.calls.contains("train 1 0-100"));
        WorkflowStub stub = WorkflowStub.fromTyped(workflow);
        // The test server hangs when an activity ends while it is cancelled, as the first call to MLflow might.
        await(() -> environment.getWorkflowClient().fetchHistory("training").getEvents().stream()
                        .filter(HistoryEvent::hasActivityTaskCompletedEventAttributes)
                        .count()
                == 4);
        stub.cancel();
        assertThatThrownBy(() -> stub.getResult(TrainResult.class))
                .isInstanceOf(WorkflowFailedException.class)
                .hasCauseInstanceOf(CanceledFailure.class);
        assertThat(steps.calls.getLast()).startsWith("KILLED ");
        assertThat(steps.calls).doesNotContain("publish 1");
    }

    @Test
    @Tag("slow")
    void aLongTrainingContinuesAsNew(TestWorkflowEnvironment environment) {
        steps.intervalSteps = 1;
        TrainModel workflow = start(environment);
        workflow.trainModel(request(300, 0, 0, 1));
        assertThat(steps.bestRound().steps()).isEqualTo(300);
        assertThat(environment.getWorkflowClient().fetchHistory("training").getEvents())
                .hasSizeLessThan(2000);
        assertThat(steps.calls.stream().filter(call -> call.startsWith("train ")))
                .hasSize(300);
    }

    @Test
    void theIdIsThatOfWhatIsAsked() {
        TrainingRequest request = request(100, 0, 0, 1);
        assertThat(WorkflowIds.training(request))
                .isEqualTo(WorkflowIds.training(request(100, 0, 0, 1)))
                .isNotEqualTo(WorkflowIds.training(request(101, 0, 0, 1)))
                .startsWith("flowcut-training-t-");
    }

    /** Writes the histories that ReplayTest replays; see HistoryRecorder. */
    @Test
    @EnabledIfSystemProperty(named = "flowcut.record", matches = "true")
    void record(TestWorkflowEnvironment environment) throws IOException {
        steps.bad.set(1);
        steps.waitsAt = 37;
        steps.figure = request -> request.data().uri().equals("file:/data/") ? 0.4 : 0.3;
        TrainModel workflow = start(environment);
        WorkflowClient.start(workflow::trainModel, request(60, 40, 5, 2));
        await(() -> steps.calls.contains("train 1 20-40"));
        workflow.pause();
        await(() -> workflow.training().step() == 37);
        steps.waitsAt = Long.MAX_VALUE;
        workflow.resume();
        WorkflowStub.fromTyped(workflow).getResult(TrainResult.class);
        Histories.write("training", environment.getWorkflowClient().fetchHistory("training"));
    }

    @Test
    @EnabledIfSystemProperty(named = "flowcut.record", matches = "true")
    void recordAContest(TestWorkflowEnvironment environment) throws IOException {
        steps.figure = request -> 1.0;
        steps.ap = request -> Optional.of(request.step() == 40 ? 0.97 : 0.65);
        start(environment).trainModel(withChampion(request(60, 20, 0, 1)));
        Histories.write("training-contest", environment.getWorkflowClient().fetchHistory("training"));
    }

    private static void await(BooleanSupplier condition) {
        long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).isLessThan(end);
            try {
                TimeUnit.MILLISECONDS.sleep(10);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
