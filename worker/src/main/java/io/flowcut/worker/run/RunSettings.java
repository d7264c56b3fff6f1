package io.flowcut.worker.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.ConfigSchema;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.request.SelfTrainStage;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The settings that an output folder was made with, for a further round of learning that is given none. */
public final class RunSettings {
    private RunSettings() {}

    /** Those that differ from the defaults, by their keys. {@link LearningInputs} finds the prompts and their settings. */
    public static Map<String, Object> toLearnAgain(FileSystem files, Location output) {
        PipelineConfig labelled = pipeline(CorrectedOutput.summary(files, output, JsonNode.class));
        boolean learned = labelled.prompts().learn();
        // The model's labels have only some settings of the request. The labels that it learned from have all.
        Optional<JsonNode> given = learned
                ? CorrectedOutput.read(
                        files, output.resolve(OutputNames.GIVEN).resolve(OutputNames.SUMMARY), JsonNode.class)
                : Optional.empty();
        FlowCutConfig config =
                FlowCutConfig.DEFAULT.with(given.map(RunSettings::pipeline).orElse(labelled));
        Map<String, Object> settings = ConfigLoader.asRequest(config);
        settings.keySet()
                .removeIf(key -> key.matches("prompts[.].*|prediction[.]model|network[.].*")
                        || !(learned || holdsForAModel(key)));
        if (learned) {
            settings.putAll(ofTraining(files, output.resolve(OutputNames.LEARNED)));
        }
        return settings;
    }

    /** Whether a setting holds for a model's labels as well. The others say how objects are found or named, which the model has learned. */
    public static boolean holdsForAModel(String key) {
        return key.matches("(footage|chunk|dataset|crf|matching|prediction)[.].*|fixed[.]count");
    }

    private static PipelineConfig pipeline(JsonNode summary) {
        return ConfigLoader.ofRun(summary.path("config")).pipeline();
    }

    /** The stages have them; run.json has those of the worker or the review that wrote it last. */
    private static Map<String, Object> ofTraining(FileSystem files, Location stages) {
        Map<String, Object> settings = new HashMap<>();
        Location dataset = stages.resolve(SelfTrainStage.ASSEMBLE.folder()).resolve("dataset.json");
        CorrectedOutput.read(files, dataset, JsonNode.class)
                .map(description -> Json.COMPACT.convertValue(description.at("/config/assembly"), AssemblyConfig.class))
                .ifPresent(assembly -> settings.putAll(ConfigSchema.values(assembly)));
        Location training = stages.resolve(SelfTrainStage.TRAIN.folder()).resolve("config.json");
        CorrectedOutput.read(files, training, TrainingConfig.class)
                .ifPresent(config -> settings.putAll(ConfigSchema.values(config)));
        // Each round chooses these itself.
        settings.remove("assembly.valShare", 0.0);
        settings.remove(
                "network.weights", stages.resolve(OutputNames.WARM_START).toString());
        return settings;
    }
}
