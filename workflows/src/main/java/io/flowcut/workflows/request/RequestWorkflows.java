package io.flowcut.workflows.request;

import io.flowcut.workflows.Progress;
import io.flowcut.workflows.api.AssembleResult;
import io.flowcut.workflows.api.LabelResult;
import io.flowcut.workflows.api.SelfTrainControls;
import io.flowcut.workflows.api.SelfTrainResult;
import io.flowcut.workflows.api.TrainResult;
import io.flowcut.workflows.dataset.LabellingControls;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.training.TrainingControls;
import io.flowcut.workflows.training.TrainingRequest;
import io.temporal.workflow.QueryMethod;
import io.temporal.workflow.WorkflowInterface;
import io.temporal.workflow.WorkflowMethod;
import org.jspecify.annotations.Nullable;

/**
 * The workflows of {@link io.flowcut.workflows.api} as workers know them. A request may come from any language: it is taken as
 * whatever JSON it is, and an activity says what is wrong with it. A workflow that cannot read its request would never end.
 */
final class RequestWorkflows {
    private RequestWorkflows() {}

    /** {@link io.flowcut.workflows.api.LabelVideos}. */
    @WorkflowInterface
    public interface LabelVideos extends LabellingControls {
        /** @param rest where an earlier run of the workflow stopped; null for the first */
        @WorkflowMethod
        LabelResult labelVideos(Object request, @Nullable OpenedLabels rest);
    }

    /** {@link io.flowcut.workflows.api.AssembleDataset}. */
    @WorkflowInterface
    public interface AssembleDataset {
        @WorkflowMethod
        AssembleResult assembleDataset(Object request);

        @QueryMethod
        Progress progress();
    }

    /** {@link io.flowcut.workflows.api.TrainModel}. */
    @WorkflowInterface
    public interface TrainModel extends TrainingControls {
        /** @param rest where an earlier run of the workflow stopped; null for the first */
        @WorkflowMethod
        TrainResult trainModel(Object request, @Nullable TrainingRequest rest);
    }

    /** {@link io.flowcut.workflows.api.SelfTrain}. */
    @WorkflowInterface
    public interface SelfTrain extends SelfTrainControls {
        @WorkflowMethod
        SelfTrainResult selfTrain(Object request);
    }
}
