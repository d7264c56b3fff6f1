package io.flowcut.workflows.training;

import io.flowcut.workflows.Memos;
import io.temporal.workflow.Workflow;

/** Trains a model by a request that names all settings. */
public final class TrainingWorkflowImpl extends Training implements TrainingWorkflow {
    @Override
    public TrainingResult trainModel(TrainingRequest request) {
        return run(request);
    }

    @Override
    protected void continueAsNew(TrainingRequest rest) {
        Workflow.newContinueAsNewStub(TrainingWorkflow.class, Memos.carriedOver())
                .trainModel(rest);
    }
}
