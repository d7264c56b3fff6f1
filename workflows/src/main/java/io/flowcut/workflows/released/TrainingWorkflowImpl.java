package io.flowcut.workflows.released;

import io.flowcut.workflows.Memos;
import io.flowcut.workflows.Restarts;
import io.flowcut.workflows.training.Training;
import io.flowcut.workflows.training.TrainingRequest;
import io.flowcut.workflows.training.TrainingResult;

/** Finishes the trainings that the commands of 0.5.0 and earlier have started. Today they start {@code TrainModel}. */
public final class TrainingWorkflowImpl extends Training implements TrainingWorkflow {
    @Override
    public TrainingResult trainModel(TrainingRequest request) {
        return run(request, Memos::continueAsNew, Restarts::beginAgain);
    }
}
