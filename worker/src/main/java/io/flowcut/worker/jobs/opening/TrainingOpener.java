package io.flowcut.worker.jobs.opening;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.models.trained.EarlierModel;
import io.flowcut.activities.output.OverwriteGuard;
import io.flowcut.activities.training.run.ModelPublisher;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.experiments.RegisteredModels;
import io.flowcut.worker.jobs.ownership.JobOutput;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.training.TrainingRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Opens the request of a training, for a command, an application and a self-training alike.
 *
 * @param dataset URI of the folder of a training dataset
 * @param registerAs name in MLflow's registry that the model becomes a version of; empty: it is not registered
 * @param attributes whether the service knows our search attributes
 */
public record TrainingOpener(
        String name, String dataset, JobOutput output, Optional<String> registerAs, boolean attributes) {
    private static final List<String> FILES =
            List.of("model", "curves", "checkpoints", "samples/round-1.png", "config.json", ModelPublisher.SUMMARY);

    /**
     * Checks the model that the training starts from, and fetches it if the registry has it. Opening the result adds the champion that the new model has to beat.
     *
     * @param givenKeys the settings that the user has given; unless they name an input size, the training keeps that of the model which it starts from
     */
    public Opening<TrainingRequest> read(
            TrainingConfig given, Set<String> givenKeys, RegisteredModels registry, Storage storage) {
        output.checkStart(given.network());
        FlowCutConfig fetched = registry.forTraining(
                Settings.with(FlowCutConfig.DEFAULT, Map.of("training", given)),
                model -> registry.fetch(model, storage));
        TrainingConfig config = EarlierModel.inheritSize(fetched.training(), givenKeys, storage.files());
        return new Opening<>(output.place(), () -> registry.withChampion(request(config), storage));
    }

    /** Refuses to write over anything but a model of the same dataset and settings. It is called once the job owns its output folder. */
    public static TrainingRequest reserve(TrainingRequest request, boolean replace, FileSystem files) {
        Location folder = Location.of(request.output());
        String result = "training\n" + Location.of(request.dataset()) + "\n" + Json.text(request.config());
        new OverwriteGuard(files, folder, replace).reserve(result, FILES, isFinishedIn(folder, request, files));
        return request;
    }

    private static boolean isFinishedIn(Location folder, TrainingRequest request, FileSystem files) {
        try {
            ModelPublisher.Summary earlier = ModelPublisher.Summary.read(files, folder);
            return request.config().equals(earlier.config())
                    && Location.of(request.dataset())
                            .equals(Location.of(earlier.rounds().get(0).data().uri()));
        } catch (FlowCutException e) {
            FileSystem.rethrowUnlessOfFile(e);
            return false;
        }
    }

    /** The request with exactly these settings, and without a champion. */
    public TrainingRequest request(TrainingConfig config) {
        return new TrainingRequest(
                name, dataset, output.uri(), config, registerAs, attributes, Optional.empty(), Optional.empty());
    }
}
