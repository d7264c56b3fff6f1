package io.flowcut.workflows.api;

import io.temporal.workflow.WorkflowInterface;
import io.temporal.workflow.WorkflowMethod;

/**
 * Labels videos, trains a model on these labels, and labels the videos again with it. Started on the task queue {@link
 * io.flowcut.workflows.TaskQueues#CPU}; its stages are its children.
 */
@WorkflowInterface
public interface SelfTrain extends SelfTrainControls {
    @WorkflowMethod
    SelfTrainResult selfTrain(SelfTrainRequest request);
}
