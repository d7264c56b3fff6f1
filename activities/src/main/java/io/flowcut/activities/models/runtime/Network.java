package io.flowcut.activities.models.runtime;

import ai.djl.Device;
import ai.djl.MalformedModelException;
import ai.djl.inference.Predictor;
import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.Shape;
import ai.djl.repository.zoo.Criteria;
import ai.djl.repository.zoo.ModelNotFoundException;
import ai.djl.repository.zoo.ZooModel;
import ai.djl.translate.NoBatchifyTranslator;
import ai.djl.translate.TranslateException;
import ai.djl.translate.TranslatorContext;
import io.flowcut.activities.models.dinov2.Dinov2Network;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.sam2.Sam;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A model in memory. Thread-safe; calls run one after the other, since each of them uses all the threads that the engine
 * has.
 */
public final class Network implements AutoCloseable {
    private static final Pattern PYTORCH_ERROR = Pattern.compile("\\w*(Error|Exception): ");
    /** The engines' words, in lower case. */
    private static final List<String> MEMORY_FAILURES = List.of(
            "out of memory",
            "can't allocate memory",
            "failed to allocate memory",
            "bad_alloc",
            "cudaerrormemoryallocation",
            "status_alloc_failed",
            "is smaller than requested bytes");

    private static final List<String> DEVICE_FAILURES =
            List.of("cuda error", "cuda failure", "cudnn_status", "cublas_status", "no cuda gpus");

    private final Path folder;
    private final Runner runner;

    private Network(Path folder, Runner runner) {
        this.folder = folder;
        this.runner = runner;
    }

    /** What computes. */
    private interface Runner extends AutoCloseable {
        Tensor run(List<Tensor> inputs) throws TranslateException;

        @Override
        void close();
    }

    /** A graph that the engine runs. */
    private record Graph(ZooModel<List<Tensor>, Tensor> model, Predictor<List<Tensor>, Tensor> predictor)
            implements Runner {
        @Override
        public Tensor run(List<Tensor> inputs) throws TranslateException {
            return predictor.predict(inputs);
        }

        @Override
        public void close() {
            predictor.close();
            model.close();
        }
    }

    /** A network that draws what it is shown a hint of. */
    private record Outlines(Sam sam) implements Runner {
        @Override
        public Tensor run(List<Tensor> inputs) {
            throw new IllegalArgumentException("a network for outlines needs hints");
        }

        @Override
        public void close() {
            sam.close();
        }
    }

    /** Weights whose network the program knows. */
    private record Weights(Dinov2Network network) implements Runner {
        @Override
        public Tensor run(List<Tensor> inputs) {
            return network.run(inputs.get(0));
        }

        @Override
        public void close() {
            network.close();
        }
    }

    /**
     * Loads the model of a folder.
     *
     * @throws FlowCutException as {@link #load(Engines, Path, String, String, Device)}
     */
    public static Network load(Engines engines, ModelFolder model, Device device) {
        if (model.engine() != ModelFolder.Engine.WEIGHTS) {
            return load(engines, model.path(), model.modelName(), model.engine().djlName(), device);
        }
        NDManager manager = engines.load(Engines.PYTORCH).newBaseManager(device);
        try {
            return new Network(
                    model.path(),
                    model.card().kind() == ModelCard.Kind.OUTLINE
                            ? new Outlines(Sam.load(manager, model.modelFile()))
                            : new Weights(Dinov2Network.load(
                                    manager, model.modelFile(), device.isGpu() ? 1 : engines.threads())));
        } catch (RuntimeException e) {
            throw loadFailure(model.path(), Engines.PYTORCH, e);
        }
    }

    /**
     * Loads a model.
     *
     * @param modelName name of the model file without its ending
     * @param engine {@link Engines#PYTORCH} or {@link Engines#ONNX_RUNTIME}
     * @throws FlowCutException of type MissingModel when the engine cannot read the file, of type OutOfMemory when the
     *     device's memory does not suffice
     */
    @SuppressWarnings({"unchecked", "rawtypes"}) // DJL asks for the classes of generic types
    public static Network load(Engines engines, Path folder, String modelName, String engine, Device device) {
        engines.load(engine);
        Criteria<List<Tensor>, Tensor> criteria = Criteria.builder()
                .setTypes((Class<List<Tensor>>) (Class) List.class, Tensor.class)
                .optModelPath(folder)
                .optModelName(modelName)
                .optEngine(engine)
                .optDevice(device)
                .optTranslator(new Tensors())
                // A TorchScript model that was saved on a GPU opens on a machine without one.
                .optOption("mapLocation", "true")
                .build();
        try {
            ZooModel<List<Tensor>, Tensor> model = criteria.loadModel();
            return new Network(folder, new Graph(model, model.newPredictor()));
        } catch (IOException | ModelNotFoundException | MalformedModelException | RuntimeException e) {
            throw loadFailure(folder, engine, e);
        }
    }

    static FlowCutException loadFailure(Path folder, String engine, Exception e) {
        return passing(e)
                .map(type -> new FlowCutException(type, folder + ": cannot be loaded: " + reason(e), e))
                .orElseGet(() -> new FlowCutException(
                        ErrorType.MISSING_MODEL, folder + ": no model that " + engine + " can load: " + reason(e), e));
    }

    /**
     * Runs the network.
     *
     * @param inputs its inputs in order, each with the batch as first axis
     * @return its first output
     * @throws FlowCutException of type OutOfMemory when the device's memory does not suffice; the network can be used
     *     with a smaller batch then. Of type Device when the device failed, of type BadModel when the network refuses the
     *     inputs
     */
    public synchronized Tensor run(List<Tensor> inputs) {
        try {
            return runner.run(inputs);
        } catch (TranslateException | RuntimeException e) {
            throw failure(inputs.stream().map(Tensor::toString).collect(Collectors.joining(" and ")), e);
        }
    }

    /**
     * Works with a network for outlines.
     *
     * @throws FlowCutException as {@link #run}
     */
    public synchronized <T> T draw(Function<Sam, T> work) {
        if (!(runner instanceof Outlines outlines)) {
            throw new IllegalArgumentException(folder + " draws no outlines");
        }
        try {
            return work.apply(outlines.sam());
        } catch (RuntimeException e) {
            throw failure("a picture", e);
        }
    }

    private FlowCutException failure(String inputs, Exception e) {
        return new FlowCutException(
                passing(e).orElse(ErrorType.BAD_MODEL),
                folder + ": the network fails on " + inputs + ": " + reason(e),
                e);
    }

    /** What an engine's failure is when it is no fault of the model, so that a later attempt may succeed. */
    static Optional<ErrorType> passing(Throwable thrown) {
        return isOutOfMemory(thrown)
                ? Optional.of(ErrorType.OUT_OF_MEMORY)
                : says(thrown, DEVICE_FAILURES) && !says(thrown, List.of("no kernel image"))
                        ? Optional.of(ErrorType.DEVICE)
                        : Optional.empty();
    }

    /** Whether an engine says, in its own words, that memory ran out. */
    public static boolean isOutOfMemory(Throwable thrown) {
        return says(thrown, MEMORY_FAILURES);
    }

    private static boolean says(Throwable thrown, List<String> words) {
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            String message = String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
            if (words.stream().anyMatch(message::contains)) {
                return true;
            }
        }
        return false;
    }

    /** The engine's reason in one line. PyTorch says where in the network it failed first, and why last. */
    private static String reason(Throwable thrown) {
        Throwable last = thrown;
        while (last.getCause() != null) {
            last = last.getCause();
        }
        List<String> lines = String.valueOf(last.getMessage()).lines().toList();
        return lines.stream()
                .filter(line -> PYTORCH_ERROR.matcher(line).lookingAt())
                .reduce((first, second) -> second)
                .orElseGet(() -> lines.stream().map(String::strip).collect(Collectors.joining("; ")));
    }

    /** Hands tensors over as they are. The first axis is the batch already, so nothing is stacked. */
    private static final class Tensors implements NoBatchifyTranslator<List<Tensor>, Tensor> {
        @Override
        public NDList processInput(TranslatorContext context, List<Tensor> inputs) {
            NDList arrays = new NDList();
            for (Tensor input : inputs) {
                arrays.add(context.getNDManager().create(input.values(), new Shape(input.shape())));
            }
            return arrays;
        }

        @Override
        public Tensor processOutput(TranslatorContext context, NDList outputs) {
            NDArray first = outputs.get(0);
            return new Tensor(first.getShape().getShape(), first.toFloatArray());
        }
    }

    @Override
    public void close() {
        runner.close();
    }
}
