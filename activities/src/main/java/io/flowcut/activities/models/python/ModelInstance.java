package io.flowcut.activities.models.python;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Iterators;
import com.google.common.util.concurrent.Uninterruptibles;
import io.flowcut.activities.base.step.StepStoppedException;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.detector.Detector;
import io.flowcut.activities.models.detector.FaultyResult;
import io.flowcut.activities.models.python.PythonDetector.Loaded;
import io.flowcut.activities.models.runtime.BatchSize;
import io.flowcut.activities.models.runtime.EngineFailures;
import io.flowcut.activities.models.store.PythonSource;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One copy of a model in Python. It is loaded at its first use, and again after a crash. It works on one batch at a time, and receives the next one meanwhile. Thread-safe. */
final class ModelInstance implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ModelInstance.class);

    /** The frames that a model which tracks gets when it asks for more. The next ones are decoded while it works. */
    private static final int FRAMES_AT_A_TIME = 4;

    private final Interpreter python;
    private final PythonSource source;
    private final String digest;
    private final List<String> words;
    private final Optional<Path> weights;
    private final BatchSize batch;

    /** A batch takes this before {@link #receiving}, and holds it until it has both. So at most one batch is sent ahead. */
    private final Lock sending = new ReentrantLock(true);

    private final Lock receiving = new ReentrantLock();

    /** A crash can take the answer to the previous batch with it. After the first one, no batch is sent ahead, so that the right video is blamed. */
    private volatile boolean hasCrashed;

    private volatile @Nullable ModelProcess process;
    private volatile @Nullable Loaded loaded;
    private volatile Duration loading = Duration.ZERO;
    private volatile boolean hasAnswered;
    private volatile boolean closed;

    /**
     * The other arguments are those of {@link PythonDetector}.
     *
     * @param batch is halved when the process crashes
     */
    ModelInstance(
            Interpreter python,
            PythonSource source,
            String digest,
            List<String> words,
            Optional<Path> weights,
            BatchSize batch) {
        this.python = python;
        this.source = source;
        this.digest = digest;
        this.words = words;
        this.weights = weights;
        this.batch = batch;
    }

    /** Empty until it has been loaded. */
    Optional<Loaded> loaded() {
        return Optional.ofNullable(loaded);
    }

    /** How long it last took to load. */
    Duration loading() {
        return loading;
    }

    /** Ends its process after the present batch, and holds back further batches during some work. */
    <T> T whileUnloaded(Supplier<T> work) {
        sending.lock();
        receiving.lock();
        try {
            unload();
            return work.get();
        } finally {
            receiving.unlock();
            sending.unlock();
        }
    }

    /**
     * The model's answer to a batch.
     *
     * @param doing says in a message what the model was doing, such as "on a test image"
     */
    JsonNode run(List<RgbImage> images, String doing) {
        Optional<JsonNode> answer;
        do {
            answer = exchange(images, doing);
        } while (answer.isEmpty());
        return answer.get();
    }

    /**
     * The answer of a model that tracks to a window, in the form of one batch. No other frames reach the model in between. The arguments are those
     * of {@link Detector#track}.
     */
    JsonNode track(IntFunction<RgbImage> frames, int count, IntConsumer finished) {
        while (!Uninterruptibles.tryLockUninterruptibly(sending, Duration.ofSeconds(1))) {
            finished.accept(0);
        }
        receiving.lock();
        try {
            ModelProcess known = alive();
            ModelProcess running = known == null ? load() : known;
            JsonNode answer;
            try {
                answer = converse(running, frames, count, finished);
            } catch (RuntimeException | Error e) {
                // The model is in the middle of the window.
                unload();
                throw e;
            }
            return checked(answer, /* images= */ 1, /* fresh= */ true, "while tracking")
                    .orElseThrow();
        } finally {
            receiving.unlock();
            sending.unlock();
        }
    }

    /** The model asks for frames whenever it has used up the last ones, and reports each result at once. So the timeout holds for each frame. */
    private static JsonNode converse(
            ModelProcess running, IntFunction<RgbImage> frames, int count, IntConsumer finished) {
        Iterator<List<RgbImage>> batches =
                Iterators.partition(IntStream.range(0, count).mapToObj(frames).iterator(), FRAMES_AT_A_TIME);
        List<RgbImage> next = batches.next();
        running.send(Map.of(
                "window", count,
                "height", next.getFirst().height(),
                "width", next.getFirst().width()));
        ArrayNode results = Json.COMPACT.createArrayNode();
        while (true) {
            JsonNode message = running.receive("while tracking");
            if (message.has("more")) {
                running.send(next);
                next = batches.hasNext() ? batches.next() : List.of();
            } else if (message.has("result")) {
                results.add(message.get("result"));
            } else {
                return ((ObjectNode) message).set("results", results);
            }
            finished.accept(results.size());
        }
    }

    /** Empty if the batch has to be sent again. */
    private Optional<JsonNode> exchange(List<RgbImage> images, String doing) {
        ModelProcess ahead;
        sending.lock();
        try {
            ahead = hasCrashed ? null : alive();
            if (ahead != null) {
                ahead.send(images);
            }
            receiving.lock();
        } catch (RuntimeException | Error e) {
            sending.unlock();
            throw e;
        }
        try {
            ModelProcess running;
            boolean fresh;
            try {
                // The previous batch may have ended the process that this one was sent to.
                boolean isSent = ahead != null && ahead.equals(process);
                ModelProcess known = isSent ? ahead : alive();
                fresh = known == null;
                running = known == null ? load() : known;
                if (!isSent) {
                    running.send(images);
                }
            } finally {
                sending.unlock();
            }
            return checked(receive(running, images.size(), doing), images.size(), fresh, doing);
        } finally {
            receiving.unlock();
        }
    }

    private @Nullable ModelProcess alive() {
        ModelProcess running = process;
        return running != null && running.isAlive() ? running : null;
    }

    /** @param fresh whether the model was loaded for this batch */
    private Optional<JsonNode> checked(JsonNode answer, int images, boolean fresh, String doing) {
        if (!answer.has("error")) {
            hasAnswered = true;
            return Optional.of(answer);
        }
        if (answer.hasNonNull("image")) {
            throw new FaultyResult(
                    answer.path("error").asText(), answer.path("image").asInt());
        }
        FlowCutException failure = failure(answer, ErrorType.BAD_MODEL, doing);
        boolean exhausted = failure.type() == ErrorType.OUT_OF_MEMORY && images == 1;
        if (exhausted || failure.type() == ErrorType.DEVICE) {
            // After a CUDA error, or once a leak has filled the memory, every further call of that process fails.
            unload();
        }
        if (exhausted && !fresh) {
            log.warn("{}: out of memory with one image, so it is loaded again; does it leak memory?", source.main());
            return Optional.empty();
        }
        throw failure;
    }

    private JsonNode receive(ModelProcess running, int images, String doing) {
        try {
            return running.receive(doing);
        } catch (FlowCutException e) {
            hasCrashed = true;
            unload();
            if (!closed) {
                // A batch that is too large also shows as a timeout, or as a process that the kernel kills.
                batch.halve(images, source.main() + " has crashed or timed out");
            }
            throw e;
        }
    }

    private ModelProcess load() {
        unload();
        source.requireDigest(digest);
        long start = System.nanoTime();
        ModelProcess started = ModelProcess.ofDetector(python, source);
        process = started;
        if (closed) {
            unload();
            throw new StepStoppedException(StepStoppedException.Reason.INTERRUPTED, source.path() + " is unloaded");
        }
        started.begin(Map.of(
                "weights",
                weights.map(Path::toString).orElse(""),
                "floor",
                Detector.FLOOR,
                "device",
                python.torchDevice(),
                "mayUseCpu",
                python.device().equals("auto"),
                "words",
                words));
        JsonNode answer = started.receive("while loading");
        if (answer.has("error")) {
            unload();
            throw failure(answer, ErrorType.MISSING_MODEL, "while loading");
        }
        Loaded model = Json.COMPACT.convertValue(answer, Loaded.class);
        loaded = model;
        loading = Duration.ofNanos(System.nanoTime() - start);
        double seconds = Math.round(loading.toMillis() / 100.0) / 10.0;
        log.info("loaded {} with {} on {} in {} s", source.path(), model.packages(), model.device(), seconds);
        if (!model.device().equals(python.torchDevice())) {
            log.warn(
                    "{} runs on the CPU, since its PyTorch cannot use the GPU; install one that suits NVIDIA's driver",
                    source.path());
        }
        return started;
    }

    /** @param lasting the type unless the error says that memory or the device has failed */
    static FlowCutException failure(JsonNode answer, ErrorType lasting, String doing) {
        String message = answer.path("error").asText();
        log.info("{} ({})", message, doing);
        return new FlowCutException(EngineFailures.passing(message).orElse(lasting), message);
    }

    /** Ends a process that has only failed. It has left no sample, so no check would notice that its faulty weights are replaced. */
    void unloadIfUseless() {
        if (!hasAnswered && receiving.tryLock()) {
            try {
                unload();
            } finally {
                receiving.unlock();
            }
        }
    }

    private void unload() {
        ModelProcess running = process;
        process = null;
        if (running != null) {
            running.close();
        }
    }

    /** Ends its process, also in the middle of a batch. */
    @Override
    public void close() {
        closed = true;
        unload();
    }
}
