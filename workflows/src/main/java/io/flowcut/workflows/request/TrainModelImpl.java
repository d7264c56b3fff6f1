package io.flowcut.workflows.request;

import static io.flowcut.workflows.request.RequestWorkflows.REQUESTS;

import io.flowcut.workflows.Memos;
import io.flowcut.workflows.Restarts;
import io.flowcut.workflows.api.TrainResult;
import io.flowcut.workflows.training.RoundResult;
import io.flowcut.workflows.training.Training;
import io.flowcut.workflows.training.TrainingRequest;
import io.flowcut.workflows.training.TrainingResult;
import io.flowcut.workflows.training.Validation;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Understands the request, and trains the model. */
public final class TrainModelImpl extends Training implements RequestWorkflows.TrainModel {
    @Override
    public TrainResult trainModel(Object request, @Nullable TrainingRequest rest) {
        return RequestWorkflows.run(() -> {
            TrainingRequest opened =
                    rest == null ? REQUESTS.to("Check the request").openTraining(request) : rest;
            TrainingResult trained = run(
                    opened,
                    left -> Memos.continueAsNew(request, left),
                    (lost, anew) -> Restarts.beginAgain(lost, request, anew));
            RoundResult best = trained.bestRound();
            Optional<Double> ap50 = best.model().validation().map(Validation::ap50);
            return new TrainResult(
                    "done",
                    trained.modelUri(),
                    best.round(),
                    ap50,
                    trained.runUrl(),
                    trained.warnings(),
                    trained.contest());
        });
    }
}
