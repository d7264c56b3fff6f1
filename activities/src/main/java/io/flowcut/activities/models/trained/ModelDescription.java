package io.flowcut.activities.models.trained;

import static io.flowcut.workflows.error.FlowCutException.missingModel;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.models.store.ReleasedWeights;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What model.json says of an exported model.
 *
 * @param clipFrames frames of a clip that it was trained with
 * @param input how frames become numbers, for readers; FlowCut knows
 * @param look digest of the checkpoint that its patch descriptors came from; empty for a network without them
 * @param classes the names of the classes that it tells apart, in the order of its outputs; none for a Mask2Former
 * @param initialWeights where the shipped weights, or the pretrained ones of a Mask2Former, came from, and what they learned from; empty without any
 * @param terms says whether weights from FlowCut restrict the use of the model; a fine-tuned model inherits it
 * @param recipe the {@code training.recipe} of a default model; else 0
 * @param chosenSize the input size that the settings gave, where small objects have enlarged that of {@code network}; else null
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record ModelDescription(
        int format,
        // The graph has the scale. Without this field, earlier releases come as far as refusing the format.
        @JsonIgnoreProperties("objectSize") NetworkConfig network,
        int clipFrames,
        String input,
        String look,
        long step,
        int seed,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> classes,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) String initialWeights,
        String terms,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) int recipe,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Size chosenSize) {
    /** Name of the description in a model folder. */
    public static final String FILE = "model.json";

    /** Name of the weights in a model folder. */
    public static final String WEIGHTS = "model.safetensors";

    /** Name of the whole network in the folder of a model that is a graph. */
    public static final String GRAPH = "model.onnx";

    /** Name of the objectness network in the folder of a model that takes patch descriptors. */
    public static final String OBJECTNESS = "objectness.onnx";

    /** The key of {@link #terms} in the metadata of the ONNX file and of the MLflow model. */
    public static final String TERMS = "terms";

    public static final String UNRESTRICTED = "No weights from FlowCut restrict the commercial use of this model."
            + " Its training footage, its labels and any other initial weights have their own terms.";

    /** Of a model that is its weights. */
    public static final int FORMAT = 3;

    /** Of a model that is a graph, so that earlier releases refuse it. */
    public static final int GRAPH_FORMAT = 4;

    /** Of a graph whose masks are a label image. */
    public static final int SCENE_FORMAT = 5;

    private static final Logger LOG = LoggerFactory.getLogger(ModelDescription.class);

    /** In pixels. */
    public record Size(int width, int height) {}

    public ModelDescription {
        classes = classes == null ? List.of() : List.copyOf(classes);
        initialWeights = initialWeights == null ? "" : initialWeights;
        if (terms == null) {
            terms = network != null && ReleasedWeights.arePartOf(network, look) ? ReleasedWeights.TERMS : UNRESTRICTED;
        }
    }

    public ModelDescription(
            int format,
            NetworkConfig network,
            int clipFrames,
            String input,
            String look,
            long step,
            int seed,
            List<String> classes) {
        this(format, network, clipFrames, input, look, step, seed, classes, "", UNRESTRICTED, 0, null);
    }

    /** The terms of a new model. It inherits a restriction from the model that it starts from, or else from its labels. */
    public static String termsOf(Optional<EarlierModel> earlier, ClipSource clips) {
        return earlier.map(model -> model.description().terms())
                .filter(terms -> !terms.equals(UNRESTRICTED))
                .or(clips::terms)
                .orElse(UNRESTRICTED);
    }

    public ModelDescription withTerms(String text) {
        return new ModelDescription(
                format,
                network,
                clipFrames,
                input,
                look,
                step,
                seed,
                classes,
                initialWeights,
                text,
                recipe,
                chosenSize);
    }

    /** The network that gives it its patch descriptors is named as well. */
    public ModelDescription startedFrom(String weights) {
        String all = look.isEmpty() ? weights : (weights + " " + ShippedModel.OBJECTNESS.provenance()).strip();
        return new ModelDescription(
                format, network, clipFrames, input, look, step, seed, classes, all, terms, recipe, chosenSize);
    }

    /**
     * Writes model.json into a folder, which is made when it is missing.
     *
     * @throws FlowCutException of type Storage when it cannot be written
     */
    public void write(Path folder) {
        Path file = folder.resolve(FILE);
        try {
            Files.createDirectories(folder);
            Json.READABLE.writeValue(file.toFile(), this);
        } catch (IOException e) {
            throw FlowCutException.storage(file, "cannot be written", e);
        }
    }

    /** The description in a folder of any file system; empty if there is none that this release can read. */
    public static Optional<ModelDescription> find(Location folder, FileSystem files) {
        Location file = folder.resolve(FILE);
        if (!files.isFile(file)) {
            return Optional.empty();
        }
        try (WorkFolder work = new WorkFolder()) {
            files.copy(file, Location.of(work.path().resolve(FILE)));
            return Optional.of(read(work.path()));
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.MISSING_MODEL);
            // The worker that loads the model may be newer and know it, and else refuses it by name.
            LOG.warn(
                    "the input size and the terms of {} are not known, since this release cannot read its {}",
                    folder,
                    FILE);
            return Optional.empty();
        }
    }

    /** @throws FlowCutException of type MissingModel when it is missing or not one */
    public static ModelDescription read(Path folder) {
        Path file = folder.resolve(FILE);
        if (!DiskFiles.FAST.isFile(Location.of(file))) {
            throw missingModel(folder, "no trained model: it has no " + FILE);
        }
        try {
            ObjectReader reader = Json.COMPACT.reader().without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
            ModelDescription description = reader.readValue(file.toFile(), ModelDescription.class);
            if (description.format() < FORMAT || description.format() > SCENE_FORMAT) {
                String known = "known: " + FORMAT + " to " + SCENE_FORMAT + "; train the model again";
                throw missingModel(file, "format " + description.format() + " is not known; " + known);
            }

            return description;
        } catch (IOException e) {
            throw missingModel(file, "not the description of a trained model", e);
        }
    }
}
