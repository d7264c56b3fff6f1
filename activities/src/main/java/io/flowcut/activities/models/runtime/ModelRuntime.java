package io.flowcut.activities.models.runtime;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** The networks of a process. Each is loaded when it is first used, and shared by all activities. Thread-safe. */
public final class ModelRuntime implements AutoCloseable {
    /** As the number of calls at once, for ONNX: each call keeps to one core, so none waits, and results do not depend on the cores. */
    public static final int ONE_CALL_A_CORE = 0;

    /** As the number of calls at once: no call waits, and each runs on its caller's thread. */
    private static final int ON_THE_CALLER = -1;

    private static final ThreadFactory INFERENCE = new ThreadFactoryBuilder()
            .setNameFormat("flowcut-inference")
            .setDaemon(true)
            .build();

    /** How long a model stays loaded that no step uses. */
    private static final Duration UNUSED = Duration.ofMinutes(30);

    private final ModelCache cache;
    private final Engines engines;
    private final Devices devices;
    private final Queue<Network<?>> resident = new ConcurrentLinkedQueue<>();
    private final Map<ModelCard.Kind, SharedModels> cached = new ConcurrentHashMap<>();

    /** They are small, and two jobs with models of their own may take turns on a worker. */
    private final SharedModels trained = new SharedModels(1, UNUSED);

    /**
     * The threads that large networks run on, by the number of calls at once. Most take the single one: an engine splits the work of a
     * call among its own threads, one a core, so a second call beside it would only make both wait, and every thread that calls an engine
     * would get threads and buffers of its own there. Callers meanwhile decode, cut and refine.
     */
    private final Map<Integer, ExecutorService> inference = new ConcurrentHashMap<>();

    /**
     * Loads no model.
     *
     * @param device the setting {@code models.device}
     * @param threads threads that a network may use; 0 = one per core
     * @throws FlowCutException of type Config when a GPU is asked for that no engine can use
     */
    public ModelRuntime(ModelCache cache, String device, int threads) {
        this(cache, "models.device", device, threads);
    }

    /** A runtime on the device that the setting of another key names. It loads no model. */
    public ModelRuntime(ModelCache cache, String key, String device, int threads) {
        this.cache = cache;
        engines = new Engines(threads);
        devices = new Devices(key, device, engines);
    }

    public Engines engines() {
        return engines;
    }

    public ModelCache cache() {
        return cache;
    }

    /**
     * A model of the cache, for one activity. Models of the same kind that nobody uses are unloaded.
     *
     * @param loader always the same one for a folder; the digest is checked before it is called
     * @param callsAtOnce a GPU takes one at a time unless this is a larger number
     */
    public <N extends AutoCloseable> Model<N> open(
            ModelFolder folder, BiFunction<ModelFolder, Placement, N> loader, int callsAtOnce) {
        Function<Placement, N> checked = placement -> {
            folder.checkDigest();
            return loader.apply(folder, placement);
        };

        return lease(folder, checked, callsAtOnce);
    }

    /** A network that ships with the program, in the place of a model of the cache. Each call keeps to one core. */
    public Model<TensorNetwork> open(ShippedModel model) {
        return lease(model.folder(), placement -> Graph.load(model, placement), ON_THE_CALLER);
    }

    private <N extends AutoCloseable> Model<N> lease(
            ModelFolder folder, Function<Placement, N> loader, int callsAtOnce) {
        SharedModels shared = cached.computeIfAbsent(folder.card().kind(), kind -> new SharedModels(0, UNUSED));
        Supplier<Network<N>> network =
                () -> create(folder.path().toString(), folder.engine().djlName(), loader, callsAtOnce);
        // The card in the folder has the digest of the weights.
        return new Model<>(folder, shared.lease(folder, network), engines.threads());
    }

    /**
     * A model that FlowCut trained, for one activity.
     *
     * @param digest of its files
     * @param load called unless a model of this digest is loaded
     */
    public <M extends AutoCloseable> Lease<M> trained(String digest, Supplier<M> load) {
        return trained.lease(digest, load);
    }

    /**
     * A network that is not in the cache, and stays loaded until it or this runtime is closed.
     *
     * @param name names it in messages
     * @param engine {@link Engines#PYTORCH} or {@link Engines#ONNX_RUNTIME}
     */
    public <N extends AutoCloseable> Network<N> network(String name, String engine, Function<Placement, N> loader) {
        return keep(create(name, engine, loader, 1));
    }

    /**
     * A network that ships with the program. On the CPU each call runs on the caller's thread alone: frames are computed
     * side by side, and the result does not depend on the number of cores.
     */
    public Network<Graph> network(ShippedModel model) {
        Function<Placement, Graph> loader = placement -> Graph.load(model, placement);
        return keep(create(model.card().name(), Engines.ONNX_RUNTIME, loader, ON_THE_CALLER));
    }

    /** An ONNX file that runs like a shipped network. It is loaded at once, so the file may go. */
    public Network<Graph> network(String name, Path file) {
        Network<Graph> network =
                keep(create(name, Engines.ONNX_RUNTIME, placement -> Graph.load(file, placement), ON_THE_CALLER));
        return network.run("loading", loaded -> network);
    }

    private <N extends AutoCloseable> Network<N> create(
            String name, String engine, Function<Placement, N> loader, int callsAtOnce) {
        int threads = callsAtOnce > 0 ? engines.threads() : 1;
        Supplier<Placement> placement = () -> new Placement(engines, engine, devices.of(engine), threads);
        Function<ComputeDevice, Executor> executors =
                device -> executor(device.isGpu() ? Math.max(1, callsAtOnce) : callsAtOnce);
        return new Network<>(name, placement, loader, executors, Engines::releaseGpuCache);
    }

    private Executor executor(int callsAtOnce) {
        int calls = callsAtOnce == ONE_CALL_A_CORE ? engines.threads() : callsAtOnce;
        return callsAtOnce == ON_THE_CALLER
                ? Runnable::run
                : inference.computeIfAbsent(calls, count -> Executors.newFixedThreadPool(count, INFERENCE));
    }

    private <N extends AutoCloseable> Network<N> keep(Network<N> network) {
        resident.removeIf(Network::isClosed);
        resident.add(network);
        return network;
    }

    /**
     * Checks the digest of a model, and loads its engine.
     *
     * @return one line on what will run where, for the log
     */
    public String describe(ModelFolder folder) {
        folder.checkDigest();
        ModelCard card = folder.card();
        return card.kind().word() + ": " + card.name() + " (" + card.origin().architecture()
                + (card.updates() > 0 ? ", " + card.updates() + " updates" : "")
                + (card.origin().randomSeed().isPresent() ? ", random weights" : "") + ", "
                + folder.digest().substring(0, 12) + ") on "
                + describe(folder.engine().djlName())
                + ", " + card.precision().word() + ", " + engines.threads() + " threads";
    }

    /**
     * Loads an engine, and names its device and its version.
     *
     * @throws FlowCutException of type Config when it cannot use the GPU that is asked for
     */
    public String describe(String engine) {
        return devices.of(engine) + ", " + engine + " " + engines.version(engine);
    }

    /** The device of an engine; see {@link Devices#of}. */
    public ComputeDevice device(String engine) {
        return devices.of(engine);
    }

    @Override
    public void close() {
        cached.values().forEach(SharedModels::close);
        trained.close();
        resident.forEach(Network::close);
        inference.values().forEach(ExecutorService::shutdown);
    }
}
