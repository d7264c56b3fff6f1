package io.flowcut.activities.models.runtime;

import ai.djl.MalformedModelException;
import ai.djl.Model;
import ai.djl.engine.EngineException;
import ai.djl.inference.Predictor;
import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.DataType;
import ai.djl.ndarray.types.Shape;
import ai.djl.translate.NoopTranslator;
import ai.djl.translate.TranslateException;
import ai.onnx.proto.OnnxMl.ModelProto;
import ai.onnxruntime.OrtException;
import ai.onnxruntime.OrtSession.SessionOptions;
import ai.onnxruntime.platform.Fp16Conversions;
import com.google.common.primitives.Floats;
import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.models.layers.OnnxSignature;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.models.store.ShippedModel;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.commons.lang3.function.FailableConsumer;
import org.bytedeco.javacpp.BytePointer;
import org.bytedeco.javacpp.FloatPointer;
import org.bytedeco.javacpp.PointerScope;
import org.jspecify.annotations.Nullable;

/** A network that an engine runs from a file, in ONNX or TorchScript. Thread-safe. */
public final class Graph implements TensorNetwork {
    private static final Set<DataType> NUMBERS =
            Set.of(DataType.FLOAT32, DataType.FLOAT16, DataType.INT32, DataType.INT64);

    private final Model model;

    private interface Source {
        void loadInto(Model model, Map<String, Object> options) throws IOException, MalformedModelException;
    }

    /** @param settings of ONNX Runtime's session; null for DJL's own */
    private Graph(
            Placement placement, @Nullable FailableConsumer<SessionOptions, OrtException> settings, Source source) {
        model = placement.engine().newModel("model", placement.device().djl());
        // With mapLocation, TorchScript that was saved on a GPU opens on a machine without one.
        Map<String, Object> options = new HashMap<>(
                Map.of("mapLocation", "true", "intraOpNumThreads", Integer.toString(placement.threads())));
        try (SessionOptions session = settings == null ? null : new SessionOptions()) {
            if (settings != null) {
                settings.accept(session);
                options.put("sessionOptions", session);
            }
            source.loadInto(model, options);
        } catch (IOException | MalformedModelException | OrtException | RuntimeException e) {
            model.close();
            throw new EngineException(e);
        }
    }

    /** Loads the graph of a model folder. */
    public static Graph load(ModelFolder folder, Placement placement) {
        // Without VNNI, x86 adds two products of bytes in 16 bits, which weights of more than 7 bits overflow. The
        // engine's remedy ends the process where weights have no zero point, so only quantised graphs get it.
        boolean quantised = folder.card().precision() == ModelCard.Precision.INT8
                && folder.engine() == ModelFolder.Engine.ONNX_RUNTIME;
        Source source = source(folder.modelFile(), placement);
        return new Graph(
                placement,
                quantised ? session -> session.addConfigEntry("session.x64quantprecision", "1") : null,
                source);
    }

    public static Graph load(Path file, Placement placement) {
        return new Graph(placement, null, source(file, placement));
    }

    /** Loads a model that ships with the program. */
    static Graph load(ShippedModel shipped, Placement placement) {
        boolean cuda = placement.device().isGpu();
        // An arena would keep the buffers of as many calls as ever ran side by side, through all other steps.
        FailableConsumer<SessionOptions, OrtException> settings = session -> {
            session.setCPUArenaAllocator(false);
            session.setMemoryPatternOptimization(false);
            if (!cuda) {
                // The fused operator takes twice as long as the two that it replaces.
                session.addConfigEntry("optimization.disable_specified_optimizers", "BiasGeluFusion");
            }
        };
        return new Graph(placement, settings, (model, options) -> {
            byte[] graph = shipped.read();
            loadBytes(cuda ? CudaGraph.of(ModelProto.parseFrom(graph)).toByteArray() : graph, model, options);
        });
    }

    static Graph load(byte[] onnx, Placement placement) {
        return new Graph(placement, null, (model, options) -> loadBytes(onnx, model, options));
    }

    private static Source source(Path file, Placement placement) {
        boolean cuda = placement.device().isGpu() && placement.engineName().equals(Engines.ONNX_RUNTIME);
        return (model, options) -> {
            Optional<ModelProto> stored = cuda ? OnnxSignature.model(file) : Optional.empty();
            Optional<ModelProto> rewritten = stored.map(CudaGraph::of);
            if (!rewritten.equals(stored)) {
                loadBytes(rewritten.orElseThrow().toByteArray(), model, options);
            } else {
                model.load(file.toAbsolutePath().getParent(), file.getFileName().toString(), options);
            }
        };
    }

    private static void loadBytes(byte[] graph, Model model, Map<String, Object> options)
            throws IOException, MalformedModelException {
        model.load(new ByteArrayInputStream(graph), options);
        // DJL makes an empty folder for a model from a stream, and removes it only at an orderly exit.
        Files.delete(model.getModelPath());
    }

    @Override
    public List<Tensor> run(List<Tensor> inputs) {
        return run(inputs, Collections.nCopies(inputs.size(), DataType.FLOAT32));
    }

    /** The outputs of a graph whose inputs have these types: floats of 16 or 32 bits, or integers of 32 or 64. */
    public List<Tensor> run(List<Tensor> inputs, List<DataType> types) {
        return run(manager -> new NDList(IntStream.range(0, inputs.size())
                .mapToObj(i -> array(manager, inputs.get(i), types.get(i)))
                .toList()));
    }

    private static NDArray array(NDManager manager, Tensor input, DataType type) {
        float[] values = input.values();
        Shape shape = new Shape(input.shape());
        IntStream whole = IntStream.range(0, values.length).map(i -> (int) values[i]);
        return switch (type) {
            case INT32 -> manager.create(whole.toArray(), shape);
            case INT64 -> manager.create(whole.asLongStream().toArray(), shape);
            // DJL would copy into direct buffers, of which hundreds of MB pile up until the next garbage collection.
            case FLOAT16 -> {
                ByteBuffer halves =
                        new BytePointer(2L * values.length).asByteBuffer().order(ByteOrder.nativeOrder());
                for (float value : values) {
                    halves.putShort(Fp16Conversions.floatToFp16(value));
                }
                yield manager.create(halves.flip(), shape, type);
            }
            default -> manager.create(new FloatPointer(values).asByteBuffer(), shape, DataType.FLOAT32);
        };
    }

    /** The outputs of a graph whose only input is unsigned bytes. */
    public List<Tensor> run(byte[] input, long... shape) {
        return run(manager ->
                new NDList(manager.create(new BytePointer(input).asByteBuffer(), new Shape(shape), DataType.UINT8)));
    }

    private List<Tensor> run(Function<NDManager, NDList> inputs) {
        NativeLibraries.load();
        // The scope frees the native copies of the inputs. The outputs belong to the manager of the inputs.
        // A predictor is cheap, and is not thread-safe.
        try (PointerScope scope = new PointerScope();
                NDManager manager = model.getNDManager().newSubManager();
                Predictor<NDList, NDList> predictor = model.newPredictor(new NoopTranslator())) {
            // Users' graphs may have further outputs of other types, which no step reads.
            return predictor.predict(inputs.apply(manager)).stream()
                    .takeWhile(array -> NUMBERS.contains(array.getDataType()))
                    .map(array -> new Tensor(array.getShape().getShape(), floats(array)))
                    .toList();
        } catch (TranslateException e) {
            throw new EngineException(e);
        }
    }

    private static float[] floats(NDArray array) {
        return array.getDataType().isFloating() ? array.toFloatArray() : Floats.toArray(Arrays.asList(array.toArray()));
    }

    @Override
    public void close() {
        model.close();
    }
}
