package io.flowcut.worker.request;

import static io.flowcut.activities.training.run.ModelPublisher.SUMMARY;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.activities.output.OverwriteGuard;
import io.flowcut.activities.output.RecordedFiles;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.training.TrainingRequest;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * Lets a further round of learning start from the weights of the round before. They are copied to {@code start/}, since the training writes over its own
 * folder. The same dataset gets the same start, so the same command resumes its training, or reuses it.
 *
 * @param root the folder of the stages
 */
record WarmStart(FileSystem files, Location root) {

    /** @param dataset the digest of what is learned from now */
    TrainingRequest process(TrainingRequest request, String dataset) {
        NetworkConfig network = request.config().network();
        if (!network.backbone().equals(NetworkConfig.SCENE)
                || !network.weights().isEmpty()) {
            return request;
        }
        Location earlier = Location.of(request.output());
        Location start = root.resolve(OutputNames.WARM_START);
        if (files.read(earlier.resolve(SUMMARY))
                .filter(summary -> isEarlierRound(summary, dataset))
                .isPresent()) {
            Map<String, FileSystem.Entry> model =
                    RecordedFiles.stagedIn(files, earlier.resolve("model"), earlier.resolve("model"));
            String last = OutputNames.WARM_START + "/" + ModelDescription.FILE;
            OverwriteGuard.publish(
                    files, root, OutputNames.WARM_START, List.of(OutputNames.WARM_START), last, draft -> {
                        model.forEach((name, file) -> draft.copy(file.location(), OutputNames.WARM_START + "/" + name));
                        return model;
                    });
        }
        if (!files.isFile(start.resolve(ModelDescription.FILE))) {
            return request;
        }
        NetworkConfig started = Settings.with(network, Map.of("weights", start.toString()));
        return Settings.with(request, Map.of("config", Settings.with(request.config(), Map.of("network", started))));
    }

    private boolean isEarlierRound(byte[] summary, String dataset) {
        try {
            JsonNode training = Json.COMPACT.readTree(summary);
            return training.at("/config/network/backbone").asText().equals(NetworkConfig.SCENE)
                    && !training.at("/rounds/0/data/digest").asText().equals(dataset);
        } catch (IOException e) {
            throw FlowCutException.badInput(root, SUMMARY + " is damaged; remove this folder to train from the start");
        }
    }
}
