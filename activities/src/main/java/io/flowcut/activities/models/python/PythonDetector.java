package io.flowcut.activities.models.python;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.step.StepStoppedException;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.architecture.Texture;
import io.flowcut.activities.models.detector.Detector;
import io.flowcut.activities.models.detector.FaultyResult;
import io.flowcut.activities.models.runtime.BatchSize;
import io.flowcut.activities.models.runtime.EngineFailures;
import io.flowcut.activities.models.store.DetectorCard;
import io.flowcut.activities.models.store.PythonSource;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Box;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A detector in Python. It is loaded at its first use, and again after a crash. It works on one batch at a time, and receives the next one meanwhile. Thread-safe. */
public final class PythonDetector implements Detector {
    private static final Logger log = LoggerFactory.getLogger(PythonDetector.class);

    /** The frames of a chunk. */
    private static final int LARGEST_BATCH = 16;

    private final Interpreter python;
    private final PythonSource source;
    private final String digest;
    private final List<String> words;
    private final Optional<Path> weights;
    private final BatchSize batch = new BatchSize("images", LARGEST_BATCH);
    private final Set<String> warned = ConcurrentHashMap.newKeySet();

    /** A batch takes this before {@link #receiving}, and holds it until it has both. So at most one batch is sent ahead. */
    private final Lock sending = new ReentrantLock(true);

    private final Lock receiving = new ReentrantLock();

    /** A crash can take the answer to the previous batch with it. After the first one, no batch is sent ahead, so that the right video is blamed. */
    private volatile boolean hasCrashed;

    private volatile @Nullable ModelProcess process;
    private volatile @Nullable Loaded loaded;
    private volatile List<String> outsideFiles = List.of();
    private volatile boolean hasAnswered;
    private volatile boolean closed;

    /**
     * What a model says of itself when it is loaded.
     *
     * @param classes its CLASSES, or else the words that it was given
     * @param packages the versions of Python and of the packages that it imports
     * @param device the one that it was loaded on
     */
    public record Loaded(List<String> classes, boolean takesWords, String packages, String device) {}

    /** What a result shows of a model. One without objects and without masks shows nothing. */
    public enum Gives {
        MASKS,
        BOXES,
        UNKNOWN
    }

    /**
     * @param digest the files must have it whenever they are loaded
     * @param words for a model without classes of its own
     */
    public PythonDetector(Interpreter python, PythonSource source, String digest, List<String> words) {
        this(python, source, digest, words, Optional.empty());
    }

    /**
     * @param words for a model without CLASSES: its text prompts, or the classes that it was trained on
     * @param weights the folder with what a trainer has written
     */
    public PythonDetector(
            Interpreter python, PythonSource source, String digest, List<String> words, Optional<Path> weights) {
        this.weights = weights;
        this.python = python;
        this.source = source;
        this.digest = digest;
        this.words = List.copyOf(words);
    }

    /** Empty until it has been loaded. */
    public Optional<Loaded> loaded() {
        return Optional.ofNullable(loaded);
    }

    /** The files that Python has read for it so far, and that its digest leaves out. */
    List<String> outsideFiles() {
        return outsideFiles;
    }

    List<String> words() {
        return words;
    }

    String digest() {
        return digest;
    }

    Path path() {
        return source.path();
    }

    String device() {
        return loaded().map(Loaded::device).orElseGet(python::torchDevice);
    }

    /** The same model in a process of its own. */
    PythonDetector another(List<String> otherWords) {
        return new PythonDetector(python, source, digest, otherWords, weights);
    }

    /** Ends its process after the present batch, and holds back further batches during some work. So that work can load the model without a second copy on the GPU. */
    public <T> T whileUnloaded(Supplier<T> work) {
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

    /** What has been logged about its results, each of them once. */
    Set<String> warnings() {
        return Set.copyOf(warned);
    }

    /** Loads it, and runs it on a generated image. */
    public Gives test() {
        RgbImage image = new Texture(640, 360).part(0, 0, 640, 360, /* blueFirst= */ false);
        return test(image);
    }

    /** What its result for an image shows. */
    public Gives test(RgbImage image) {
        JsonNode result = run(List.of(image), "on a test image").path(0);
        if (result.path("masks").asBoolean()) {
            return Gives.MASKS;
        }
        return result.path("objects").isEmpty() ? Gives.UNKNOWN : Gives.BOXES;
    }

    @Override
    public List<List<FrameObject>> detectAll(List<RgbImage> images) {
        if (images.isEmpty()) {
            return List.of();
        }
        JsonNode results = run(images, images.size() == 1 ? "on an image" : "on " + images.size() + " images");
        List<String> classes = Objects.requireNonNull(loaded).classes();
        return results.valueStream()
                .map(result -> objects(result, images.get(0), classes))
                .toList();
    }

    private JsonNode run(List<RgbImage> images, String doing) {
        RgbImage first = images.get(0);
        Map<String, Integer> request = Map.of("count", images.size(), "height", first.height(), "width", first.width());
        Optional<JsonNode> results;
        do {
            results = exchange(request, images, doing);
        } while (results.isEmpty());
        return results.get();
    }

    /** Empty if the batch has to be sent again. */
    private Optional<JsonNode> exchange(Map<String, Integer> request, List<RgbImage> images, String doing) {
        ModelProcess ahead;
        sending.lock();
        try {
            ahead = hasCrashed ? null : alive();
            if (ahead != null) {
                ahead.send(request, images);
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
                    running.send(request, images);
                }
            } finally {
                sending.unlock();
            }
            return results(receive(running, images.size(), doing), images.size(), fresh, doing);
        } finally {
            receiving.unlock();
        }
    }

    private @Nullable ModelProcess alive() {
        ModelProcess running = process;
        return running != null && running.isAlive() ? running : null;
    }

    /** @param fresh whether the model was loaded for this batch */
    private Optional<JsonNode> results(JsonNode answer, int images, boolean fresh, String doing) {
        if (!answer.has("error")) {
            answer.path("warnings")
                    .valueStream()
                    .map(JsonNode::asText)
                    .filter(warned::add)
                    .forEach(warning -> log.warn("{}: {}", source.main(), warning));
            outsideFiles =
                    answer.path("files").valueStream().map(JsonNode::asText).toList();
            hasAnswered = true;
            return Optional.of(answer.path("results"));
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
                FLOOR,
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
        double seconds = Math.round((System.nanoTime() - start) * 1e-8) / 10.0;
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

    private static List<FrameObject> objects(JsonNode result, RgbImage image, List<String> classes) {
        List<FrameObject> objects = new ArrayList<>();
        for (JsonNode found : result.path("objects")) {
            String name = classes.get(found.path("classId").asInt());
            Optional<FrameObject> object = result.path("masks").asBoolean() ? mask(found, image) : box(found, image);
            object.filter(any -> !name.equals(DetectorCard.UNUSED))
                    .ifPresent(one -> objects.add(one.with(null, name, null)));
        }
        objects.sort(Comparator.comparingDouble(object -> -object.score()));
        return objects;
    }

    private static Optional<FrameObject> mask(JsonNode found, RgbImage image) {
        int[] runs = found.path("runs").valueStream().mapToInt(JsonNode::asInt).toArray();
        return Optional.of(Rle.ofCounts(image.width(), image.height(), runs))
                .filter(mask -> mask.area() > 0)
                .map(mask -> new FrameObject(mask, found.path("score").asDouble()));
    }

    private static Optional<FrameObject> box(JsonNode found, RgbImage image) {
        JsonNode edges = found.path("box");
        Box box = Box.between(
                pixel(edges.path(0), image.width()),
                pixel(edges.path(1), image.height()),
                pixel(edges.path(2), image.width()),
                pixel(edges.path(3), image.height()));
        return Optional.of(box)
                .filter(some -> some.area() > 0)
                .map(some -> FrameObject.ofBox(
                        some, image.width(), image.height(), found.path("score").asDouble()));
    }

    private static int pixel(JsonNode edge, int length) {
        return (int) Math.rint(Math.max(0, Math.min(length, edge.asDouble())));
    }

    /** It is halved whenever memory runs out or the process crashes, and stays so when the model is loaded again. */
    @Override
    public BatchSize batch() {
        return batch;
    }

    /** Ends a process that has only failed. It has left no sample, so no check would notice that its faulty weights are replaced. */
    public void unloadIfUseless() {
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
