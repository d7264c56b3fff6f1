package io.flowcut.workflows.training;

import io.flowcut.workflows.ActivityStubs;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.Progress;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.WorkflowStatus;
import io.flowcut.workflows.WorkflowStatus.Details;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FailureCause;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.training.TrackingActivities.Stage;
import io.flowcut.workflows.training.TrackingActivities.Tracked;
import io.flowcut.workflows.training.TrackingActivities.TrackingRequest;
import io.flowcut.workflows.training.TrainingActivities.DataRequest;
import io.flowcut.workflows.training.TrainingActivities.LabelsRequest;
import io.flowcut.workflows.training.TrainingActivities.PublishRequest;
import io.flowcut.workflows.training.TrainingActivities.RoundRequest;
import io.flowcut.workflows.training.TrainingRequest.TrainingState;
import io.temporal.failure.ActivityFailure;
import io.temporal.failure.TemporalFailure;
import io.temporal.workflow.Async;
import io.temporal.workflow.CancellationScope;
import io.temporal.workflow.Promise;
import io.temporal.workflow.Workflow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * Rounds of training. The first learns from the dataset; each later one from the predictions of the one before, and
 * counts only if its metrics are better: otherwise it is the last, and the best model is kept.
 */
public abstract class Training implements TrainingControls {
    /** Name of the memo that leads to the run on the tracking server. */
    public static final String RUN_MEMO = "mlflow.run";

    private static final Logger LOG = Workflow.getLogger(Training.class);

    private final WorkflowStatus status = new WorkflowStatus(this::details);
    private final ActivityStubs<TrainingActivities> trainer = activities(TrainingActivities.class, TaskQueues.TRAINING);
    private final ActivityStubs<TrainingActivities> cpu = activities(TrainingActivities.class, TaskQueues.CPU);
    private final ActivityStubs<TrackingActivities> tracking = activities(TrackingActivities.class, TaskQueues.CPU);
    private final List<RoundResult> finished = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private Optional<RoundTraining> training = Optional.empty();
    private Optional<TrainingConfig> config = Optional.empty();
    private Optional<TrainingRequest> begun = Optional.empty();
    private Promise<Void> tracked = Workflow.newPromise(null);
    private Optional<String> runUrl = Optional.empty();
    private String title = "Training a model";

    /** Goes on with the training in a new run of this workflow, whose history is empty; does not return. */
    protected abstract void continueAsNew(TrainingRequest rest);

    /** Trains the model; the whole of the workflow, or the rest of it. */
    protected final TrainingResult run(TrainingRequest request) {
        title = "Training " + Markdown.code(request.name()) + " on " + Markdown.longCode(request.dataset());
        status.begin(Optional.of(request.name()), request.searchAttributes());
        config = Optional.of(request.config());
        try {
            TrainingResult result = train(request);
            status.end("done");
            return result;
        } catch (TemporalFailure e) {
            abandon(e);
            // A cancelled workflow ends as cancelled, whichever of its activities said so first.
            CancellationScope.throwCanceled();
            status.end("failed");
            throw e;
        }
    }

    /** Tells MLflow of the end, also when everything else is cancelled. */
    private void abandon(TemporalFailure failure) {
        if (training.isEmpty()) {
            return;
        }
        Stage stage = CancellationScope.current().isCancelRequested() ? Stage.KILLED : Stage.FAILED;
        String cause = FailureCause.of(failure).message();
        Workflow.newDetachedCancellationScope(() -> {
                    try {
                        trackEnd(stage, cause);
                    } catch (ActivityFailure e) {
                        LOG.warn("MLflow was not told: {}", FailureCause.of(e).message());
                    }
                })
                .run();
    }

    private TrainingResult train(TrainingRequest request) {
        TrainingState state = request.resumeFrom().orElseGet(() -> begin(request));
        status.resumeClock(state.startedMillis());
        finished.addAll(state.finished());
        begun = Optional.of(request.resumingFrom(state));
        TrainingData data = state.data();
        RoundState round = state.round();
        while (true) {
            RoundTraining rounds = new RoundTraining(request, data, round, trainer, status, this::track);
            training = Optional.of(rounds);
            track();
            if (!rounds.run()) {
                status.awaitRunning();
                continueAsNew(soFar());
            }
            RoundResult result =
                    result(data, rounds.state(), request.config().loop().steps());
            finished.add(result);
            if (!result.counts() || finished.size() >= request.config().rounds().count()) {
                return publish(request, state.first());
            }
            int next = finished.size() + 1;
            status.stage("predict");
            status.awaitRunning();
            data = trainer.to("Predict the pseudo-labels of round " + next)
                    .predictLabels(new LabelsRequest(
                            data,
                            request.config(),
                            result.model().files(),
                            next,
                            request.output() + "rounds/" + next + "/"));
            round = prepare(request, data, next);
        }
    }

    private TrainingState begin(TrainingRequest request) {
        status.stage("prepare");
        status.awaitRunning();
        TrainingData data = cpu.to("Open the dataset").openData(new DataRequest(request.dataset(), request.config()));
        if (request.config().rounds().count() > 1 && data.validationSegments() == 0) {
            throw ErrorType.toFailure(FlowCutException.badInput(
                    request.dataset(),
                    "keeps nothing for validation, and rounds.count is "
                            + request.config().rounds().count()
                            + "; a further round counts only if validation becomes better"));
        }
        RoundState round = prepare(request, data, 1);
        return new TrainingState(status.startedMillis(), round.startedMillis(), data, data, round, List.of());
    }

    private RoundState prepare(TrainingRequest request, TrainingData data, int number) {
        RoundState start = RoundState.start(number, Workflow.currentTimeMillis());
        return cpu.to("Prepare round " + number).prepareRound(new RoundRequest(data, request.config(), start));
    }

    /** What was asked for, with how far it is now. */
    private TrainingRequest soFar() {
        TrainingRequest request = begun.orElseThrow();
        TrainingState from = request.resumeFrom().orElseThrow();
        RoundTraining round = training.orElseThrow();
        return request.resumingFrom(new TrainingState(
                status.startedMillis(), from.begunMillis(), from.first(), round.data(), round.state(), finished));
    }

    /** Brings MLflow up to date beside the training; while one call is under way the next is left out. */
    private void track() {
        if (tracked.isCompleted()) {
            tracked = Async.function(
                            tracking.to("Update the MLflow run")::bringUpToDate,
                            new TrackingRequest(soFar(), Stage.RUNNING, ""))
                    .handle((told, failure) -> {
                        if (failure == null) {
                            noteRun(told);
                        }
                        return null;
                    });
        }
    }

    private Tracked trackEnd(Stage stage, String cause) {
        tracked.get();
        Tracked told = tracking.to("End the MLflow run").bringUpToDate(new TrackingRequest(soFar(), stage, cause));
        noteRun(told);
        return told;
    }

    /** The workflow leads to the run, as the run does to the workflow. */
    private void noteRun(Tracked told) {
        if (told.runUrl().isPresent() && !runUrl.equals(told.runUrl())) {
            runUrl = told.runUrl();
            Workflow.upsertMemo(Map.of(RUN_MEMO, runUrl.get()));
            status.show();
        }
    }

    private RoundResult result(TrainingData data, RoundState state, int steps) {
        TrainedModel model = state.best().orElseThrow();
        boolean counts = model.betterThan(best().map(RoundResult::model));
        return new RoundResult(
                state.round(),
                data,
                state.startedMillis(),
                Workflow.currentTimeMillis(),
                state.step(),
                state.step() < steps,
                state.setbacks(),
                model,
                state.last(),
                state.checkpoint().orElseThrow(),
                state.report(),
                counts);
    }

    /** The last round that counts. */
    private Optional<RoundResult> best() {
        return finished.stream().filter(RoundResult::counts).reduce((first, second) -> second);
    }

    private TrainingResult publish(TrainingRequest request, TrainingData first) {
        status.stage("publish");
        status.awaitRunning();
        int best = best().orElseThrow().round();
        String model = cpu.to("Publish the model of round " + best)
                .publishModel(new PublishRequest(
                        request.name(),
                        Workflow.getInfo().getWorkflowId(),
                        request.config(),
                        finished,
                        best,
                        request.output()));
        try {
            trackEnd(Stage.FINISHED, "").trouble().ifPresent(warnings::add);
        } catch (ActivityFailure e) {
            CancellationScope.throwCanceled();
            // The model is there; that MLflow was not told is no reason to fail.
            warnings.add("tracking: " + FailureCause.of(e).message());
        }
        return new TrainingResult(first, finished, best, model, runUrl, warnings);
    }

    private Details details() {
        TrainingProgress now = training();
        List<String> facts = new ArrayList<>();
        if (now.rounds() > 1 && now.round() > 0) {
            facts.add("Self-training round: " + now.round() + " of at most " + now.rounds());
        }
        now.report().ifPresent(step -> facts.add(String.format(Locale.ROOT, "Loss: %.3f", step.loss())));
        now.best()
                .ifPresent(
                        best -> facts.add(String.format(Locale.ROOT, "Best validation AP50: %.1f", 100 * best.ap50())));
        runUrl.ifPresent(url -> facts.add("MLflow run: " + Markdown.longCode(url)));
        return new Details(title, now.progress().done(), now.progress().total(), "step", facts);
    }

    @Override
    public Progress progress() {
        return training().progress();
    }

    @Override
    public TrainingProgress training() {
        long steps = config.map(known -> (long) known.loop().steps()).orElse(0L);
        int rounds = config.map(known -> known.rounds().count()).orElse(0);
        Optional<RoundState> round = training.map(RoundTraining::state);
        long step = round.map(RoundState::step).orElse(0L);
        boolean counted = round.map(state -> finished.size() >= state.round()).orElse(false);
        long done = finished.stream().mapToLong(RoundResult::steps).sum() + (counted ? 0 : step);
        return new TrainingProgress(
                status.progress(done, steps * rounds, (double) done, 0, 0),
                round.map(RoundState::round).orElse(0),
                rounds,
                step,
                steps,
                round.flatMap(RoundState::report),
                round.map(RoundState::setbacks).orElse(0),
                round.flatMap(RoundState::last),
                round.flatMap(RoundState::best).flatMap(TrainedModel::validation),
                runUrl);
    }

    @Override
    public void pause() {
        status.pause();
        training.ifPresent(RoundTraining::interrupt);
    }

    @Override
    public void resume() {
        status.resume();
    }

    private static <A> ActivityStubs<A> activities(Class<A> type, String queue) {
        return ActivityStubs.on(queue, type, Duration.ofSeconds(30), Duration.ofDays(1));
    }
}
