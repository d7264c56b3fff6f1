package io.flowcut.activities.models;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Floats;
import io.flowcut.activities.base.step.Failures;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.ImagePair;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.architecture.Texture;
import io.flowcut.activities.models.detector.Detector;
import io.flowcut.activities.models.detector.GraphDetector;
import io.flowcut.activities.models.encoder.ObjectCrop;
import io.flowcut.activities.models.flownet.NetworkFlow;
import io.flowcut.activities.models.fusion.FusionNetwork;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.runtime.ComputeDevice;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.runtime.Graph;
import io.flowcut.activities.models.runtime.ImageTensor;
import io.flowcut.activities.models.runtime.Model;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.runtime.Network;
import io.flowcut.activities.models.runtime.TensorNetwork;
import io.flowcut.activities.models.sam2.ImageEmbedding;
import io.flowcut.activities.models.sam2.Prompt;
import io.flowcut.activities.models.sam2.Proposal;
import io.flowcut.activities.models.sam2.Sam;
import io.flowcut.activities.models.siglip.Siglip;
import io.flowcut.activities.models.siglip.SiglipEncoder;
import io.flowcut.activities.models.solo.Solo;
import io.flowcut.activities.models.solo.SoloGraph;
import io.flowcut.activities.models.solo.SoloHead;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.models.tokens.TokenNetwork;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.activities.objects.Embedding;
import io.flowcut.workflows.config.FeaturesConfig;
import io.flowcut.workflows.config.FlowConfig;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.IntToDoubleFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.bytedeco.javacpp.Pointer;

/** Runs a network on a drawn frame as labelling would, and keeps what it gave, how fast, and with how much memory. */
public final class Benchmark {
    private static final int WIDTH = 854;
    private static final int HEIGHT = 480;
    private static final Duration TIMED = Duration.ofSeconds(1);

    /** The driver tells the load of the last second, so a GPU works for longer, and is asked halfway. */
    private static final Duration TIMED_ON_GPU = Duration.ofSeconds(3);

    private static final Duration BETWEEN_SAMPLES = Duration.ofMillis(10);

    /** The planes that the fusion network takes. */
    private static final int CUES = 16;

    /** The patches of such a frame for the shipped networks. */
    private static final int ROWS = 21;

    private static final int COLUMNS = 37;

    private final FlowConfig flow;
    private final FeaturesConfig features;
    private final IntToDoubleFunction utilisation;
    private final Texture texture = new Texture(WIDTH + 4, HEIGHT);
    private final RgbImage frame = texture.part(0, 0, WIDTH, HEIGHT, false);

    /**
     * @param masks those of the instance network or of a default model; none for other networks
     * @param bytes by how much the memory in use rose at most: that of the GPU, or on the CPU that of the process
     * @param busy the share of the time in which the GPU worked; NaN where that is not known
     */
    public record Result(
            ComputeDevice device,
            float[] output,
            InstanceMasks masks,
            double framesPerSecond,
            long bytes,
            double busy) {
        /** 1 less the relative error of the output; 0 where it is no number, or has another size. */
        public double agreement(Result reference) {
            double error = output.length == reference.output.length ? 0 : Double.NaN;
            double size = Double.MIN_NORMAL;
            for (int i = 0; i < Math.min(output.length, reference.output.length); i++) {
                error += Math.pow(output[i] - reference.output[i], 2);
                size += Math.pow(reference.output[i], 2);
            }
            return error < size ? 1 - Math.sqrt(error / size) : 0;
        }
    }

    /**
     * @param call gives the output for the last of its frames, which a fault in batches would spoil
     * @param sideBySide whether each core of a CPU takes a call of its own
     * @param masks is called once, and is not timed
     */
    private record Work(int frames, boolean sideBySide, Supplier<float[]> call, Supplier<InstanceMasks> masks) {
        Work(int frames, boolean sideBySide, Supplier<float[]> call) {
            this(frames, sideBySide, call, () -> InstanceMasks.NONE);
        }
    }

    /**
     * The settings give the sizes of the images.
     *
     * @param utilisation tells how busy the GPU of a number is
     */
    public Benchmark(FlowConfig flow, FeaturesConfig features, IntToDoubleFunction utilisation) {
        this.utilisation = utilisation;
        this.flow = flow;
        this.features = features;
    }

    /** @param runtime has no network loaded; the caller closes it */
    public Result run(ShippedModel model, ModelRuntime runtime) {
        return model == ShippedModel.INSTANCES
                ? runHead(runtime.network(model), runtime)
                : measure(runtime, Engines.ONNX_RUNTIME, () -> new Work(1, true, call(model, runtime)));
    }

    /**
     * Measures the graph of the instance network. Its tokens are random, and so the same on every device. They give about 80 small masks
     * all over the frame, which show any rounding.
     */
    public Result runHead(Network<Graph> head, ModelRuntime runtime) {
        return measure(runtime, Engines.ONNX_RUNTIME, () -> {
            List<Tensor> inputs = withRandomTokens(
                    ROWS, COLUMNS, ShippedModel.OBJECTNESS.card().dimension());
            Supplier<List<Tensor>> call = () -> TensorNetwork.outputs(head, inputs);
            return new Work(1, true, () -> sorted(call.get()), () -> masks(call.get(), ROWS, COLUMNS));
        });
    }

    private List<Tensor> withRandomTokens(int rows, int columns, int channels) {
        float[] tokens = Layer.Start.normal(1).values(new SplittableRandom(1), rows * columns * channels);
        return List.of(
                new ImageTensor(ShippedModel.INSTANCES.card().input())
                        .of(List.of(frame), SoloHead.PATCH * rows, SoloHead.PATCH * columns),
                new Tensor(new long[] {1, (long) rows * columns, channels}, tokens));
    }

    private static InstanceMasks masks(List<Tensor> outputs, int rows, int columns) {
        int cells = SoloHead.PATCH / SoloHead.STRIDE;
        return InstanceMasks.of(outputs.get(0), outputs.get(1), rows * cells, columns * cells, 0);
    }

    /** Those of a default model's head by itself, since its 8-bit backbone differs between devices anyway. Other models have none. */
    private InstanceMasks masksOfHead(Path graph, ModelRuntime runtime) {
        Path folder = graph.resolveSibling("");
        NetworkConfig sizes = ModelDescription.read(folder).network();
        if (!sizes.onDinov2() || !new Solo().summary(folder, "").staged()) {
            return InstanceMasks.NONE;
        }
        try (WorkFolder work = new WorkFolder()) {
            Path backbone = work.path().resolve("backbone.onnx");
            Path head = work.path().resolve("head.onnx");
            SoloGraph.divide(graph, sizes, backbone, head);
            int channels = runtime.network(graph.toString(), backbone)
                    .run("a frame", loaded -> loaded.run(frame.pixels(), 1, HEIGHT, WIDTH, 3))
                    .get(1)
                    .length(2);
            int rows = sizes.height() / SoloHead.PATCH;
            int columns = sizes.width() / SoloHead.PATCH;
            List<Tensor> inputs = SoloGraph.headInputs(withRandomTokens(rows, columns, channels), 0);
            return masks(TensorNetwork.outputs(runtime.network(graph.toString(), head), inputs), rows, columns);
        }
    }

    /** Measures a model of the cache. */
    public Result run(ModelFolder model, ModelRuntime runtime) {
        return measure(runtime, model.engine().djlName(), () -> work(model, runtime));
    }

    /** Measures the graph of a model that FlowCut trained. */
    public Result run(Path graph, ModelRuntime runtime) {
        return measure(runtime, Engines.ONNX_RUNTIME, () -> {
            Network<Graph> network = runtime.network(graph.toString(), graph);
            int batch = Detector.batch(network).size();
            byte[] frames =
                    Bytes.concat(Collections.nCopies(batch, frame.pixels()).toArray(byte[][]::new));
            return new Work(
                    batch,
                    true,
                    () -> {
                        List<Tensor> outputs =
                                network.run("frames", loaded -> loaded.run(frames, batch, HEIGHT, WIDTH, 3));
                        return sorted(outputs.stream()
                                .map(output -> output.item(batch - 1))
                                .toList());
                    },
                    () -> masksOfHead(graph, runtime));
        });
    }

    /** Measures any work in PyTorch on so many frames. The output is that of its first call. */
    public Result run(int frames, Supplier<float[]> call, ModelRuntime runtime) {
        return measure(runtime, Engines.PYTORCH, () -> new Work(frames, false, call));
    }

    /** Measures SAM as it follows an object by its memory. */
    public Result track(ModelFolder folder, ModelRuntime runtime) {
        return measure(runtime, Engines.PYTORCH, () -> {
            Model<Sam> model = open(folder, runtime, Sam.class);
            int side = model.run("loading", Sam::side);
            RgbImage image = frame.resized(side, side);
            Proposal object = model.run(
                    "a frame", sam -> sam.with(image, folder.card().input(), seen -> sam.segment(seen, box(side))));
            Function<Sam, float[]> follow = sam -> {
                try (ImageEmbedding seen = sam.see(image, folder.card().input());
                        Sam.Memory memory = sam.remember(seen, object)) {
                    return sam.follow(seen, memory, List.of(memory), List.of()).logits();
                }
            };
            return new Work(1, false, () -> model.run("a frame", follow));
        });
    }

    private static Prompt box(int side) {
        return Prompt.box(side / 4f, side / 4f, side / 2f, side / 2f);
    }

    private Supplier<float[]> call(ShippedModel model, ModelRuntime runtime) {
        if (model == ShippedModel.OBJECTNESS) {
            ObjectnessNetwork backbone = new ObjectnessNetwork(runtime);
            return () -> backbone.tokens(List.of(frame), ROWS, COLUMNS).values();
        }
        ImageTensor images = new ImageTensor(model.card().input());
        FusionNetwork fusion = new FusionNetwork(runtime);
        float[] plane = Arrays.copyOf(images.of(List.of(frame), 144, 256).values(), 144 * 256);
        return () -> fusion.process(Collections.nCopies(CUES, plane), 256, 144);
    }

    private Work work(ModelFolder folder, ModelRuntime runtime) {
        ModelCard card = folder.card();
        return switch (card.kind()) {
            case FLOW -> {
                NetworkFlow network = new NetworkFlow(flow, open(folder, runtime, Graph.class));
                ImagePair pair = new ImagePair(frame, texture.part(4, 0, WIDTH, HEIGHT, false));
                yield batched(network.batch(WIDTH, HEIGHT), pair, false, network::estimateAll, FlowField::vectors);
            }
            case FEATURES -> {
                Model<TensorNetwork> model = open(folder, runtime, TensorNetwork.class);
                TokenNetwork network = TokenNetwork.atAnySize(features, model, card.input());
                yield batched(network.batch(WIDTH, HEIGHT), frame, false, network::run, tokens -> tokens);
            }
            case DETECTOR -> {
                Model<GraphDetector> model = open(folder, runtime, GraphDetector.class);
                Function<List<RgbImage>, List<List<Tensor>>> detect =
                        frames -> model.run("frames", detector -> detector.outputs(detector.inputs(frames)));
                yield batched(Detector.batch(model.network()).size(), frame, true, detect, Benchmark::sorted);
            }
            case OUTLINE -> {
                Model<Sam> model = open(folder, runtime, Sam.class);
                int side = model.run("loading", Sam::sceneSide);
                RgbImage image = frame.resized(side, side);
                Function<Sam, float[]> segment =
                        sam -> sam.with(image, folder.card().input(), seen -> sam.segment(seen, box(side)))
                                .logits();
                yield new Work(1, false, () -> model.run("a frame", segment));
            }
            case CLASSES -> {
                SiglipEncoder encoder = new SiglipEncoder(open(folder, runtime, Siglip.class));
                List<ObjectCrop> views =
                        List.of(ObjectCrop.whole(texture.part(0, 0, ObjectCrop.SIDE, ObjectCrop.SIDE, false)));
                yield batched(4, views, false, encoder::embedEach, Embedding::values);
            }
            default ->
                throw new FlowCutException(
                        ErrorType.BAD_MODEL,
                        folder.path() + ": FlowCut uses only the " + card.kind().word() + " network that it ships");
        };
    }

    /** The runtime unloads it. */
    private static <N extends AutoCloseable> Model<N> open(ModelFolder folder, ModelRuntime runtime, Class<N> type) {
        String path = folder.path().toAbsolutePath().toString();
        return Architectures.open(runtime, path, folder.card().kind(), type);
    }

    private static <I, O> Work batched(
            int batch, I input, boolean sideBySide, Function<List<I>, List<O>> network, Function<O, float[]> numbers) {
        List<I> inputs = Collections.nCopies(batch, input);
        return new Work(
                batch, sideBySide, () -> numbers.apply(network.apply(inputs).get(batch - 1)));
    }

    /** Detections of nearly equal scores change places from one device to another. */
    private static float[] sorted(List<Tensor> outputs) {
        outputs.forEach(output -> Arrays.sort(output.values()));
        return Floats.concat(outputs.stream().map(Tensor::values).toArray(float[][]::new));
    }

    private Result measure(ModelRuntime runtime, String engine, Supplier<Work> opening) {
        ComputeDevice device = runtime.device(engine);
        runtime.engines().load(engine);
        LongSupplier memory = device.isGpu() ? device::usedMemory : Pointer::physicalBytes;
        // What the network before this one left would hide this one's memory.
        System.gc();
        Engines.releaseHostMemory();
        long before = memory.getAsLong();
        long most = before;
        CompletableFuture<Result> run = CompletableFuture.supplyAsync(
                () -> time(opening.get(), device, runtime.engines().threads()), work -> new Thread(work).start());
        while (!run.isDone()) {
            LockSupport.parkNanos(BETWEEN_SAMPLES.toNanos());
            most = Math.max(most, memory.getAsLong());
        }
        try {
            Result timed = run.join();
            return new Result(
                    device, timed.output(), timed.masks(), timed.framesPerSecond(), most - before, timed.busy());
        } catch (CompletionException e) {
            throw Failures.causeOf(e);
        }
    }

    private Result time(Work work, ComputeDevice device, int threads) {
        // The first call loads the network, and on a GPU chooses its kernels.
        float[] output = work.call().get();
        InstanceMasks masks = work.masks().get();
        int calls = work.sideBySide() && !device.isGpu() ? threads : 1;
        Duration timed = device.isGpu() ? TIMED_ON_GPU : TIMED;
        CompletableFuture<Double> busy = CompletableFuture.supplyAsync(
                () -> device.isGpu() ? utilisation.applyAsDouble(device.gpu()) : Double.NaN,
                CompletableFuture.delayedExecutor(
                        timed.toMillis() / 2, TimeUnit.MILLISECONDS, Thread::startVirtualThread));
        long start = System.nanoTime();
        long frames = 0;
        do {
            List<float[]> outputs = IntStream.range(0, calls)
                    .parallel()
                    .mapToObj(any -> work.call().get())
                    .toList();
            frames += (long) outputs.size() * work.frames();
        } while (System.nanoTime() - start < timed.toNanos());
        return new Result(device, output, masks, frames * 1e9 / (System.nanoTime() - start), 0, busy.join());
    }
}
