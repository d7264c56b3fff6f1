package io.flowcut.workflows.api;

import io.temporal.workflow.WorkflowInterface;
import io.temporal.workflow.WorkflowMethod;

/** Scans recordings, and lists the clips that are worth labelling. Started on the task queue {@link io.flowcut.workflows.TaskQueues#CPU}. */
@WorkflowInterface
public interface SelectClips extends SelectControls {
    @WorkflowMethod
    SelectResult selectClips(SelectRequest request);
}
