package io.flowcut.activities.models.runtime;

import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.sam2.Sam;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.step.StepStoppedException;
import io.flowcut.activities.storage.Sha256;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.ModelUse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The models of a worker process. Each is loaded when it is first used, its digest checked before, and shared by all
 * activities; when another one of the same kind is asked for, those that nobody uses are unloaded. Thread-safe.
 */
public final class ModelRuntime implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ModelRuntime.class);

    private final ModelCache cache;
    private final ComputeDevice device;
    private final Engines engines;
    private final List<SharedModel> models = new ArrayList<>();
    private final Map<ModelCard.Kind, LongAdder> nanos = new ConcurrentHashMap<>();
    /**
     * The one thread that networks run on. An engine splits the work of a call among its own threads, one a processor; a
     * second call beside it would only make both wait, and every thread that calls an engine would get threads and
     * buffers of its own there. Callers meanwhile decode, cut and refine.
     */
    private final ExecutorService thread;

    /**
     * Prepares the models and loads none.
     *
     * @param device auto, cpu, gpu or gpu:N
     * @param threads threads that a network may use; 0 = one per processor
     * @throws FlowCutException of type Config when this machine has no such device
     */
    public ModelRuntime(ModelCache cache, String device, int threads) {
        this.cache = cache;
        this.engines = new Engines(threads);
        this.device = ComputeDevice.resolve("models.device", device);
        thread = Executors.newSingleThreadExecutor(work -> {
            Thread created = new Thread(work, "flowcut-inference-" + this.device);
            created.setDaemon(true);
            return created;
        });
    }

    public ComputeDevice device() {
        return device;
    }

    /** Seconds that the models of a kind have run so far; waiting for the device and loading do not count. */
    public double seconds(ModelCard.Kind kind) {
        return spent(kind).sum() * 1e-9;
    }

    private LongAdder spent(ModelCard.Kind kind) {
        return nanos.computeIfAbsent(kind, key -> new LongAdder());
    }

    /**
     * A model for use by one activity, which closes it.
     *
     * @param name its name in the cache, or a path to a model folder
     * @throws FlowCutException of type MissingModel when there is none, or it is of another kind
     */
    public Model open(String name, ModelCard.Kind kind) {
        ModelFolder folder = find(name, kind);
        return new Model(acquire(folder));
    }

    /**
     * Looks whether a model is there and loads its engine.
     *
     * @return one line on what will run where, for the log
     */
    public String describe(String name, ModelCard.Kind kind) {
        ModelFolder folder = find(name, kind);
        folder.checkDigest();
        String engine = folder.engine().djlName();
        ModelCard card = folder.card();
        return kind.word() + ": " + card.name() + " (" + card.origin().architecture()
                + (card.updates() > 0 ? ", " + card.updates() + " updates" : "")
                + (card.origin().randomSeed().isPresent() ? ", random weights" : "") + ", "
                + folder.digest().substring(0, 12) + ") on " + device + ", " + engine + " " + engines.version(engine)
                + ", " + card.precision().word() + ", " + engines.threads() + " threads";
    }

    private ModelFolder find(String name, ModelCard.Kind kind) {
        ModelFolder folder = cache.find(name);
        if (folder.card().kind() != kind) {
            throw new FlowCutException(
                    ErrorType.MISSING_MODEL,
                    folder.path() + ": a model for " + folder.card().kind().word() + ", not for " + kind.word());
        }
        return folder;
    }

    private synchronized SharedModel acquire(ModelFolder folder) {
        for (SharedModel model : models) {
            if (model.folder.equals(folder)) {
                model.users++;
                return model;
            }
        }
        ModelCard.Kind kind = folder.card().kind();
        models.removeIf(idle -> {
            boolean gone = idle.users == 0 && idle.folder.card().kind() == kind;
            if (gone) {
                idle.close();
            }
            return gone;
        });
        SharedModel model = new SharedModel(folder);
        model.users = 1;
        models.add(model);
        return model;
    }

    private synchronized void release(SharedModel model) {
        model.users--;
    }

    /**
     * Runs the work on the inference thread and waits for it.
     *
     * @throws StepStoppedException when the caller is interrupted; the work then ends on its own
     */
    private <T> T call(Supplier<T> work) {
        Future<T> result = thread.submit(work::get);
        try {
            return result.get();
        } catch (InterruptedException e) {
            result.cancel(false);
            Thread.currentThread().interrupt();
            throw new StepStoppedException(StepStoppedException.Reason.INTERRUPTED, "interrupted");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw new IllegalStateException("inference failed", e.getCause());
        }
    }

    /** A model in memory, or about to be. */
    private final class SharedModel {
        private final ModelFolder folder;
        private Optional<Network> network = Optional.empty();
        private int users;

        SharedModel(ModelFolder folder) {
            this.folder = folder;
        }

        <T> T run(Function<Network, T> work) {
            return call(() -> {
                Network loaded = load();
                long start = System.nanoTime();
                T output = work.apply(loaded);
                spent(folder.card().kind()).add(System.nanoTime() - start);
                return output;
            });
        }

        /** Called on the inference thread alone. */
        private Network load() {
            if (network.isEmpty()) {
                folder.checkDigest();
                String engine = folder.engine().djlName();
                long start = System.nanoTime();
                network = Optional.of(Network.load(engines, folder, device.djl()));
                log.info(
                        "loaded {} for {} on {}, {} in {} s",
                        folder.path(),
                        engine,
                        device,
                        folder.card().precision().word(),
                        Math.round((System.nanoTime() - start) * 1e-8) / 10.0);
            }
            return network.get();
        }

        void close() {
            call(() -> {
                network.ifPresent(Network::close);
                network = Optional.empty();
                return true;
            });
        }
    }

    public final class Model implements AutoCloseable {
        private final SharedModel shared;
        private boolean closed;

        private Model(SharedModel shared) {
            this.shared = shared;
        }

        public ModelCard card() {
            return shared.folder.card();
        }

        public ModelFolder folder() {
            return shared.folder;
        }

        public ComputeDevice device() {
            return device;
        }

        /**
         * Tells apart whatever gives other results: the digest of the weights, what the network gets, precision and engine.
         * CPU and GPU give the same within the precision, and share results.
         */
        public String identity() {
            ModelFolder folder = shared.folder;
            String input = new Sha256().text(card().input().toString()).hex().substring(0, 12);
            return folder.digest() + "-" + input + "-" + card().precision().word() + "-"
                    + folder.engine().djlName();
        }

        /** What a result that it is used for must say of it. */
        public ModelUse use() {
            ModelFolder folder = shared.folder;
            return new ModelUse(
                    card().name(),
                    folder.digest(),
                    folder.engine().djlName(),
                    card().precision().word(),
                    card().origin().randomSeed().isPresent());
        }

        /**
         * How many items to run at a time.
         *
         * @param bytesPerItem memory that one item needs
         * @param onCpu items on the processor, where more at a time gain nothing unless the network takes one for each thread
         * @param most items at most, on a GPU with memory for more
         */
        public int fitting(long bytesPerItem, int onCpu, int most) {
            if (device.isGpu()) {
                return BatchSize.fitting(device.freeMemory() * 4 / 5, bytesPerItem, most);
            }
            return shared.folder.engine() == ModelFolder.Engine.WEIGHTS ? Math.max(onCpu, engines.threads()) : onCpu;
        }

        /** Whether the engine computes attention without holding all of it. */
        public boolean fusesAttention() {
            return shared.folder.engine() != ModelFolder.Engine.ONNX_RUNTIME;
        }

        /**
         * Runs it, loading it at first use.
         *
         * @throws FlowCutException of type OutOfMemory when memory does not suffice for this batch, MissingModel when
         *     the file is no model or has another digest
         */
        public Tensor run(List<Tensor> inputs) {
            return shared.run(network -> network.run(inputs));
        }

        /**
         * Works with a network for outlines.
         *
         * @throws FlowCutException as {@link #run}
         */
        public <T> T draw(Function<Sam, T> work) {
            return shared.run(network -> network.draw(work));
        }

        @Override
        public void close() {
            if (!closed) {
                closed = true;
                release(shared);
            }
        }
    }

    /** Unloads all models; none may be in use. */
    @Override
    public synchronized void close() {
        models.forEach(SharedModel::close);
        models.clear();
        thread.shutdown();
    }
}
