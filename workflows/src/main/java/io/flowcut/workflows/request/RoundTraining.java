package io.flowcut.workflows.request;

import io.flowcut.workflows.ActivityStubs;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.HistoryBudget;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.StagedWorkflow;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.config.TrainingLoopConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.training.RoundResult;
import io.flowcut.workflows.training.RoundState;
import io.flowcut.workflows.training.TrainedModel;
import io.flowcut.workflows.training.TrainingActivities;
import io.flowcut.workflows.training.TrainingActivities.IntervalRequest;
import io.flowcut.workflows.training.TrainingActivities.IntervalResult;
import io.flowcut.workflows.training.TrainingActivities.ValidationRequest;
import io.flowcut.workflows.training.TrainingData;
import io.flowcut.workflows.training.TrainingRequest;
import io.flowcut.workflows.training.Validation;
import io.temporal.failure.ActivityFailure;
import io.temporal.failure.CanceledFailure;
import io.temporal.workflow.Async;
import io.temporal.workflow.CancellationScope;
import io.temporal.workflow.Promise;
import io.temporal.workflow.Workflow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;

/** The steps of one round: intervals of training, validations between them, and what to do when the loss is not finite. */
final class RoundTraining {
    /** How often the rate is halved before the round fails. */
    static final int MOST_SETBACKS = 2;

    /** Interval and validation, and what comes after the round. */
    private static final int EVENTS = 10 * HistoryBudget.EVENTS_PER_ACTIVITY;

    private static final Logger LOG = Workflow.getLogger(RoundTraining.class);

    private final StagedWorkflow workflow;
    private final TrainingConfig config;
    private final TrainingData data;
    private final TrainingLoopConfig loop;
    private final Supplier<TrainingRequest> soFar;
    private RoundState state;
    private Optional<CancellationScope> interval = Optional.empty();

    /** @param soFar gives the request that a user's trainer is run with */
    RoundTraining(
            StagedWorkflow workflow,
            TrainingConfig config,
            TrainingData data,
            RoundState from,
            Supplier<TrainingRequest> soFar) {
        this.soFar = soFar;
        this.workflow = workflow;
        this.config = config;
        this.data = data;
        loop = config.loop();
        state = from;
    }

    RoundState state() {
        return state;
    }

    TrainingData data() {
        return data;
    }

    /** Takes a state that a failed trainer has left in the store. */
    void advanceTo(RoundState stored) {
        state = stored;
    }

    /** Ends the interval at work, which keeps a checkpoint; called when the workflow is paused. */
    void interrupt() {
        interval.ifPresent(CancellationScope::cancel);
    }

    /** Trains; returns whether the round is done. It is not when the history of this run of the workflow grows long. */
    boolean run(Runnable intervalDone) {
        while (!done()) {
            if (!HistoryBudget.allows(EVENTS)) {
                return false;
            }
            workflow.enter("train");
            runInterval().ifPresent(result -> {
                state = result.state();
                intervalDone.run();
                if (result.trouble().isPresent()) {
                    setBack(result.trouble().get());
                } else {
                    result.model().ifPresent(this::judge);
                }
            });
        }
        return true;
    }

    /** The round that is done, given the best model of the rounds before. */
    RoundResult result(Optional<TrainedModel> earlier) {
        TrainedModel model = state.best().orElseThrow();
        return new RoundResult(
                state.round(),
                data,
                state.startedMillis(),
                Workflow.currentTimeMillis(),
                state.step(),
                !hasAllSteps(),
                state.setbacks(),
                model,
                state.last(),
                state.checkpoint().orElseThrow(),
                state.report(),
                model.betterThan(earlier));
    }

    private boolean done() {
        boolean stale = loop.patience() > 0 && state.stale() >= loop.patience();
        return state.best().isPresent() && isJudged() && (hasAllSteps() || stale);
    }

    /** A user's trainer decides that itself, and has a model only at its end. */
    private boolean hasAllSteps() {
        return config.trainer().named() || state.step() >= loop.steps();
    }

    /** Whether the model of the present step was validated, or kept without metrics where the dataset has no validation side. */
    private boolean isJudged() {
        return data.validationSegments() > 0
                ? state.last().filter(last -> last.step() == state.step()).isPresent()
                : state.best().filter(best -> best.step() == state.step()).isPresent();
    }

    /** The next step whose model is to be judged. */
    private long nextStop() {
        long interval = data.validationSegments() > 0 ? loop.validationSteps() : 0;
        boolean due = state.step() >= loop.steps() || (interval > 0 && state.step() % interval == 0);
        if (state.step() > 0 && due && !isJudged()) {
            // An interval of no steps exports the model of a checkpoint that was kept before it could be judged.
            return state.step();
        }
        return interval == 0 ? loop.steps() : Math.min((state.step() / interval + 1) * interval, loop.steps());
    }

    /** An interval in a scope of its own; empty when it was cancelled before it did anything, for a pause. */
    private Optional<IntervalResult> runInterval() {
        Supplier<Promise<IntervalResult>> start = config.trainer().named() ? trainerStart() : this::startSteps;
        List<Promise<IntervalResult>> started = new ArrayList<>();
        CancellationScope scope = Workflow.newCancellationScope(() -> started.add(start.get()));
        interval = Optional.of(scope);
        try {
            scope.run();
            IntervalResult result = started.get(0).get();
            CancellationScope.throwCanceled();
            return Optional.of(result);
        } catch (ActivityFailure | CanceledFailure e) {
            CancellationScope.throwCanceled();
            if (scope.isCancelRequested()) {
                return Optional.empty();
            }
            throw e;
        } finally {
            interval = Optional.empty();
        }
    }

    private Promise<IntervalResult> startSteps() {
        IntervalRequest request = new IntervalRequest(data, config, state, nextStop());
        String summary = "Train round " + state.round() + " from step " + state.step() + " towards " + request.until();
        return Async.function(TrainModelImpl.TRAINER.to(summary)::trainInterval, request);
    }

    /** A user's trainer is one activity, however long it takes, since starting its process again would cost time. */
    private Supplier<Promise<IntervalResult>> trainerStart() {
        TrainingRequest request = soFar.get();
        workflow.awaitRunning();
        TrainingActivities trainer = ActivityStubs.on(
                        TaskQueues.TRAINING, TrainingActivities.class, /* heartbeatSeconds= */ 30)
                .to("Run the trainer " + Markdown.code(config.trainer().name()) + " for round " + state.round());
        return () -> Async.function(trainer::runTrainer, request);
    }

    private void setBack(String trouble) {
        if (state.setbacks() >= MOST_SETBACKS) {
            String message = "training diverged: " + trouble + ", after " + MOST_SETBACKS
                    + " halvings of the learning rate; try a smaller training.learningRate than " + loop.learningRate();
            throw ErrorType.toFailure(new FlowCutException(ErrorType.DIVERGED, message));
        }
        state = state.setBack();
        LOG.warn("{}; resuming from step {} with {} of the learning rate", trouble, state.step(), state.rateScale());
    }

    private void judge(ArtifactRef model) {
        Optional<Validation> metrics = Optional.empty();
        if (data.validationSegments() > 0) {
            workflow.enter("validate");
            metrics = Optional.of(TrainModelImpl.TRAINER
                    .to("Validate the model of step " + state.step())
                    .validateModel(new ValidationRequest(data, config, model, state.step())));
        }
        state = state.judged(model, metrics);
    }
}
