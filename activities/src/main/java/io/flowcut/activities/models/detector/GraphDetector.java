package io.flowcut.activities.models.detector;

import static io.flowcut.workflows.error.FlowCutException.missingModel;

import ai.djl.engine.EngineException;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.architecture.Architecture;
import io.flowcut.activities.models.architecture.Finding;
import io.flowcut.activities.models.architecture.Texture;
import io.flowcut.activities.models.layers.OnnxSignature;
import io.flowcut.activities.models.layers.OnnxSignature.Port;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.runtime.CudaGraph;
import io.flowcut.activities.models.runtime.EngineFailures;
import io.flowcut.activities.models.runtime.Graph;
import io.flowcut.activities.models.runtime.ImageTensor;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.runtime.Placement;
import io.flowcut.activities.models.store.DetectorCard;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A detector in an ONNX file of one of the known {@link Layout}s. */
public final class GraphDetector implements Detector {
    public static final Architecture<GraphDetector> ARCHITECTURE = architecture(Architecture.Hub.NONE);

    private static final Logger log = LoggerFactory.getLogger(GraphDetector.class);

    /** The input of transformers that marks padding, of which there is none here. */
    static final String PIXEL_MASK = "pixel_mask";

    private final ModelFolder folder;
    private final DetectorCard card;
    private final List<String> classes;
    private final OnnxSignature signature;
    private final Layout layout;
    private final ImageTensor images;
    private final Graph graph;
    private volatile boolean takesBatches;
    private volatile int lastBatch = 1;

    private GraphDetector(ModelFolder folder, Placement placement) {
        this.folder = folder;
        card = folder.card().detector().orElseThrow();
        signature = signature(folder, placement);
        // Ultralytics traces its suppression for one image, and finds nothing in the others.
        takesBatches = !signature.says("args").contains("'nms': True")
                && signature.inputs().stream().allMatch(port -> port.shape().indexOf(0) == 0);
        layout = Layout.of(signature)
                .orElseThrow(() -> missingModel(folder.path(), DetectorDescription.unknown(signature)));
        if (layout.masks() != card.masks()) {
            throw missingModel(folder.path(), "its card must say \"masks\": " + layout.masks());
        }
        classes = layout instanceof YoloLayout ? new MetadataNames(signature).ordered(card.classes()) : card.classes();
        // The framing pads.
        ModelCard.Input input = folder.card().input();
        images = new ImageTensor(new ModelCard.Input(input.mean(), input.std(), 1, Optional.empty()));
        graph = Graph.load(folder, placement);
    }

    /** The architecture of detectors that come from this place, and are a graph once they are added. */
    public static Architecture<GraphDetector> architecture(Architecture.Hub hub) {
        Function<Architecture.Trial<GraphDetector>, Finding> trial =
                one -> one.model().run("an image", GraphDetector::trial);
        return new Architecture<>(
                ModelCard.Kind.DETECTOR, hub, GraphDetector::new, trial, ModelRuntime.ONE_CALL_A_CORE);
    }

    private static OnnxSignature signature(ModelFolder folder, Placement placement) {
        try {
            return OnnxSignature.model(folder.modelFile())
                    .map(model -> OnnxSignature.of(placement.device().isGpu() ? CudaGraph.of(model) : model))
                    .orElseThrow(() -> missingModel(folder.path(), "a detector must be an ONNX file"));
        } catch (IOException e) {
            throw missingModel(folder.modelFile(), "cannot be read: " + e.getMessage(), e);
        }
    }

    /** No drawn image shows every detector one of its classes, so this can only see that the outputs fit the layout and the card. */
    private Finding trial() {
        try {
            objects(List.of(new Texture(640, 360).part(0, 0, 640, 360, false)), this::outputs);
        } catch (Layout.Mismatch e) {
            return Finding.wrong(String.valueOf(e.getMessage()));
        }
        Optional<String> assumption = layout.assumption(signature, classes.size());
        return Finding.right("has the layout of " + layout.name() + ", and gives " + (card.masks() ? "masks" : "boxes")
                + " of " + card.summary()
                + assumption.map(clause -> "; " + clause).orElse(""));
    }

    /** @param pixels begins with so many images, resized and normalised */
    public record Inputs(int count, Tensor pixels) {}

    @Override
    public List<List<FrameObject>> detectAll(List<RgbImage> frames) {
        return detectAll(frames, this::outputs);
    }

    /**
     * Prepares the images and decodes the outputs on the caller's thread, so that a GPU can work on another batch meanwhile.
     *
     * @param network calls {@link #outputs(Inputs)} where the network runs
     */
    public List<List<FrameObject>> detectAll(List<RgbImage> frames, Function<Inputs, List<List<Tensor>>> network) {
        try {
            return objects(frames, network);
        } catch (Layout.Mismatch e) {
            throw new FlowCutException(ErrorType.BAD_MODEL, folder.path() + ": " + e.getMessage(), e);
        }
    }

    private List<List<FrameObject>> objects(List<RgbImage> frames, Function<Inputs, List<List<Tensor>>> network) {
        List<List<Tensor>> outputs = network.apply(inputs(frames));
        return IntStream.range(0, frames.size())
                .parallel()
                .mapToObj(i -> objects(outputs.get(i), frame(frames.get(i))))
                .toList();
    }

    private Framing frame(RgbImage image) {
        return layout.frame(image, folder.card().input(), card.side());
    }

    public Inputs inputs(List<RgbImage> frames) {
        List<RgbImage> resized =
                frames.parallelStream().map(image -> frame(image).input()).toList();
        // The CUDA provider plans each convolution again for a new shape, so a slightly smaller batch is filled up.
        int last = lastBatch;
        int count = resized.size();
        int size = takesBatches && count > 1 && count < last && 3 * count >= 2 * last ? last : count;
        if (count > 1) {
            lastBatch = size;
        }
        List<RgbImage> filled =
                IntStream.range(0, size).mapToObj(i -> resized.get(i % count)).toList();
        RgbImage first = resized.getFirst();
        return new Inputs(count, images.of(filled, first.height(), first.width()));
    }

    /** What the graph gives for each image, as for a batch of one. */
    public List<List<Tensor>> outputs(Inputs inputs) {
        if (takesBatches && inputs.count() > 1) {
            try {
                return runTogether(inputs);
            } catch (EngineException | Layout.Mismatch e) {
                if (EngineFailures.passing(e).isPresent()) {
                    throw e;
                }
                // A traced graph often declares any batch, and holds a 1 somewhere.
                takesBatches = false;
                String name = folder.card().name();
                log.warn("{} fails on a batch, and gets one image at a time: {}", name, EngineFailures.reason(e));
            }
        }
        return IntStream.range(0, inputs.count())
                .mapToObj(i -> run(inputs.pixels().item(i)))
                .toList();
    }

    private List<List<Tensor>> runTogether(Inputs inputs) {
        int size = inputs.pixels().length(0);
        List<Tensor> outputs = run(inputs.pixels());
        if (outputs.stream().anyMatch(output -> output.shape().length == 0 || output.length(0) != size)) {
            throw new Layout.Mismatch("gives " + outputs + " for " + size + " images");
        }
        return IntStream.range(0, inputs.count())
                .mapToObj(i -> outputs.stream().map(output -> output.item(i)).toList())
                .toList();
    }

    private List<Tensor> run(Tensor pixels) {
        List<Port> ports = signature.inputs();
        return graph.run(
                ports.stream().map(port -> input(port, pixels)).toList(),
                ports.stream().map(Port::type).toList());
    }

    private List<FrameObject> objects(List<Tensor> outputs, Framing framing) {
        outputs.forEach(GraphDetector::requireNumbers);
        List<FrameObject> objects = new ArrayList<>();
        for (Detection detection : layout.decode(outputs, framing, classes.size())) {
            String name = name(detection);
            if (!name.equals(DetectorCard.UNUSED)) {
                framing.object(detection).ifPresent(object -> objects.add(object.with(null, name, null)));
            }
        }
        return objects;
    }

    private static Tensor input(Port port, Tensor pixels) {
        int batch = pixels.length(0);
        return switch (port.name()) {
            case DeployedLayout.SIZES ->
                Tensor.concat(Collections.nCopies(
                        batch, new Tensor(new long[] {1, 2}, new float[] {pixels.length(3), pixels.length(2)})));
            case PIXEL_MASK -> {
                // Optimum's exports fix its size, whatever that of the image is.
                int rows = port.shape().get(1) > 0 ? port.shape().get(1) : pixels.length(2);
                int columns = port.shape().get(2) > 0 ? port.shape().get(2) : pixels.length(3);
                float[] ones = new float[batch * rows * columns];
                Arrays.fill(ones, 1);
                yield new Tensor(new long[] {batch, rows, columns}, ones);
            }
            default -> pixels;
        };
    }

    /** Otherwise a broken network would find nothing, without a word. */
    private static void requireNumbers(Tensor output) {
        for (float value : output.values()) {
            if (Float.isNaN(value)) {
                throw new Layout.Mismatch("gives NaN in its output " + output);
            }
        }
    }

    private String name(Detection detection) {
        if (detection.score() > 1) {
            throw new Layout.Mismatch(
                    "gives a score of " + detection.score() + ", where " + layout.name() + " gives probabilities");
        }
        if (detection.category() < 0 || detection.category() >= classes.size()) {
            throw new Layout.Mismatch(
                    "gives the class " + detection.category() + ", but only " + classes.size() + " classes have names");
        }
        return classes.get(detection.category());
    }

    @Override
    public void close() {
        graph.close();
    }
}
