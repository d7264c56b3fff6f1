package io.flowcut.workflows.request;

import io.flowcut.workflows.ActivityStubs;
import io.flowcut.workflows.api.TrainResult;
import io.flowcut.workflows.training.RoundResult;
import io.flowcut.workflows.training.Training;
import io.flowcut.workflows.training.TrainingRequest;
import io.flowcut.workflows.training.TrainingResult;
import io.flowcut.workflows.training.Validation;
import io.temporal.workflow.Workflow;
import org.jspecify.annotations.Nullable;

/** Understands the request, and trains the model. */
public final class TrainModelImpl extends Training implements RequestWorkflows.TrainModel {
    private final ActivityStubs<RequestActivities> activities = Requests.activities(RequestActivities.class);
    private Object asked = "";

    @Override
    public TrainResult trainModel(Object request, @Nullable TrainingRequest rest) {
        asked = request;
        return Requests.run(() -> {
            TrainingResult trained =
                    run(rest == null ? activities.to("Check the request").openTraining(request) : rest);
            RoundResult best = trained.bestRound();
            return new TrainResult(
                    "done",
                    trained.modelUri(),
                    best.round(),
                    best.model().validation().map(Validation::ap50),
                    trained.runUrl(),
                    trained.warnings());
        });
    }

    @Override
    protected void continueAsNew(TrainingRequest rest) {
        Workflow.continueAsNew(asked, rest);
    }
}
