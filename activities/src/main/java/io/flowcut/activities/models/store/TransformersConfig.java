package io.flowcut.activities.models.store;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The config.json that lies beside weights from the Hugging Face hub. */
public final class TransformersConfig {

    public static final String FILE = "config.json";

    /** The file beside it that says how images are resized and normalised. */
    public static final String PREPROCESSOR = "preprocessor_config.json";

    /** Where newer versions of transformers say that, for a model that also takes text. */
    public static final String PROCESSOR = "processor_config.json";

    private TransformersConfig() {}

    /** @throws FlowCutException of type BadInput when it cannot be read */
    public static JsonNode read(Path file) {
        try {
            return Json.COMPACT.readTree(Files.readAllBytes(file));
        } catch (IOException e) {
            throw FlowCutException.badInput(file.toString(), "cannot be read: " + e.getMessage());
        }
    }

    /** Whether a folder is one that transformers has saved. A training's output has a config.json too, but no processor. */
    public static boolean isCheckpoint(Path folder) {
        return Files.exists(folder.resolve(FILE))
                && (Files.exists(folder.resolve(PREPROCESSOR)) || Files.exists(folder.resolve(PROCESSOR)));
    }

    public static JsonNode beside(Path weights) {
        return read(weights.resolveSibling(FILE));
    }

    /** An input that is normalised as a preprocessor_config.json says, or else as for ImageNet. */
    public static ModelCard.Input input(JsonNode preprocessor, int multiple, Optional<ImageSize> fixedSize) {
        List<Double> mean = numbers(preprocessor.path("image_mean"), ModelCard.Input.IMAGENET_MEAN);
        List<Double> std = numbers(preprocessor.path("image_std"), ModelCard.Input.IMAGENET_STD);
        return new ModelCard.Input(mean, std, multiple, fixedSize);
    }

    /** The numbers of an array that has as many as are expected, or else those. */
    public static List<Double> numbers(JsonNode array, List<Double> otherwise) {
        List<Double> numbers = array.valueStream().map(JsonNode::asDouble).toList();
        return numbers.size() == otherwise.size() ? numbers : otherwise;
    }

    /** What the authors call the architecture. */
    public static String type(JsonNode config) {
        return config.path("model_type").asText("of no kind");
    }

    /** Whether the weights are those of a backbone with a classifier on top. */
    public static boolean isClassifier(JsonNode config) {
        return config.at("/architectures/0").asText().endsWith("ForImageClassification");
    }

    /** What the names of the backbone's weights begin with. */
    public static String prefixOfBackbone(JsonNode config) {
        return isClassifier(config) ? type(config) + "." : "";
    }
}
