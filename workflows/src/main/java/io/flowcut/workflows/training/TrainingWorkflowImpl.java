package io.flowcut.workflows.training;

import io.flowcut.workflows.Memos;
import io.flowcut.workflows.Restarts;

/** Finishes the trainings that the commands of 0.5.0 and earlier have started. Today they start {@code TrainModel}. */
public final class TrainingWorkflowImpl extends Training implements TrainingWorkflow {
    @Override
    public TrainingResult trainModel(TrainingRequest request) {
        return run(request, Memos::continueAsNew, Restarts::beginAgain);
    }
}
