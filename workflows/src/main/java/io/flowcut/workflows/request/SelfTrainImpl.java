package io.flowcut.workflows.request;

import io.flowcut.workflows.ActivityStubs;
import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.Progress;
import io.flowcut.workflows.Restarts;
import io.flowcut.workflows.StagedWorkflow;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.api.AssembleResult;
import io.flowcut.workflows.api.Comparison;
import io.flowcut.workflows.api.LabelResult;
import io.flowcut.workflows.api.SelfTrainResult;
import io.flowcut.workflows.api.TrainResult;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.RoundsConfig;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.error.FailureCause;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.request.SelfTrainActivities.Stages;
import io.flowcut.workflows.request.SelfTrainActivities.StagesReached;
import io.flowcut.workflows.select.OpenedSelection;
import io.flowcut.workflows.training.TrackingActivities.Stage;
import io.flowcut.workflows.training.TrackingActivities.Tracked;
import io.flowcut.workflows.training.TrainingActivities;
import io.flowcut.workflows.training.TrainingRequest;
import io.temporal.api.enums.v1.WorkflowIdReusePolicy;
import io.temporal.failure.ActivityFailure;
import io.temporal.failure.CanceledFailure;
import io.temporal.failure.TemporalFailure;
import io.temporal.failure.TimeoutFailure;
import io.temporal.workflow.CancellationScope;
import io.temporal.workflow.ChildWorkflowOptions;
import io.temporal.workflow.ChildWorkflowStub;
import io.temporal.workflow.Promise;
import io.temporal.workflow.SignalExternalWorkflowException;
import io.temporal.workflow.Workflow;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Runs the stages of a self-training as child workflows, and compares the labels of the last one with those of the first. Where only a sample is
 * labelled, all stages are repeated for each round; otherwise the rounds are those of the training.
 */
public final class SelfTrainImpl extends StagedWorkflow implements RequestWorkflows.SelfTrain {
    private static final Logger LOG = Workflow.getLogger(SelfTrainImpl.class);
    private static final int STAGES = SelfTrainStage.values().length;

    /** Long enough for a node to start, or for a busy worker to end an interval of another training. */
    private static final Duration WAIT_FOR_TRAINER = Duration.ofMinutes(15);

    private final ActivityStubs<SelfTrainActivities> activities =
            RequestWorkflows.activities(SelfTrainActivities.class);
    private String title = "Self-training";
    private Optional<SelfTrainStage> finished = Optional.empty();
    private int done;

    @Override
    public SelfTrainResult selfTrain(Object request) {
        return RequestWorkflows.run(() -> {
            Stages stages =
                    activities.to("Check the request and find its videos").openSelfTraining(request);
            title = "Self-training " + Markdown.code(stages.name());
            begin(Optional.of(stages.name()), stages.labels().request().searchAttributes());
            try {
                return complete(() -> run(request, stages), failure -> {
                    if (Restarts.canFix(failure)) {
                        awaitRunning();
                        Restarts.beginAgain(failure, request);
                    }
                    abandon(stages, failure);
                });
            } catch (TemporalFailure e) {
                throw RequestWorkflows.withItsCause(e);
            }
        });
    }

    /** Tells MLflow of the end, also when everything else is cancelled. */
    private void abandon(Stages stages, TemporalFailure failure) {
        Stage end = CancellationScope.current().isCancelRequested() ? Stage.KILLED : Stage.FAILED;
        String cause = FailureCause.of(failure).message();
        Runnable tell = () -> track(new StagesReached(stages, finished, Optional.empty(), end, cause));
        Workflow.newDetachedCancellationScope(tell).run();
    }

    /** Only workers that train need the weights to start from, so one of these is asked before days of labelling. */
    private void checkWeights(NetworkConfig network) {
        if (network.weights().isEmpty()) {
            return;
        }
        try {
            ActivityStubs.on(TaskQueues.TRAINING, TrainingActivities.class, /* heartbeatSeconds= */ 30)
                    .with(options -> options.setScheduleToStartTimeout(WAIT_FOR_TRAINER))
                    .to("Check the weights to start from")
                    .checkWeights(network);
        } catch (ActivityFailure e) {
            if (!(e.getCause() instanceof TimeoutFailure)) {
                throw e;
            }
            LOG.warn("network.weights is not checked yet, since no worker of the queue training has answered");
        }
    }

    private SelfTrainResult run(Object request, Stages stages) {
        checkWeights(stages.training().config().network());
        RoundsConfig rounds = stages.training().config().rounds();
        if (rounds.sample() == 0) {
            return finish(stages, round(request, stages, stages.labels(), stages.training()));
        }
        if (Workflow.getVersion("scans on all workers", Workflow.DEFAULT_VERSION, 1) == 1) {
            scan(request, stages);
        }
        List<String> unlike = List.of();
        for (int round = 1; ; round++) {
            enter("sample");
            done = 0;
            OpenedLabels sample =
                    activities.to("Choose the sample of round " + round).openSample(stages, round, unlike);
            SelfTrainResult made =
                    round(request, stages, sample, stages.training().inOneRound());
            unlike = made.comparison().verdict().orElseThrow().unlike();
            if (unlike.isEmpty() || round == rounds.count()) {
                return finish(stages, made);
            }
            track(new StagesReached(
                    stages, finished, Optional.of(made.comparison().total()), Stage.RUNNING, ""));
        }
    }

    /** Fills the store with the scans that the sample is chosen from. One worker would otherwise scan all videos as it chooses. */
    private void scan(Object request, Stages stages) {
        stage(SelfTrainStage.SCAN);
        track(new StagesReached(stages, finished, Optional.empty(), Stage.RUNNING, ""));
        DatasetRequest all = stages.labels().request();
        OpenedSelection opened = new OpenedSelection(
                stages.name(),
                stages.output(),
                all.manifest(),
                all.videos(),
                Optional.empty(),
                all.searchAttributes(),
                Workflow.currentTimeMillis());
        String id = SelfTrainStage.scanId(Workflow.getInfo().getWorkflowId());
        execute(stages, SelfTrainStage.SCAN, "SelectClips", id, Object.class, request, opened);
    }

    /** Its result has nothing of the parent run in MLflow yet. */
    private SelfTrainResult round(Object request, Stages stages, OpenedLabels first, TrainingRequest asked) {
        LabelResult labels = child(stages, SelfTrainStage.LABEL, LabelResult.class, request, first);
        if (asked.config().rounds().mirroredCopy()) {
            OpenedLabels copy = activities.to("List the mirrored copies").openCopy(stages, first);
            String id = SelfTrainStage.copyId(Workflow.getInfo().getWorkflowId());
            execute(
                    stages,
                    SelfTrainStage.LABEL.label(),
                    SelfTrainStage.LABEL.workflowType(),
                    id,
                    LabelResult.class,
                    request,
                    copy);
        }
        AssembleResult dataset = child(stages, SelfTrainStage.ASSEMBLE, AssembleResult.class, stages.assembly());
        boolean learns = stages.learning().isPresent();
        TrainingRequest opened =
                learns ? activities.to("Look for the model of an earlier round").openLearning(stages, dataset) : asked;
        TrainResult training = child(stages, SelfTrainStage.TRAIN, TrainResult.class, request, opened);
        OpenedLabels again = activities.to("List the videos for the model").openPrediction(stages);
        LabelResult predicted = child(stages, SelfTrainStage.PREDICT, LabelResult.class, request, again);

        // A few frames say nothing of what the model has added.
        Comparison comparison = new Comparison(Comparison.Counts.NONE, List.of(), "");
        if (!learns) {
            enter("compare");
            comparison = activities
                    .to("Compare the model's labels with the first ones")
                    .compareLabels(stages);
        }
        List<String> warnings = Stream.of(
                        labels.warnings(), dataset.warnings(), training.warnings(), predicted.warnings())
                .flatMap(List::stream)
                .toList();
        String state = labels.counts().skippedVideos() > 0 ? labels.state() : predicted.state();
        return new SelfTrainResult(state, labels, dataset, training, predicted, comparison, Optional.empty(), warnings);
    }

    private SelfTrainResult finish(Stages stages, SelfTrainResult last) {
        Optional<Comparison.Counts> changes = stages.learning().isPresent()
                ? Optional.empty()
                : Optional.of(last.comparison().total());
        Tracked tracked = track(new StagesReached(stages, finished, changes, Stage.FINISHED, ""));
        Set<String> warnings = new LinkedHashSet<>(last.warnings());
        tracked.trouble().ifPresent(warnings::add);
        return new SelfTrainResult(
                last.state(),
                last.labels(),
                last.dataset(),
                last.training(),
                last.predicted(),
                last.comparison(),
                tracked.runUrl(),
                List.copyOf(warnings));
    }

    private <R> R child(Stages stages, SelfTrainStage stage, Class<R> type, Object... arguments) {

        stage(stage.label());
        track(new StagesReached(stages, finished, Optional.empty(), Stage.RUNNING, ""));
        R made = execute(
                stages,
                stage.label(),
                stage.workflowType(),
                stage.workflowId(Workflow.getInfo().getWorkflowId()),
                type,
                arguments);
        finished = Optional.of(stage);
        done++;
        return made;
    }

    private <R> R execute(Stages stages, String stage, String workflow, String id, Class<R> type, Object... arguments) {
        awaitRunning();
        ChildWorkflowOptions.Builder options = ChildWorkflowOptions.newBuilder()
                .setWorkflowId(id)
                .setWorkflowIdReusePolicy(WorkflowIdReusePolicy.WORKFLOW_ID_REUSE_POLICY_ALLOW_DUPLICATE)
                .setStaticSummary("The stage " + stage + " of " + Markdown.code(stages.name()));
        ChildWorkflowStub child = Workflow.newUntypedChildWorkflowStub(workflow, options.build());
        Promise<R> result = child.executeAsync(type, arguments);
        // An assembly is short, and cannot be paused.
        if (!stage.equals(SelfTrainStage.ASSEMBLE.label())) {
            child.getExecution().get();
            forwardPauses(id, result);
        }
        return result.get();
    }

    /** Returns when the child has ended, or is being cancelled with this workflow. */
    private void forwardPauses(String child, Promise<?> result) {
        try {
            for (boolean paused = false; ; paused = !paused) {
                boolean told = paused;
                Workflow.await(() -> result.isCompleted() || paused() != told);
                if (result.isCompleted()) {
                    return;
                }
                // By its id alone, for it may have continued as new.
                Workflow.newUntypedExternalWorkflowStub(child).signal(told ? "resume" : "pause");
            }
        } catch (CanceledFailure | SignalExternalWorkflowException e) {
            LOG.debug("{} is ending, and its result says how: {}", child, e.toString());
        }
    }

    /** That MLflow was not told is no reason to fail. */
    private Tracked track(StagesReached reached) {
        try {
            return activities.to("Update the MLflow run").trackSelfTraining(reached);
        } catch (ActivityFailure e) {
            CancellationScope.throwCanceled();
            String trouble = "tracking: " + FailureCause.of(e).message();
            return new Tracked(Optional.empty(), Optional.of(trouble));
        }
    }

    @Override
    protected Details details() {
        String finishedStages = "Finished: " + done + " of " + STAGES + " stages";
        String where = " (child workflows show their progress and time left)";
        return new Details(title, 0, 0, "stage", List.of(finishedStages + where));
    }

    @Override
    public Progress progress() {
        // The stages take such different times that their number says nothing of the time left.
        Progress now = progress(0, 0, 0, 0, 0);
        return new Progress(now.stage(), now.state(), done, STAGES, 0, -1, 0, 0, GpuUse.NONE);
    }
}
