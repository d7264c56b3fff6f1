package io.flowcut.workflows.training;

import io.flowcut.workflows.Memos;

/** Trains a model by a request that names all settings. */
public final class TrainingWorkflowImpl extends Training implements TrainingWorkflow {
    @Override
    public TrainingResult trainModel(TrainingRequest request) {
        return run(request, Memos::continueAsNew);
    }
}
