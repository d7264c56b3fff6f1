package io.flowcut.worker.jobs.opening;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.output.LabelFiles;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.ConfigSchema;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.config.FeaturesConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.SelfTrainStage;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The settings that an output folder was made with, for a further round of learning that is given none. */
public final class InheritedSettings {
    private InheritedSettings() {}

    /** The settings that differ from the defaults, by their keys. {@link LearningInputs} finds the prompts and their settings. */
    public static Map<String, Object> toLearnAgain(FileSystem files, Location output) {
        PipelineConfig labelled = pipeline(StoredSummary.asRecorded(new LabelFiles(files), output.toString()));
        boolean learned = labelled.prompts().learn();
        // The model's labels have only some settings of the request. The labels that it learned from have all.
        Optional<StoredSummary> given =
                learned ? StoredSummary.find(files, output.resolve(OutputNames.GIVEN)) : Optional.empty();
        FlowCutConfig config = FlowCutConfig.DEFAULT.with(
                given.map(InheritedSettings::pipeline).orElse(labelled));
        Map<String, Object> settings = ConfigLoader.asRequest(config);
        settings.keySet()
                .removeIf(key -> key.matches("prompts[.].*|prediction[.]model|network[.].*")
                        || !(learned || holdsForAModel(key)));
        settings.remove("features.model", FeaturesConfig.DAVIS);
        if (learned) {
            settings.putAll(ofTraining(files, output.resolve(OutputNames.LEARNED)));
        }
        return settings;
    }

    /** Whether a setting holds for a model's labels as well. The others say how objects are found or named, which the model has learned. */
    static boolean holdsForAModel(String key) {
        return key.matches("(footage|chunk|dataset|crf|matching|prediction)[.].*|fixed[.]count");
    }

    private static PipelineConfig pipeline(StoredSummary summary) {
        return ConfigLoader.ofRun(summary.config().sections()).pipeline();
    }

    /** The settings of assembly and training, as the stages have them. run.json has those of the worker or the review that wrote it last. */
    private static Map<String, Object> ofTraining(FileSystem files, Location stages) {
        Map<String, Object> settings = new HashMap<>();
        Location dataset = stages.resolve(SelfTrainStage.ASSEMBLE.folder()).resolve("dataset.json");
        read(files, dataset, JsonNode.class)
                .map(description -> Json.COMPACT.convertValue(description.at("/config/assembly"), AssemblyConfig.class))
                .ifPresent(assembly -> settings.putAll(ConfigSchema.values(assembly)));
        Location training = stages.resolve(SelfTrainStage.TRAIN.folder()).resolve("config.json");
        read(files, training, TrainingConfig.class).ifPresent(config -> settings.putAll(ConfigSchema.values(config)));
        // Each round chooses these itself.
        settings.remove("assembly.valShare", 0.0);
        settings.remove(
                "network.weights", stages.resolve(OutputNames.WARM_START).toString());
        return settings;
    }

    /** A small file of JSON that a job has left; empty when there is none. */
    static <T> Optional<T> read(FileSystem files, Location file, Class<T> type) {
        byte[] content = files.read(file).orElse(null);
        try {
            return content == null ? Optional.empty() : Optional.ofNullable(Json.COMPACT.readValue(content, type));
        } catch (IOException e) {
            throw FlowCutException.badInput(file, "not written by flowcut label: " + e.getMessage());
        }
    }
}
