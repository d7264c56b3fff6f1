package io.flowcut.activities.models.store.install;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.architecture.Architecture;
import io.flowcut.activities.models.dinov2.Dinov2Network;
import io.flowcut.activities.models.hub.HuggingFaceHub;
import io.flowcut.activities.models.hub.Progress;
import io.flowcut.activities.models.hub.Snapshot;
import io.flowcut.activities.models.layers.WeightsFile;
import io.flowcut.activities.models.python.Adapter;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelCard.Origin;
import io.flowcut.activities.models.store.TransformersConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Models of the Hugging Face hub, as model folders.
 *
 * @param hub asked for when a model of the hub is wanted, and not before
 * @param revision branch, tag or commit of it
 */
public record HubModels(Supplier<HuggingFaceHub> hub, String revision, Progress progress) {
    static final String WEIGHTS = "model.safetensors";
    /** In place of {@link #WEIGHTS}: says which of several files holds each array. */
    static final String INDEX = WEIGHTS + ".index.json";

    /** What says which network a model is. Of a network that FlowCut cannot run, the weights need not come. */
    Snapshot describe(String model) {
        return hub.get()
                .fetch(model, revision, List.of(TransformersConfig.FILE, TransformersConfig.PREPROCESSOR), progress);
    }

    /** Whether a model runs in Python, which it does only if FlowCut has an adapter and no network of its own for it. */
    static boolean needsAdapter(Snapshot about) {
        JsonNode config = TransformersConfig.read(about.file(TransformersConfig.FILE));
        return Architectures.ofType(TransformersConfig.type(config)).isEmpty()
                && Adapter.of(config).isPresent();
    }

    /** Brings the checkpoint of such a model into a folder, with its adapter. */
    PythonFiles.Gathered fetchForAdapter(Snapshot about, PythonFiles target) throws IOException {
        HuggingFaceHub source = hub.get();
        Files.copy(about.file(TransformersConfig.FILE), target.folder().resolve(TransformersConfig.FILE));
        Function<String, Optional<Location>> published = name -> {
            Snapshot fetched = source.fetch(about.model(), about.commit(), List.of(name), progress);
            return Optional.ofNullable(fetched.files().get(name)).map(Location::of);
        };
        Origin origin = Origin.unknown(url(about)).with("unknown", about.licence(), /* unverified= */ false);
        return target.ofCheckpoint(name(about), origin, published);
    }

    private static String name(Snapshot about) {
        return about.model().substring(about.model().indexOf('/') + 1);
    }

    private static String url(Snapshot about) {
        return "https://huggingface.co/" + about.model() + "/tree/" + about.commit();
    }

    /**
     * Brings a model whose network FlowCut computes by itself into a folder.
     *
     * @return its card, with the digest of its model file; not written yet
     */
    ModelCard fetch(Snapshot about, Path folder) throws IOException {
        HuggingFaceHub source = hub.get();
        Function<List<String>, Snapshot> more = names -> source.fetch(about.model(), about.commit(), names, progress);
        Path config = folder.resolve(TransformersConfig.FILE);
        Files.copy(about.file(TransformersConfig.FILE), config);
        Architecture<?> network = Architectures.of(config);
        JsonNode sizes = TransformersConfig.read(config);
        int patch = sizes.path("patch_size").asInt();
        for (String other : network.hub().files()) {
            Files.copy(more.apply(List.of(other)).file(other), folder.resolve(other));
        }
        Path preprocessor = about.files().get(TransformersConfig.PREPROCESSOR);
        Path file = folder.resolve(WEIGHTS);
        fetchWeights(more, file);
        String name = name(about);
        String digest = Sha256.of(file);
        Optional<Architecture.Conversion> conversion = network.hub().conversion();
        Optional<String> converted = conversion.map(any -> digest);
        Origin origin = new Origin(
                TransformersConfig.type(sizes), url(about), about.licence(), converted, OptionalLong.empty(), false);
        JsonNode images = preprocessor == null ? MissingNode.getInstance() : TransformersConfig.read(preprocessor);
        ModelCard.Input input = TransformersConfig.input(images, Math.max(1, patch), Optional.empty());
        if (conversion.isPresent()) {
            return conversion.get().apply(file, name, origin, input);
        }
        int dimension = sizes.path("hidden_size").asInt();
        ModelCard card = ModelCard.of(name, network.kind(), origin, WEIGHTS, input, patch, dimension)
                .as(name, digest, false);
        return network.equals(Dinov2Network.ARCHITECTURE) ? card.withAlikeTokens() : card;
    }

    /** Shards become one file, since a model's card names one file and its digest. */
    private static void fetchWeights(Function<List<String>, Snapshot> hub, Path file) throws IOException {
        Snapshot whole = hub.apply(List.of(WEIGHTS));
        Path index = whole.files().isEmpty() ? hub.apply(List.of(INDEX)).files().get(INDEX) : null;
        if (index == null) {
            Files.copy(whole.file(WEIGHTS), file);
            return;
        }
        Set<String> names = new TreeSet<>();
        try {
            Json.COMPACT.readTree(index.toFile()).path("weight_map").forEach(shard -> names.add(shard.asText()));
        } catch (JsonProcessingException e) {
            throw FlowCutException.badInput(index.toString(), "not JSON: " + e.getOriginalMessage());
        }
        if (names.isEmpty()) {
            throw FlowCutException.badInput(index.toString(), "its weight_map names no file");
        }
        Snapshot shards = hub.apply(List.copyOf(names));
        WeightsFile.join(names.stream().map(shards::file).toList(), file);
    }
}
