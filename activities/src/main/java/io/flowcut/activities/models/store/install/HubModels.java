package io.flowcut.activities.models.store.install;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.models.hub.HuggingFaceHub;
import io.flowcut.activities.models.hub.Progress;
import io.flowcut.activities.models.hub.Snapshot;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.TransformersConfig;
import io.flowcut.activities.storage.Json;
import io.flowcut.activities.storage.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** Models of the Hugging Face hub whose networks FlowCut computes by itself, as model folders. */
public final class HubModels {
    private static final String WEIGHTS = "model.safetensors";
    /** Says how pictures are normalised. */
    private static final String PICTURES = "preprocessor_config.json";

    private final Supplier<HuggingFaceHub> hub;
    private final String revision;
    private final Progress progress;

    /**
     * @param hub asked for when a model of the hub is wanted, and not before
     * @param revision branch, tag or commit of it
     */
    public HubModels(Supplier<HuggingFaceHub> hub, String revision, Progress progress) {
        this.hub = hub;
        this.revision = revision;
        this.progress = progress;
    }

    /**
     * Brings a model into a folder.
     *
     * @return its card, with the digest of its weights; not written yet
     */
    ModelCard fetch(String model, Path folder) throws IOException {
        HuggingFaceHub source = hub.get();
        // Of a network that is none of ours, the weights need not come.
        Snapshot about = source.fetch(model, revision, List.of(TransformersConfig.FILE, PICTURES), progress);
        Path config = folder.resolve(TransformersConfig.FILE);
        Files.copy(about.file(TransformersConfig.FILE), config);
        TransformersConfig network = TransformersConfig.of(config);
        Snapshot weights = source.fetch(model, about.commit(), List.of(WEIGHTS), progress);
        Path file = folder.resolve(WEIGHTS);
        Files.copy(weights.file(WEIGHTS), file);
        return new ModelCard(
                model.substring(model.indexOf('/') + 1),
                network.kind(),
                new ModelCard.Origin(
                        network.architecture(),
                        "https://huggingface.co/" + model + "/tree/" + about.commit(),
                        about.licence(),
                        Optional.empty(),
                        OptionalLong.empty(),
                        false),
                WEIGHTS,
                Optional.of(Sha256.of(file)),
                ModelCard.Precision.FP32,
                input(Optional.ofNullable(about.files().get(PICTURES)), Math.max(1, network.patch())),
                network.patch(),
                network.dimension(),
                0,
                network.kind() == ModelCard.Kind.FEATURES,
                List.of());
    }

    private static ModelCard.Input input(Optional<Path> file, int patch) throws IOException {
        JsonNode says = file.isPresent()
                ? Json.COMPACT.readTree(Files.readAllBytes(file.get()))
                : Json.COMPACT.createObjectNode();
        return new ModelCard.Input(
                numbers(says.path("image_mean"), ModelCard.Input.IMAGENET_MEAN),
                numbers(says.path("image_std"), ModelCard.Input.IMAGENET_STD),
                patch,
                Optional.empty());
    }

    private static List<Double> numbers(JsonNode array, List<Double> otherwise) {
        List<Double> numbers = new ArrayList<>();
        array.forEach(number -> numbers.add(number.asDouble()));
        return numbers.size() == otherwise.size() ? numbers : otherwise;
    }
}
