package io.flowcut.workflows.request;

import static io.flowcut.workflows.request.RequestWorkflows.REQUESTS;

import io.flowcut.workflows.ActivityStubs;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.Memos;
import io.flowcut.workflows.Progress;
import io.flowcut.workflows.Restarts;
import io.flowcut.workflows.StagedWorkflow;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.api.TrainResult;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FailureCause;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.training.Contest;
import io.flowcut.workflows.training.RoundResult;
import io.flowcut.workflows.training.RoundState;
import io.flowcut.workflows.training.StepReport;
import io.flowcut.workflows.training.TrackingActivities;
import io.flowcut.workflows.training.TrackingActivities.Stage;
import io.flowcut.workflows.training.TrackingActivities.Tracked;
import io.flowcut.workflows.training.TrackingActivities.TrackingRequest;
import io.flowcut.workflows.training.TrainedModel;
import io.flowcut.workflows.training.TrainingActivities;
import io.flowcut.workflows.training.TrainingActivities.ContestRequest;
import io.flowcut.workflows.training.TrainingActivities.DataRequest;
import io.flowcut.workflows.training.TrainingActivities.LabelsRequest;
import io.flowcut.workflows.training.TrainingActivities.PublishRequest;
import io.flowcut.workflows.training.TrainingActivities.RoundRequest;
import io.flowcut.workflows.training.TrainingData;
import io.flowcut.workflows.training.TrainingProgress;
import io.flowcut.workflows.training.TrainingRequest;
import io.flowcut.workflows.training.TrainingRequest.TrainingState;
import io.flowcut.workflows.training.Validation;
import io.temporal.failure.ActivityFailure;
import io.temporal.failure.TemporalFailure;
import io.temporal.workflow.Async;
import io.temporal.workflow.CancellationScope;
import io.temporal.workflow.Promise;
import io.temporal.workflow.Workflow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Opens the request, and trains in rounds. The first learns from the dataset; each later one from the predictions of the one before, and
 * counts only if its metrics are better: otherwise it is the last, and the best model is kept.
 */
public final class TrainModelImpl extends StagedWorkflow implements RequestWorkflows.TrainModel {
    static final ActivityStubs<TrainingActivities> TRAINER = activities(TrainingActivities.class, TaskQueues.TRAINING);
    private static final Logger LOG = Workflow.getLogger(TrainModelImpl.class);

    private final ActivityStubs<TrainingActivities> cpu = activities(TrainingActivities.class, TaskQueues.CPU);
    private final ActivityStubs<TrackingActivities> tracking = activities(TrackingActivities.class, TaskQueues.CPU);
    private final List<RoundResult> finished = new ArrayList<>();
    private Optional<RoundTraining> training = Optional.empty();
    private Optional<TrainingRequest> begun = Optional.empty();
    private Promise<?> tracked = Workflow.newPromise(null);
    private Optional<String> runUrl = Optional.empty();
    private String title = "Training a model";

    @Override
    public TrainResult trainModel(Object asked, @Nullable TrainingRequest rest) {
        return RequestWorkflows.run(() -> {
            TrainingRequest request =
                    rest == null ? REQUESTS.to("Check the request").openTraining(asked) : rest;
            title = "Training " + Markdown.code(request.name()) + " on " + Markdown.longCode(request.dataset());
            begin(Optional.of(request.name()), request.searchAttributes());
            begun = Optional.of(request);
            return complete(() -> train(asked, request), failure -> {
                if (Restarts.canFix(failure)) {
                    awaitRunning();
                    Restarts.beginAgain(failure, asked, request.fromTheStart());
                }
                abandon(failure);
            });
        });
    }

    /** Tells MLflow of the end, also when everything else is cancelled. */
    private void abandon(TemporalFailure failure) {
        if (training.isEmpty()) {
            return;
        }
        Stage stage = CancellationScope.current().isCancelRequested() ? Stage.KILLED : Stage.FAILED;
        String cause = FailureCause.of(failure).message();
        try {
            Workflow.newDetachedCancellationScope(() -> {
                        findTrainerState(training.orElseThrow());
                        trackEnd(stage, cause);
                    })
                    .run();
        } catch (ActivityFailure e) {
            LOG.warn("MLflow was not told: {}", FailureCause.of(e).message());
        }
    }

    /** A user's trainer that has failed has not returned its last checkpoint, which leads to its curves. */
    private void findTrainerState(RoundTraining round) {
        TrainingRequest request = begun.orElseThrow();
        if (request.config().trainer().named()) {
            round.advanceTo(cpu.to("Find the last checkpoint")
                    .prepareRound(RoundRequest.of(request, round.data(), round.state())));
        }
    }

    private TrainResult train(Object asked, TrainingRequest request) {
        TrainingState state = request.resumeFrom().orElseGet(() -> open(request));
        resumeClock(state.startedMillis());
        finished.addAll(state.finished());
        begun = Optional.of(request.resumingFrom(state));
        TrainingConfig config = request.config();
        TrainingData data = state.data();
        RoundState round = state.round();
        while (true) {
            RoundTraining rounds = new RoundTraining(this, config, data, round, this::handOverTracking);
            training = Optional.of(rounds);
            track();
            if (!rounds.run(this::track)) {
                awaitRunning();
                Memos.continueAsNew(asked, soFar());
            }
            RoundResult result = rounds.result(best().map(RoundResult::model));
            finished.add(result);
            if (!result.counts()
                    || result.model().validation().isEmpty()
                    || finished.size() >= config.rounds().count()) {
                return publish(request, state.first());
            }
            int next = finished.size() + 1;
            enter("predict");
            String output = request.folder("rounds/" + next);
            data = TRAINER.to("Predict the pseudo-labels of round " + next)
                    .predictLabels(
                            new LabelsRequest(data, config, result.model().files(), next, output));
            round = prepare(request, data, next);
        }
    }

    private TrainingState open(TrainingRequest request) {
        enter("prepare");
        TrainingData data = cpu.to("Open the dataset").openData(new DataRequest(request.dataset(), request.config()));
        int rounds = request.config().rounds().count();
        if (rounds > 1 && data.validationSegments() == 0) {
            String cause = "keeps nothing for validation, and rounds.count is " + rounds
                    + "; a further round is kept only if validation improves";
            throw ErrorType.toFailure(FlowCutException.badInput(request.dataset(), cause));
        }
        RoundState round = prepare(request, data, 1);
        return new TrainingState(startedMillis(), round.startedMillis(), data, data, round, List.of());
    }

    private RoundState prepare(TrainingRequest request, TrainingData data, int number) {
        RoundState start = RoundState.start(number, Workflow.currentTimeMillis());
        return cpu.to("Prepare round " + number).prepareRound(RoundRequest.of(request, data, start));
    }

    /** What was asked for, with how far it is now. */
    private TrainingRequest soFar() {
        TrainingRequest request = begun.orElseThrow();
        TrainingState from = request.resumeFrom().orElseThrow();
        RoundTraining round = training.orElseThrow();
        return request.resumingFrom(new TrainingState(
                startedMillis(), from.begunMillis(), from.first(), round.data(), round.state(), finished));
    }

    /** The activity of a user's trainer updates MLflow itself. It waits for the workflow's update, since both would otherwise create the run. */
    private TrainingRequest handOverTracking() {
        tracked.get();
        return soFar();
    }

    /** Brings MLflow up to date beside the training; while one call is under way the next is left out. */
    private void track() {
        if (tracked.isCompleted()) {
            TrackingRequest now = new TrackingRequest(soFar(), Stage.RUNNING, "");
            tracked = Async.function(tracking.to("Update the MLflow run")::bringUpToDate, now)
                    .handle((told, failure) -> failure == null ? noteRun(told) : null);
        }
    }

    private Tracked trackEnd(Stage stage, String cause) {
        tracked.get();
        return noteRun(tracking.to("End the MLflow run").bringUpToDate(new TrackingRequest(soFar(), stage, cause)));
    }

    /** The workflow leads to the run, as the run does to the workflow. */
    private Tracked noteRun(Tracked told) {
        if (told.runUrl().isPresent() && !runUrl.equals(told.runUrl())) {
            runUrl = told.runUrl();
            Workflow.upsertMemo(Map.of("mlflow.run", runUrl.get()));
            show();
        }
        return told;
    }

    /** The last round that counts. */
    private Optional<RoundResult> best() {
        return finished.stream().filter(RoundResult::counts).reduce((first, second) -> second);
    }

    private TrainResult publish(TrainingRequest request, TrainingData first) {
        enter("publish");
        int best = best().orElseThrow().round();
        String id = Workflow.getInfo().getWorkflowId();
        PublishRequest publish =
                new PublishRequest(request.name(), id, request.config(), finished, best, request.output());
        String model = cpu.to("Publish the model of round " + best).publishModel(publish);
        Optional<Contest> contest = request.contest().map(open -> hold(open, request.config(), first));
        begun = begun.map(asked -> asked.with(contest));
        Set<String> warnings = new LinkedHashSet<>();
        finished.forEach(round -> warnings.addAll(round.warnings()));
        contest.ifPresent(held -> warnings.addAll(held.warnings()));
        best().orElseThrow().model().failure(request.config().rounds()).ifPresent(warnings::add);
        try {
            trackEnd(Stage.FINISHED, "").trouble().ifPresent(warnings::add);
        } catch (ActivityFailure e) {
            CancellationScope.throwCanceled();
            // The model is there; that MLflow was not told is no reason to fail.
            warnings.add("tracking: " + FailureCause.of(e).message());
        }
        Optional<Double> ap50 = best().orElseThrow().model().validation().map(Validation::ap50);
        return new TrainResult(
                "done", model, best, ap50, runUrl, List.copyOf(warnings), contest.flatMap(Contest::scores));
    }

    /** The model is in its place by now, so a champion that cannot be scored is no reason to fail. */
    private Contest hold(Contest contest, TrainingConfig config, TrainingData data) {
        TrainedModel model = best().orElseThrow().model();
        if (model.validation().filter(metrics -> metrics.segments() > 0).isEmpty()) {
            return contest.preventedBy("the training run has no validation videos");
        }
        if (!contest.obstacle().isEmpty()) {
            return contest;
        }
        enter("validate");
        try {
            return TRAINER.to("Compare the model with the champion, version " + contest.version())
                    .holdContest(new ContestRequest(data, config, model.files(), contest));
        } catch (ActivityFailure e) {
            CancellationScope.throwCanceled();
            return contest.preventedBy("the comparison with the champion failed: "
                    + FailureCause.of(e).message());
        }
    }

    @Override
    protected Details details() {
        TrainingProgress now = training();
        List<String> facts = new ArrayList<>();
        if (now.rounds() > 1 && now.round() > 0) {
            facts.add("Self-training round: " + now.round() + " of at most " + now.rounds());
        }
        now.report()
                .filter(step -> step.loss() != StepReport.NO_LOSS)
                .ifPresent(step -> facts.add(String.format(Locale.ROOT, "Loss: %.3f", step.loss())));
        Optional<Double> ap50 = now.best().map(best -> 100 * best.ap50());
        ap50.ifPresent(
                best -> facts.add(String.format(Locale.ROOT, "Validation AP50 of the kept model: %.1f%%", best)));
        runUrl.ifPresent(url -> facts.add("MLflow run: " + Markdown.longCode(url)));
        return new Details(title, now.progress().done(), now.progress().total(), "step", facts);
    }

    @Override
    public Progress progress() {
        return training().progress();
    }

    @Override
    public TrainingProgress training() {
        // Only a user's trainer knows how many steps it will take.
        long steps = begun.filter(request -> !request.config().trainer().named())
                .map(request -> request.config().loop().steps())
                .orElse(0);
        int rounds = begun.map(request -> request.config().rounds().count()).orElse(0);
        Optional<RoundState> round = training.map(RoundTraining::state);
        long step = round.map(RoundState::step).orElse(0L);
        boolean counted = round.map(state -> finished.size() >= state.round()).orElse(false);
        long done = finished.stream().mapToLong(RoundResult::steps).sum() + (counted ? 0 : step);
        return new TrainingProgress(
                progress(done, steps * rounds, (double) done, 0, 0),
                round.map(RoundState::round).orElse(0),
                rounds,
                step,
                steps,
                round.flatMap(RoundState::report),
                round.map(RoundState::setbacks).orElse(0),
                round.flatMap(RoundState::last).filter(Validation::hasMetrics),
                round.flatMap(RoundState::best).flatMap(TrainedModel::validation),
                runUrl);
    }

    @Override
    public void pause() {
        super.pause();
        training.ifPresent(RoundTraining::interrupt);
    }

    private static <A> ActivityStubs<A> activities(Class<A> type, String queue) {
        return ActivityStubs.on(queue, type, /* heartbeatSeconds= */ 30, Duration.ofDays(1));
    }
}
