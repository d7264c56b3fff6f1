package io.flowcut.activities.training.experiments;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.models.store.PackagedModel;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.mlflow.ModelVersion;
import io.flowcut.mlflow.TrackingEvent;
import io.flowcut.mlflow.TrackingEvent.LinkedRun;
import io.flowcut.mlflow.TrackingEvent.RunsLinked;
import io.flowcut.mlflow.TrackingEvent.TagsSet;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Links the run of a job to the trained model that it uses. */
public final class ModelOrigin {
    /** Says which version of the registry a folder holds. It is written last, so a folder that has it is complete. */
    public static final String VERSION_FILE = "flowcut-registry.json";

    /** The tag of runs and model versions that states the terms of use of their model. */
    static final String TERMS_TAG = "flowcut.terms";

    /** The tags by which training runs are found. */
    public static final Map<String, String> TRAINING = Map.of(OutputOutbox.COMMAND_TAG, "flowcut train");

    private ModelOrigin() {}

    /** @param model as a setting names it; there are no events for a name in the model cache */
    public static List<TrackingEvent> events(FileSystem files, String model) {
        if (!model.contains("/")) {
            return List.of();
        }
        List<TrackingEvent> events = new ArrayList<>();
        Location folder = Location.of(model);
        Optional<ModelVersion> version = versionIn(files, folder);
        version.ifPresent(one -> events.add(new TagsSet(Map.of("flowcut.model", one.uri()))));
        Optional<LinkedRun> training = version.flatMap(ModelVersion::run);
        if (version.isEmpty() && folder.name().equals("model")) {
            training = OutputOutbox.lastRun(files, folder.parent(), TRAINING);
        }
        training.ifPresent(run -> events.add(new RunsLinked("model", List.of(run))));
        terms(files, folder)
                .filter(terms -> !terms.equals(ModelDescription.UNRESTRICTED))
                .ifPresent(terms -> events.add(new TagsSet(Map.of(TERMS_TAG, terms))));
        return events;
    }

    static Optional<String> terms(FileSystem files, Location model) {
        return ModelDescription.find(model, files)
                .map(ModelDescription::terms)
                .or(() -> PackagedModel.at(model.toString(), files).flatMap(PackagedModel::terms));
    }

    private static Optional<ModelVersion> versionIn(FileSystem files, Location folder) {
        Location file = folder.resolve(VERSION_FILE);
        return files.read(file).map(content -> {
            try {
                return Json.COMPACT.readValue(content, ModelVersion.class);
            } catch (IOException e) {
                throw FlowCutException.storage(file, "is damaged; remove its folder", e);
            }
        });
    }
}
