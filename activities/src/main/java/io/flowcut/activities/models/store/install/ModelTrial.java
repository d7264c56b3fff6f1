package io.flowcut.activities.models.store.install;

import static io.flowcut.workflows.error.FlowCutException.missingModel;

import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.architecture.Architecture;
import io.flowcut.activities.models.architecture.Finding;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.python.Interpreter;
import io.flowcut.activities.models.python.PythonTrainer;
import io.flowcut.activities.models.python.TestedModel;
import io.flowcut.activities.models.runtime.Graph;
import io.flowcut.activities.models.runtime.Model;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.runtime.Network;
import io.flowcut.activities.models.runtime.Placement;
import io.flowcut.activities.models.runtime.TensorNetwork;
import io.flowcut.activities.models.store.ImageSize;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelCard.GoldenPair;
import io.flowcut.activities.models.store.ModelCard.Input;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.models.store.NpyArray;
import io.flowcut.activities.models.store.PythonSource;
import io.flowcut.activities.models.tokens.TokenNetwork;
import io.flowcut.workflows.config.FeaturesConfig;
import io.flowcut.workflows.config.FlowConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Runs a model, to see whether it does what its card says, or what to write into a card where there is none.
 *
 * @param device where models will run: auto, cpu, gpu or gpu:N
 * @param flow how {@code label} will estimate flow: models are tried on images of that size
 * @param features how it will describe tokens, likewise
 * @param python how it will run a detector in Python
 */
public record ModelTrial(String device, FlowConfig flow, FeaturesConfig features, Interpreter python) {

    /** Of files without a card: divisible by the patches 8, 14, 16 and 28. */
    private static final ImageSize BARE_IMAGE = new ImageSize(224, 336);

    private static final int FLOW_MULTIPLE = 8;

    /** Of one golden pair: the largest difference over the largest magnitude that is expected. */
    public record Comparison(String output, double difference, double tolerance) {
        public boolean agrees() {
            return difference <= tolerance;
        }
    }

    /** Runs the golden pairs of a model on the CPU, one comparison each. */
    public List<Comparison> compare(ModelFolder model) {
        if (model.engine() == ModelFolder.Engine.PYTHON) {
            return List.of();
        }
        try (ModelRuntime runtime = new ModelRuntime(new ModelCache(model.path()), "cpu", 0)) {
            Function<Placement, TensorNetwork> loader = placement ->
                    (TensorNetwork) Architectures.of(model).loader().apply(model, placement);
            Network<TensorNetwork> network =
                    runtime.network(model.path().toString(), model.engine().djlName(), loader);
            List<Comparison> comparisons = new ArrayList<>();
            for (GoldenPair golden : model.card().goldens()) {
                List<Tensor> inputs = golden.inputs().stream()
                        .map(model::resolve)
                        .map(NpyArray::read)
                        .toList();
                Tensor expected = NpyArray.read(model.resolve(golden.output()));
                Tensor found = TensorNetwork.outputs(network, inputs).get(0);
                comparisons.add(
                        new Comparison(golden.output(), difference(model, expected, found), golden.tolerance()));
            }
            return comparisons;
        }
    }

    /** Holds what a model computes of images, as {@code label} gives them to it, against what such a model is for. */
    public Finding measure(ModelFolder model) {
        if (model.engine() == ModelFolder.Engine.PYTHON) {
            model.checkDigest();
            PythonSource code = model.pythonSource();
            return Finding.right(
                    model.card().kind() == ModelCard.Kind.TRAINER
                            ? PythonTrainer.describe(python, code)
                            : TestedModel.of(python, code).describe());
        }
        try (ModelRuntime runtime = new ModelRuntime(new ModelCache(model.path()), device, 0)) {
            return measure(model, Architectures.of(model), runtime);
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_MODEL);
            String reason = String.valueOf(e.getMessage()).replace(model.path() + ": ", "");
            return Finding.wrong(
                    model.card().input().fixedSize().isPresent() ? reason : reason + "; " + Finding.ONE_SIZE);
        }
    }

    private <N extends AutoCloseable> Finding measure(
            ModelFolder folder, Architecture<N> architecture, ModelRuntime runtime) {
        try (Model<N> model = runtime.open(folder, architecture.loader(), architecture.callsAtOnce())) {
            return architecture.trial().apply(new Architecture.Trial<>(model, flow, features));
        }
    }

    /**
     * Makes a card, without a digest, for a model file that has none. What cannot be a model of features is taken for one of
     * flow; {@link #measure} then says whether it is.
     *
     * @param folder holds model.pt or model.onnx
     * @param source names the file in messages and in the card
     * @throws FlowCutException of type MissingModel when it gives other tokens than those of the image
     */
    ModelCard describe(Path folder, ModelFolder.Engine engine, String name, String source) {
        String file = "model" + engine.suffix();
        ModelCard.Origin origin = ModelCard.Origin.unknown(source);
        int height = BARE_IMAGE.height();
        int width = BARE_IMAGE.width();
        Tensor tokens;
        try (ModelRuntime runtime = new ModelRuntime(new ModelCache(folder), "cpu", 0)) {
            Network<Graph> network = runtime.network(
                    folder.toString(), engine.djlName(), placement -> Graph.load(folder.resolve(file), placement));
            Tensor image = new Tensor(new long[] {1, 3, height, width}, new float[3 * height * width]);
            tokens = TensorNetwork.outputs(network, List.of(image)).get(0);
        } catch (FlowCutException refusal) {
            // It wants two images.
            refusal.rethrowUnless(ErrorType.BAD_MODEL);
            Input input = new Input(Input.SYMMETRIC, Input.SYMMETRIC, FLOW_MULTIPLE, Optional.empty());
            return ModelCard.of(name, ModelCard.Kind.FLOW, origin, file, input, 0, 0);
        }
        int dimension = tokens.length(tokens.shape().length == 4 ? 1 : tokens.shape().length - 1);
        // The patch is the size with which the tokens fill the image.
        for (int patch = 1; patch <= height; patch++) {
            if (height % patch == 0
                    && width % patch == 0
                    && TokenNetwork.tokens(tokens, 1, height / patch, width / patch, dimension)
                            .isPresent()) {
                Input input = new Input(Input.IMAGENET_MEAN, Input.IMAGENET_STD, patch, Optional.empty());
                return ModelCard.of(name, ModelCard.Kind.FEATURES, origin, file, input, patch, dimension);
            }
        }
        throw missingModel(
                Path.of(source),
                "gives " + tokens + " for an image of " + BARE_IMAGE + ", which is not a grid of tokens; a network for"
                        + " features gives (1, tokens, features) or (1, features, rows, columns)");
    }

    private static double difference(ModelFolder model, Tensor expected, Tensor found) {
        if (!Arrays.equals(expected.shape(), found.shape())) {
            throw missingModel(model.modelFile(), "gives " + found + ", where the golden output has " + expected);
        }
        double largest = 0;
        double magnitude = Double.MIN_NORMAL;
        for (int i = 0; i < expected.values().length; i++) {
            double difference = Math.abs((double) found.values()[i] - expected.values()[i]);
            // A comparison with what is not a number must fail.
            largest = Double.isNaN(difference) ? Double.POSITIVE_INFINITY : Math.max(largest, difference);
            magnitude = Math.max(magnitude, Math.abs(expected.values()[i]));
        }
        return largest / magnitude;
    }
}
