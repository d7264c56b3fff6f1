package io.flowcut.workflows.request;

import io.flowcut.workflows.ActivityStubs;
import io.flowcut.workflows.Progress;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.api.AssembleResult;
import io.flowcut.workflows.api.LabelResult;
import io.flowcut.workflows.api.SelectControls;
import io.flowcut.workflows.api.SelectResult;
import io.flowcut.workflows.api.SelfTrainControls;
import io.flowcut.workflows.api.SelfTrainResult;
import io.flowcut.workflows.api.TrainResult;
import io.flowcut.workflows.dataset.LabellingControls;
import io.flowcut.workflows.dataset.LabellingOverview;
import io.flowcut.workflows.error.FailureCause;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.select.OpenedSelection;
import io.flowcut.workflows.select.ScanState;
import io.flowcut.workflows.select.SelectionOverview;
import io.flowcut.workflows.training.TrainingControls;
import io.flowcut.workflows.training.TrainingRequest;
import io.temporal.failure.ActivityFailure;
import io.temporal.failure.ApplicationFailure;
import io.temporal.failure.TemporalFailure;
import io.temporal.workflow.CancellationScope;
import io.temporal.workflow.QueryMethod;
import io.temporal.workflow.Workflow;
import io.temporal.workflow.WorkflowInterface;
import io.temporal.workflow.WorkflowMethod;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The workflows of {@link io.flowcut.workflows.api} as workers know them. A request may come from any language: it is taken as
 * whatever JSON it is, and an activity says what is wrong with it. A workflow that cannot read its request would never end.
 */
final class RequestWorkflows {
    static final ActivityStubs<RequestActivities> REQUESTS = activities(RequestActivities.class);

    private RequestWorkflows() {}

    static <A> ActivityStubs<A> activities(Class<A> type) {
        return ActivityStubs.on(TaskQueues.CPU, type, /* heartbeatSeconds= */ 60);
    }

    /** Does the work of a workflow, which fails with the cause of a step that fails. */
    static <T> T run(Supplier<T> work) {
        Workflow.setCurrentDetails("Checking the request");
        try {
            return work.get();
        } catch (ActivityFailure e) {
            throw withItsCause(e);
        }
    }

    /**
     * The failure of a workflow that was not cancelled, with the type and line of what has failed. It is final: callers in any language see the
     * cause first, and another attempt would do no more than the steps have tried.
     */
    static ApplicationFailure withItsCause(TemporalFailure failure) {
        CancellationScope.throwCanceled();
        FailureCause cause = FailureCause.of(failure);
        return ApplicationFailure.newNonRetryableFailureWithCause(cause.message(), cause.type(), failure);
    }

    @WorkflowInterface
    public interface LabelVideos extends LabellingControls {
        /** @param rest where an earlier run of the workflow stopped, or what a command or a parent has opened already; else null */
        @WorkflowMethod
        LabelResult labelVideos(Object request, @Nullable OpenedLabels rest);

        @QueryMethod(name = LabellingOverview.QUERY)
        LabellingOverview overview();
    }

    @WorkflowInterface
    public interface SelectClips extends SelectControls {
        /**
         * @param opened what a command, a parent or an earlier run of the workflow has opened already; else null
         * @param earlier where that earlier run stopped; else null
         * @return null where a self-training only has its videos scanned
         */
        @WorkflowMethod
        @Nullable
        SelectResult selectClips(Object request, @Nullable OpenedSelection opened, @Nullable ScanState earlier);

        @QueryMethod(name = SelectionOverview.QUERY)
        SelectionOverview overview();
    }

    @WorkflowInterface
    public interface AssembleDataset {
        @WorkflowMethod
        AssembleResult assembleDataset(Object request);

        @QueryMethod
        Progress progress();
    }

    @WorkflowInterface
    public interface TrainModel extends TrainingControls {
        /** @param rest where an earlier run of the workflow stopped, or what a command or a parent has opened already; else null */
        @WorkflowMethod
        TrainResult trainModel(Object request, @Nullable TrainingRequest rest);
    }

    @WorkflowInterface
    public interface SelfTrain extends SelfTrainControls {
        @WorkflowMethod
        SelfTrainResult selfTrain(Object request);
    }
}
