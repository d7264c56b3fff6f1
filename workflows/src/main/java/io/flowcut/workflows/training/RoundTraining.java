package io.flowcut.workflows.training;

import io.flowcut.workflows.ActivityStubs;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.HistoryBudget;
import io.flowcut.workflows.WorkflowStatus;
import io.flowcut.workflows.config.TrainingLoopConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.training.TrainingActivities.LegRequest;
import io.flowcut.workflows.training.TrainingActivities.LegResult;
import io.flowcut.workflows.training.TrainingActivities.ValidationRequest;
import io.temporal.failure.ActivityFailure;
import io.temporal.failure.CanceledFailure;
import io.temporal.workflow.Async;
import io.temporal.workflow.CancellationScope;
import io.temporal.workflow.Promise;
import io.temporal.workflow.Workflow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;

/** The steps of one round: legs of training, validations between them, and what to do when the loss is not finite. */
final class RoundTraining {
    /** How often the rate is halved before the round fails. */
    static final int MOST_SETBACKS = 2;

    /** Leg and validation, and what comes after the round. */
    private static final int EVENTS = 10 * HistoryBudget.EVENTS_PER_ACTIVITY;

    private static final Logger LOG = Workflow.getLogger(RoundTraining.class);

    private final TrainingRequest request;
    private final TrainingData data;
    private final ActivityStubs<TrainingActivities> activities;
    private final WorkflowStatus status;
    private final Runnable legDone;
    private final TrainingLoopConfig loop;
    private RoundState state;
    private Optional<CancellationScope> leg = Optional.empty();

    RoundTraining(
            TrainingRequest request,
            TrainingData data,
            RoundState from,
            ActivityStubs<TrainingActivities> activities,
            WorkflowStatus status,
            Runnable legDone) {
        this.request = request;
        this.legDone = legDone;
        this.data = data;
        this.state = from;
        this.activities = activities;
        this.status = status;
        loop = request.config().loop();
    }

    RoundState state() {
        return state;
    }

    TrainingData data() {
        return data;
    }

    /** Ends the leg at work, which keeps a checkpoint; called when the workflow is paused. */
    void interrupt() {
        leg.ifPresent(CancellationScope::cancel);
    }

    /** Trains; returns whether the round is done. It is not when the history of this run of the workflow grows long. */
    boolean run() {
        while (!done()) {
            if (!HistoryBudget.allows(EVENTS)) {
                return false;
            }
            step();
        }
        return true;
    }

    private boolean done() {
        return state.best().isPresent() && (judgedAt(state.step()) && (state.step() >= loop.steps() || early()));
    }

    /** Whether validation has not become better for too long. */
    private boolean early() {
        return loop.patience() > 0 && state.stale() >= loop.patience();
    }

    /** Without a validation side the model of the end is judged as well, by nothing. */
    private boolean judgedAt(long step) {
        return data.validationSegments() > 0
                ? state.last().filter(last -> last.step() == step).isPresent()
                : state.best().filter(best -> best.step() == step).isPresent();
    }

    /** The next step that a model is validated at. */
    private long nextStop() {
        if (loop.validationSteps() == 0 || data.validationSegments() == 0) {
            return loop.steps();
        }
        long next = (state.step() / loop.validationSteps() + 1) * loop.validationSteps();
        return Math.min(next, loop.steps());
    }

    /** The step to be validated before any other is taken: where a leg was to end and no metric is known yet. */
    private boolean waitsForJudgement() {
        return state.step() > 0
                && !judgedAt(state.step())
                && (state.step() >= loop.steps()
                        || (loop.validationSteps() > 0
                                && data.validationSegments() > 0
                                && state.step() % loop.validationSteps() == 0));
    }

    private void step() {
        status.stage("train");
        status.awaitRunning();
        // A leg of no steps exports the model of a checkpoint that was kept before it could be judged.
        long until = waitsForJudgement() ? state.step() : nextStop();
        runLeg(until).ifPresent(result -> {
            state = result.state();
            legDone.run();
            if (result.trouble().isPresent()) {
                setBack(result.trouble().get());
            } else {
                result.model().ifPresent(this::judge);
            }
        });
    }

    /** A leg in a scope of its own; empty when it was cancelled before it did anything, for a pause. */
    private Optional<LegResult> runLeg(long until) {
        String summary = "Train round " + state.round() + " from step " + state.step() + " towards " + until;
        List<Promise<LegResult>> started = new ArrayList<>();
        CancellationScope scope = Workflow.newCancellationScope(() -> started.add(Async.function(
                activities.to(summary)::trainLeg, new LegRequest(data, request.config(), state, until))));
        leg = Optional.of(scope);
        try {
            scope.run();
            LegResult result = started.get(0).get();
            CancellationScope.throwCanceled();
            return Optional.of(result);
        } catch (ActivityFailure | CanceledFailure e) {
            CancellationScope.throwCanceled();
            if (scope.isCancelRequested()) {
                return Optional.empty();
            }
            throw e;
        } finally {
            leg = Optional.empty();
        }
    }

    private void setBack(String trouble) {
        if (state.setbacks() >= MOST_SETBACKS) {
            throw ErrorType.toFailure(new FlowCutException(
                    ErrorType.DIVERGED,
                    "training diverged: " + trouble + ", after " + MOST_SETBACKS
                            + " halvings of the learning rate; try a smaller training.learningRate than "
                            + loop.learningRate()));
        }
        state = state.setBack();
        LOG.warn("{}; goes on from step {} with {} of the learning rate", trouble, state.step(), state.rateScale());
    }

    private void judge(ArtifactRef model) {
        Optional<Validation> metrics = Optional.empty();
        if (data.validationSegments() > 0) {
            status.stage("validate");
            status.awaitRunning();
            metrics = Optional.of(activities
                    .to("Validate the model of step " + state.step())
                    .validateModel(new ValidationRequest(data, request.config(), model, state.step())));
        }
        state = state.judged(new TrainedModel(state.step(), model, metrics));
    }
}
