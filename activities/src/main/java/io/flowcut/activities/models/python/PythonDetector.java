package io.flowcut.activities.models.python;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.architecture.Texture;
import io.flowcut.activities.models.detector.Detector;
import io.flowcut.activities.models.python.ModelInstances.Machine;
import io.flowcut.activities.models.runtime.BatchSize;
import io.flowcut.activities.models.store.PythonSource;
import io.flowcut.activities.objects.FrameObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A detector in Python, which {@linkplain ModelInstances one or more processes} run. Thread-safe. */
public final class PythonDetector implements Detector {
    private static final Logger log = LoggerFactory.getLogger(PythonDetector.class);

    /** The manual promises this limit, and a compiled model may depend on it. */
    private static final int LARGEST_BATCH = 16;

    private final Interpreter python;
    private final PythonSource source;
    private final String digest;
    private final List<String> words;
    private final Optional<Path> weights;
    private final BatchSize batch = new BatchSize("images", LARGEST_BATCH);
    private final Set<String> warned = ConcurrentHashMap.newKeySet();
    private final ModelInstances instances;
    private volatile List<String> outsideFiles = List.of();

    /**
     * What a model says of itself when it is loaded.
     *
     * @param classes its CLASSES, or else the words that it was given
     * @param packages the versions of Python and of the packages that it imports
     * @param device the one that it was loaded on
     * @param place the file and line that a wrong result is blamed on
     * @param tracks whether it has load_tracker
     */
    public record Loaded(
            List<String> classes, boolean takesWords, String packages, String device, String place, boolean tracks) {}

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
        instances = new ModelInstances(
                () -> new ModelInstance(python, source, digest, this.words, weights, batch), Machine.CURRENT);
    }

    /** Empty until it has been loaded. */
    public Optional<Loaded> loaded() {
        return instances.first().loaded();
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

    /** This model in a process of its own. */
    PythonDetector another(List<String> otherWords) {
        return new PythonDetector(python, source, digest, otherWords, weights);
    }

    /** Ends its processes after their present batches, and holds back further batches during some work. So that work can load the model without a second copy on the GPU. */
    public <T> T whileUnloaded(Supplier<T> work) {
        instances.keepOne();
        return instances.first().whileUnloaded(work);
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
        if (result.path("masks").asBoolean() || loaded().orElseThrow().tracks()) {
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
        return new ModelResults(loaded().orElseThrow(), images.getFirst().size()).process(results, this::warn);
    }

    @Override
    public List<List<FrameObject>> track(IntFunction<RgbImage> frames, int count, IntConsumer finished) {
        RgbImage first = frames.apply(0);
        IntFunction<RgbImage> all = index -> index == 0 ? first : frames.apply(index);
        JsonNode results = results(instances.run(first, instance -> instance.track(all, count, finished)));
        return new ModelResults(loaded().orElseThrow(), first.size()).process(results, this::warn);
    }

    private JsonNode run(List<RgbImage> images, String doing) {
        return results(instances.run(images.getFirst(), instance -> instance.run(images, doing)));
    }

    private JsonNode results(JsonNode answer) {
        answer.path("warnings").forEach(warning -> warn(warning.asText()));
        outsideFiles = answer.path("files").valueStream().map(JsonNode::asText).toList();
        return answer.path("results");
    }

    private void warn(String warning) {
        if (warned.add(warning)) {
            log.warn("{}: {}", source.main(), warning);
        }
    }

    /** It is halved whenever memory runs out or the process crashes, and stays so when the model is loaded again. */
    @Override
    public BatchSize batch() {
        return batch;
    }

    /** Ends a process that has only failed. It has left no sample, so no check would notice that its faulty weights are replaced. */
    public void unloadIfUseless() {
        instances.first().unloadIfUseless();
    }

    /** Ends its processes, also in the middle of a batch. */
    @Override
    public void close() {
        instances.close();
    }
}
