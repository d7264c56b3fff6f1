package io.flowcut.activities.models.runtime;

import ai.djl.MalformedModelException;
import ai.djl.Model;
import ai.djl.engine.EngineException;
import ai.djl.inference.Predictor;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.DataType;
import ai.djl.ndarray.types.Shape;
import ai.djl.translate.NoBatchifyTranslator;
import ai.djl.translate.TranslateException;
import ai.djl.translate.TranslatorContext;
import ai.onnxruntime.OrtException;
import ai.onnxruntime.OrtSession;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.natives.NativeLibraries;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.bytedeco.javacpp.BytePointer;
import org.bytedeco.javacpp.FloatPointer;
import org.bytedeco.javacpp.PointerScope;

/** A network that an engine runs from a file, in ONNX or TorchScript. Thread-safe. */
public final class Graph implements TensorNetwork {
    private final Model model;

    private Graph(Model model) {
        this.model = model;
    }

    private interface Source {
        void loadInto(Model model, Map<String, Object> options) throws IOException, MalformedModelException;
    }

    /** Loads the graph of a model folder. */
    public static Graph load(ModelFolder folder, Placement placement) {
        return load(folder.modelFile(), placement);
    }

    /** Loads a .onnx or .pt file. */
    public static Graph load(Path file, Placement placement) {
        Path folder = file.toAbsolutePath().getParent();
        return load(
                placement,
                (model, options) -> model.load(folder, file.getFileName().toString(), options));
    }

    /** Loads a model that ships with the program. */
    static Graph load(ShippedModel shipped, Placement placement) {
        return load(placement, (model, options) -> {
            try (OrtSession.SessionOptions session = new OrtSession.SessionOptions()) {
                // An arena would keep the buffers of as many calls as ever ran side by side, through all other steps.
                session.setCPUArenaAllocator(false);
                session.setMemoryPatternOptimization(false);
                options.put("sessionOptions", session);
                model.load(new ByteArrayInputStream(shipped.read()), options);
            } catch (OrtException e) {
                throw new EngineException(e);
            }
            // DJL makes an empty folder for a model from a stream, and removes it only at an orderly exit.
            Files.delete(model.getModelPath());
        });
    }

    private static Graph load(Placement placement, Source source) {
        Model model = placement.engine().newModel("model", placement.device().djl());
        try {
            // With mapLocation, TorchScript that was saved on a GPU opens on a machine without one.
            source.loadInto(
                    model,
                    new HashMap<>(
                            Map.of("mapLocation", "true", "intraOpNumThreads", Integer.toString(placement.threads()))));
            return new Graph(model);
        } catch (IOException | MalformedModelException | RuntimeException e) {
            model.close();
            throw new EngineException(e);
        }
    }

    @Override
    public List<Tensor> run(List<Tensor> inputs) {
        return run(manager -> {
            NDList arrays = new NDList();
            for (Tensor input : inputs) {
                // DJL would copy into direct buffers, of which hundreds of MB pile up until the next garbage
                // collection.
                ByteBuffer values = new FloatPointer(input.values()).asByteBuffer();
                arrays.add(manager.create(values, new Shape(input.shape()), DataType.FLOAT32));
            }
            return arrays;
        });
    }

    /** The outputs of a graph whose only input is unsigned bytes. */
    public List<Tensor> run(byte[] input, long... shape) {
        return run(manager ->
                new NDList(manager.create(new BytePointer(input).asByteBuffer(), new Shape(shape), DataType.UINT8)));
    }

    private List<Tensor> run(Function<NDManager, NDList> inputs) {
        NativeLibraries.load();
        // The scope frees the native copies of the inputs. A predictor is cheap, and is not thread-safe.
        try (PointerScope scope = new PointerScope();
                Predictor<Function<NDManager, NDList>, List<Tensor>> predictor = model.newPredictor(new Tensors())) {
            return predictor.predict(inputs);
        } catch (TranslateException e) {
            throw new EngineException(e);
        }
    }

    /** Hands tensors over as they are. The first axis is the batch already, so nothing is stacked. */
    private static final class Tensors implements NoBatchifyTranslator<Function<NDManager, NDList>, List<Tensor>> {
        @Override
        public NDList processInput(TranslatorContext context, Function<NDManager, NDList> inputs) {
            return inputs.apply(context.getNDManager());
        }

        @Override
        public List<Tensor> processOutput(TranslatorContext context, NDList outputs) {
            // Users' graphs may have further outputs of other types, which no step reads.
            return outputs.stream()
                    .takeWhile(array -> array.getDataType() == outputs.head().getDataType())
                    .map(array -> new Tensor(array.getShape().getShape(), array.toFloatArray()))
                    .toList();
        }
    }

    @Override
    public void close() {
        model.close();
    }
}
