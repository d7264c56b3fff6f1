package io.flowcut.activities.models.store;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.storage.Json;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a network of the Hugging Face hub is, by its config.json.
 *
 * @param architecture what its authors call it
 * @param patch side of a token in pixels; 0 for outlines
 * @param dimension features of a token; 0 for outlines
 */
public record TransformersConfig(String architecture, ModelCard.Kind kind, int patch, int dimension) {
    /** The file, which lies beside the weights. */
    public static final String FILE = "config.json";

    /** Lies beside the weights of a network that reads text. */
    public static final String TOKENIZER = "tokenizer.json";

    /** The architectures that the program computes by itself. */
    private static final Map<String, ModelCard.Kind> KNOWN = new TreeMap<>(Map.of(
            "dinov2",
            ModelCard.Kind.FEATURES,
            "dinov2_with_registers",
            ModelCard.Kind.FEATURES,
            "sam2_video",
            ModelCard.Kind.OUTLINE,
            "siglip",
            ModelCard.Kind.CLASSES));

    /**
     * Reads it.
     *
     * @throws FlowCutException of type BadInput when it is of another architecture
     */
    public static TransformersConfig of(Path file) {
        JsonNode config = config(file);
        String architecture = architecture(config);
        return new TransformersConfig(
                architecture,
                kind(file, architecture),
                config.path("patch_size").asInt(),
                config.path("hidden_size").asInt());
    }

    public static JsonNode config(Path file) {
        JsonNode config = read(file);
        kind(file, architecture(config));
        return config;
    }

    /**
     * Reads config.json, of whichever network.
     *
     * @throws FlowCutException of type BadInput when it cannot be read
     */
    public static JsonNode read(Path file) {
        try {
            return Json.COMPACT.readTree(Files.readAllBytes(file));
        } catch (IOException e) {
            throw FlowCutException.badInput(file.toString(), "cannot be read: " + e.getMessage());
        }
    }

    private static String architecture(JsonNode config) {
        return config.path("model_type").asText("of no kind");
    }

    private static ModelCard.Kind kind(Path file, String architecture) {
        ModelCard.Kind kind = KNOWN.get(architecture);
        if (kind == null) {
            throw FlowCutException.badInput(
                    file.toString(),
                    "the network is " + architecture + ", which FlowCut does not know; it knows "
                            + String.join(", ", KNOWN.keySet()));
        }
        return kind;
    }
}
