package io.flowcut.workflows.released;

import io.flowcut.workflows.training.TrainingControls;
import io.flowcut.workflows.training.TrainingRequest;
import io.flowcut.workflows.training.TrainingResult;
import io.temporal.workflow.WorkflowInterface;
import io.temporal.workflow.WorkflowMethod;

/** Trains a model on a dataset: stage 3 of the method, in one round or in several of self-training. */
@WorkflowInterface
public interface TrainingWorkflow extends TrainingControls {
    @WorkflowMethod
    TrainingResult trainModel(TrainingRequest request);
}
