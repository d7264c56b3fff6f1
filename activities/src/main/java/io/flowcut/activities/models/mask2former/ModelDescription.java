package io.flowcut.activities.models.mask2former;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.flowcut.activities.foreground.ObjectnessNetwork;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * What model.json says of an exported model.
 *
 * @param clipFrames frames of a clip that it was trained with
 * @param input how frames become numbers, for readers; FlowCut knows
 * @param look digest of the checkpoint that its patch descriptors came from; empty for a network without them
 * @param classes the names of the classes that it tells apart, in the order of its outputs; none for a Mask2Former
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record ModelDescription(
        int format,
        NetworkConfig network,
        int clipFrames,
        String input,
        String look,
        long step,
        int seed,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> classes) {
    /** Name of the description in a model folder. */
    public static final String FILE = "model.json";

    /** Name of the weights in a model folder. */
    public static final String WEIGHTS = "model.safetensors";

    /** Name of the whole network in the folder of a model on DINOv2. */
    public static final String GRAPH = "model.onnx";

    private static final int FORMAT = 3;

    /** Of a model on DINOv2, so that earlier releases refuse it. */
    private static final int GRAPH_FORMAT = 4;

    private static final String COLOURS = "RGB / 255, less 0.485 0.456 0.406, divided by 0.229 0.224 0.225";
    private static final String MOTION = "; then the flow to the next frame less the camera's, and its length";
    private static final String LOOK = "; beside them the hidden layer of FlowCut's objectness";
    private static final ObjectMapper JSON = new ObjectMapper()
            .enable(SerializationFeature.INDENT_OUTPUT)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    public ModelDescription {
        classes = classes == null ? List.of() : List.copyOf(classes);
    }

    /** Describes a model on DINOv2. */
    public static ModelDescription ofGraph(NetworkConfig network, List<String> classes, long step, int seed) {
        return new ModelDescription(GRAPH_FORMAT, network, 1, "RGB bytes of any size", "", step, seed, classes);
    }

    /** Describes a Mask2Former. */
    public static ModelDescription of(NetworkConfig network, int clipFrames, long step, int seed) {
        return new ModelDescription(
                FORMAT,
                network,
                clipFrames,
                COLOURS + (network.motion() ? MOTION : "") + (network.look() ? LOOK : ""),
                look(network),
                step,
                seed,
                List.of());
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
            JSON.writeValue(file.toFile(), this);
        } catch (IOException e) {
            throw FlowCutException.storage(file.toString(), "cannot be written", e);
        }
    }

    private static String look(NetworkConfig network) {
        return network.look() ? ObjectnessNetwork.checkpoint() : "";
    }

    /**
     * Reads model.json.
     *
     * @throws FlowCutException of type MissingModel when it is missing or not one
     */
    public static ModelDescription read(Path folder) {
        Path file = folder.resolve(FILE);
        if (!Files.isRegularFile(file)) {
            throw new FlowCutException(ErrorType.MISSING_MODEL, folder + ": no trained model: it has no " + FILE);
        }
        try {
            ModelDescription description = JSON.readValue(file.toFile(), ModelDescription.class);
            if (description.format() != FORMAT && description.format() != GRAPH_FORMAT) {
                throw new FlowCutException(
                        ErrorType.MISSING_MODEL,
                        file + ": format " + description.format() + " is not known; known: " + FORMAT + " and "
                                + GRAPH_FORMAT + "; train the model again");
            }
            if (!look(description.network()).equals(description.look())) {
                throw new FlowCutException(
                        ErrorType.MISSING_MODEL,
                        file
                                + ": this version of FlowCut computes other patch descriptors than the one that trained the"
                                + " model; train it again");
            }
            return description;
        } catch (IOException e) {
            throw new FlowCutException(ErrorType.MISSING_MODEL, file + ": not the description of a trained model", e);
        }
    }
}
