package io.flowcut.activities.models.detector;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.architecture.Architecture;
import io.flowcut.activities.models.architecture.Finding;
import io.flowcut.activities.models.architecture.Texture;
import io.flowcut.activities.models.layers.OnnxSignature;
import io.flowcut.activities.models.layers.OnnxSignature.Port;
import io.flowcut.activities.models.layers.Tensor;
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
import java.util.List;
import java.util.Optional;

/** A detector in an ONNX file of one of the known {@link Layout}s. */
public final class GraphDetector implements Detector {
    public static final Architecture<GraphDetector> ARCHITECTURE = architecture(Architecture.Hub.NONE);

    /** The input of transformers that marks padding, of which there is none here. */
    static final String PIXEL_MASK = "pixel_mask";

    private final ModelFolder folder;
    private final DetectorCard card;
    private final List<String> classes;
    private final OnnxSignature signature;
    private final Layout layout;
    private final ImageTensor images;
    private final Graph graph;

    private GraphDetector(ModelFolder folder, Placement placement) {
        this.folder = folder;
        card = folder.card().detector().orElseThrow();
        signature = signature(folder);
        layout = Layout.of(signature).orElseThrow(() -> refused(folder, DetectorDescription.unknown(signature)));
        if (layout.masks() != card.masks()) {
            throw refused(folder, "its card must say \"masks\": " + layout.masks());
        }
        classes = layout instanceof YoloLayout ? new MetadataNames(signature).ordered(card.classes()) : card.classes();
        // The framing pads.
        ModelCard.Input input = folder.card().input();
        images = new ImageTensor(new ModelCard.Input(input.mean(), input.std(), 1, Optional.empty()));
        graph = Graph.load(folder, placement);
    }

    /** The architecture of detectors that come from this place, and are a graph once they are added. */
    public static Architecture<GraphDetector> architecture(Architecture.Hub hub) {
        return new Architecture<>(
                ModelCard.Kind.DETECTOR, hub, GraphDetector::new, GraphDetector::trial, ModelRuntime.ONE_CALL_A_CORE);
    }

    private static OnnxSignature signature(ModelFolder folder) {
        try {
            return OnnxSignature.read(folder.modelFile())
                    .orElseThrow(() -> refused(folder, "a detector must be an ONNX file"));
        } catch (IOException e) {
            throw new FlowCutException(
                    ErrorType.MISSING_MODEL, folder.modelFile() + ": cannot be read: " + e.getMessage(), e);
        }
    }

    private static FlowCutException refused(ModelFolder folder, String cause) {
        return new FlowCutException(ErrorType.MISSING_MODEL, folder.path() + ": " + cause);
    }

    /** No drawn image shows every detector one of its classes, so this can only see that the outputs fit the layout and the card. */
    private static Finding trial(Architecture.Trial<GraphDetector> trial) {
        RgbImage image = new Texture(640, 360).part(0, 0, 640, 360, false);
        return trial.model().run("an image", detector -> {
            try {
                detector.objects(image);
            } catch (Layout.Mismatch e) {
                return Finding.wrong(String.valueOf(e.getMessage()));
            }
            List<String> names = detector.card.names();
            return Finding.right("has the layout of " + detector.layout.name() + ", and gives "
                    + (detector.card.masks() ? "masks" : "boxes")
                    + " of " + names.size() + (names.size() == 1 ? " class: " : " classes: ")
                    + String.join(", ", names.subList(0, Math.min(5, names.size())))
                    + (names.size() > 5 ? ", ..." : "")
                    + detector.layout
                            .assumption(detector.signature, detector.classes.size())
                            .map(clause -> "; " + clause)
                            .orElse(""));
        });
    }

    @Override
    public List<FrameObject> detect(RgbImage image) {
        try {
            return objects(image);
        } catch (Layout.Mismatch e) {
            throw new FlowCutException(ErrorType.BAD_MODEL, folder.path() + ": " + e.getMessage(), e);
        }
    }

    private List<FrameObject> objects(RgbImage image) {
        Framing framing = layout.frame(image, folder.card().input(), card.side());
        Tensor pixels = images.of(
                List.of(framing.input()),
                framing.size().height(),
                framing.size().width());
        List<Port> inputs = signature.inputs();
        List<Tensor> outputs = graph.run(
                inputs.stream().map(port -> input(port, pixels)).toList(),
                inputs.stream().map(Port::type).toList());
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
        return switch (port.name()) {
            case DeployedLayout.SIZES ->
                new Tensor(new long[] {1, 2}, new float[] {pixels.length(3), pixels.length(2)});
            case PIXEL_MASK -> {
                // Optimum's exports fix its size, whatever that of the image is.
                int rows = port.shape().get(1) > 0 ? port.shape().get(1) : pixels.length(2);
                int columns = port.shape().get(2) > 0 ? port.shape().get(2) : pixels.length(3);
                float[] ones = new float[rows * columns];
                Arrays.fill(ones, 1);
                yield new Tensor(new long[] {1, rows, columns}, ones);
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
