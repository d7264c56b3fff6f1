package io.flowcut.worker.jobs.opening;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.models.trained.EarlierModel;
import io.flowcut.activities.training.run.TrainingFolder;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.experiments.RegisteredModels;
import io.flowcut.worker.jobs.ownership.JobOutput;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.training.TrainingRequest;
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

    /** Refuses to write over anything but a model of the same dataset folder, which is then kept. It is called once the job owns its output folder. */
    public static TrainingRequest admit(TrainingRequest request, boolean replace, FileSystem files) {
        TrainingFolder folder = new TrainingFolder(files, Location.of(request.output()));
        Location dataset = Location.of(request.dataset());
        if (folder.finished()
                .filter(earlier -> dataset.equals(
                        Location.of(earlier.rounds().get(0).data().uri())))
                .isEmpty()) {
            folder.requireFree(replace);
        }
        return request;
    }

    /** The request with exactly these settings, and without a champion. */
    public TrainingRequest request(TrainingConfig config) {
        return new TrainingRequest(
                name, dataset, output.uri(), config, registerAs, attributes, Optional.empty(), Optional.empty());
    }
}
