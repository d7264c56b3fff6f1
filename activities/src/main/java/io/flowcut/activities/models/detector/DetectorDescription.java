package io.flowcut.activities.models.detector;

import static io.flowcut.workflows.error.FlowCutException.missingModel;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.flowcut.activities.models.architecture.Normalisation;
import io.flowcut.activities.models.layers.OnnxSignature;
import io.flowcut.activities.models.layers.OnnxSignature.Port;
import io.flowcut.activities.models.store.DetectorCard;
import io.flowcut.activities.models.store.ImageSize;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.TransformersConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Recognises a detector in an ONNX file, and makes its card from what the file, and the files that came with it, say. */
public final class DetectorDescription {
    /** The scores of a softmax crowd near 1. */
    private static final double MIN_SOFTMAX = 0.97;

    private static final double MIN_SIGMOID = 0.5;
    private static final double MIN_YOLO = 0.4;
    /** DETR was trained at 800 pixels, which take nearly three times as long. */
    private static final int SHORT_SIDE = 480;

    private static final int USUAL_SIDE = 640;
    private static final int USUAL_STRIDE = 32;
    /** The model types of transformers that take square images from 0 to 1. */
    private static final Set<String> REAL_TIME = Set.of("rt_detr", "rt_detr_v2", "d_fine");

    private static final int COCO_IDS = 91;
    /** The ids that COCO has no annotations for. */
    private static final List<Integer> COCO_GAPS = List.of(0, 12, 26, 29, 30, 45, 66, 68, 69, 71, 83);

    private static final Map<String, String> OTHER_TASKS =
            Map.of("pose", "a pose model", "obb", "a model of oriented boxes", "classify", "a classifier");

    private final OnnxSignature graph;
    private final Layout layout;
    private final List<String> given;
    private final JsonNode config;
    private final JsonNode preprocessor;

    private DetectorDescription(
            OnnxSignature graph, Layout layout, List<String> given, Function<String, JsonNode> beside) {
        this.graph = graph;
        this.layout = layout;
        this.given = given;
        // What lies beside a YOLO belongs to another model.
        config = layout instanceof YoloLayout ? MissingNode.getInstance() : beside.apply(TransformersConfig.FILE);
        preprocessor = layout instanceof YoloLayout ? config : beside.apply(TransformersConfig.PREPROCESSOR);
    }

    /**
     * The card, without a digest, of a detector.
     *
     * @param origin its source names the file in messages
     * @param classes names that the user gave, which win over all others; or none
     * @param beside the JSON file of this name that came with the graph, or a missing node
     * @return empty where the file may be a network of another kind
     * @throws FlowCutException of type MissingModel when it is a detector, or the like, that FlowCut cannot use
     */
    public static Optional<ModelCard> card(
            Path file, String name, ModelCard.Origin origin, List<String> classes, Function<String, JsonNode> beside)
            throws IOException {
        try {
            Optional<OnnxSignature> graph = OnnxSignature.read(file);
            return graph.flatMap(DetectorDescription::recognise)
                    .map(layout -> new DetectorDescription(graph.get(), layout, classes, beside))
                    .map(description ->
                            description.card(name, origin, file.getFileName().toString()));
        } catch (Layout.Mismatch | IllegalArgumentException e) {
            throw missingModel(origin.source(), String.valueOf(e.getMessage()), e);
        }
    }

    private static Optional<Layout> recognise(OnnxSignature graph) {
        Optional<Layout> layout = Layout.of(graph);
        String task = layout.isPresent() && graph.output("keypoints") >= 0 ? "pose" : graph.says("task");
        if (layout.isEmpty()) {
            if (graph.output("boxes", "pred_boxes", "dets", "detection_boxes") >= 0) {
                throw new Layout.Mismatch(unknown(graph));
            }
            boolean flat = graph.inputs().size() == 1
                    && graph.outputs().size() == 1
                    && graph.outputs().get(0).shape().size() == 2;
            task = flat ? "classify" : "";
        }
        if (!List.of("", "detect", "segment").contains(task)) {
            throw new Layout.Mismatch("this is " + OTHER_TASKS.getOrDefault(task, "a model for the task " + task)
                    + "; a detector must give upright boxes or instance masks");
        }
        return layout;
    }

    static String unknown(OnnxSignature graph) {
        return "its inputs " + graph.inputs() + " and outputs " + graph.outputs()
                + " match no supported detector: YOLO, DETR, RT-DETR, D-FINE or RF-DETR";
    }

    private ModelCard card(String name, ModelCard.Origin origin, String file) {
        List<String> classes = classes();
        boolean yolo = layout instanceof YoloLayout;
        boolean softmax = layout instanceof QueryLayout queries && queries.isSoftmax(logits(), classes.size());
        boolean realTime = isRealTime(softmax);
        Optional<ImageSize> fixed = fixedSize();
        if (fixed.isEmpty() && realTime) {
            int height = preprocessor.at("/size/height").asInt(USUAL_SIDE);
            fixed = Optional.of(
                    new ImageSize(height, preprocessor.at("/size/width").asInt(USUAL_SIDE)));
        }
        ModelCard.Input input =
                TransformersConfig.input(preprocessor, yolo ? largest("stride", USUAL_STRIDE) : 1, fixed);
        JsonNode rfDetr = MetadataNames.rfDetr(graph);
        input = input.normalised(
                TransformersConfig.numbers(rfDetr.path("means"), input.mean()),
                TransformersConfig.numbers(rfDetr.path("stds"), input.std()));
        boolean normalised = !yolo && preprocessor.path("do_normalize").asBoolean(!realTime);
        String licence = graph.says("license").isEmpty() ? origin.licence() : graph.says("license");
        double minScore = softmax ? MIN_SOFTMAX : MIN_SIGMOID;
        int side = yolo ? largest("imgsz", USUAL_SIDE) : SHORT_SIDE;
        return new ModelCard(
                name,
                ModelCard.Kind.DETECTOR,
                origin.with(config.path("model_type").asText(layout.name()), licence, origin.unverified()),
                file,
                Optional.empty(),
                graph.halfPrecision() ? ModelCard.Precision.FP16 : ModelCard.Precision.FP32,
                normalised ? input : Normalisation.UNIT.of(input),
                0,
                0,
                0,
                false,
                List.of(),
                Optional.of(new DetectorCard(classes, layout.masks(), yolo ? MIN_YOLO : minScore, side)));
    }

    /** Whether it is RT-DETR or D-FINE, which most graphs with sigmoids are where no configuration says more. */
    private boolean isRealTime(boolean softmax) {
        if (layout instanceof QueryLayout queries && !queries.rfDetr()) {
            return config.has("model_type") ? REAL_TIME.contains(TransformersConfig.type(config)) : !softmax;
        }
        return layout instanceof DeployedLayout;
    }

    private Optional<ImageSize> fixedSize() {
        List<Port> images = graph.inputs().stream()
                .filter(port -> !port.name().equals(DeployedLayout.SIZES))
                .filter(port -> !port.name().equals(GraphDetector.PIXEL_MASK)
                        || port.shape().size() != 3)
                .toList();
        boolean one = images.size() == 1 && images.get(0).type().isFloating();
        List<Integer> shape = one ? images.get(0).shape() : List.of();
        if (shape.size() != 4 || shape.get(0) > 1 || (shape.get(1) != 3 && shape.get(1) != 0)) {
            throw new Layout.Mismatch("takes " + images
                    + ", where FlowCut gives it one RGB image as floats [1, 3, height, width]; export it so");
        }
        boolean fixed = shape.get(2) > 0 && shape.get(3) > 0;
        return fixed ? Optional.of(new ImageSize(shape.get(2), shape.get(3))) : Optional.empty();
    }

    /** The largest number of an entry of the metadata, such as "[480, 640]". */
    private int largest(String key, int otherwise) {
        Stream<MatchResult> numbers =
                Pattern.compile("\\d{1,9}").matcher(graph.says(key)).results();
        return numbers.mapToInt(one -> Integer.parseInt(one.group())).max().orElse(otherwise);
    }

    private int logits() {
        return layout instanceof QueryLayout queries ? queries.width(graph) : 0;
    }

    private List<String> classes() {
        // RF-DETR's names tell which of its logits are unused.
        boolean rfDetr = layout instanceof QueryLayout queries && queries.rfDetr();
        List<String> inMetadata = new MetadataNames(graph).byIndex(rfDetr ? logits() : 0);
        List<String> names = new ArrayList<>(given.isEmpty() ? inMetadata : given);
        if (names.isEmpty()) {
            JsonNode labels = config.path("id2label");
            for (int id = 0; id < labels.size(); id++) {
                names.add(labels.path(Integer.toString(id)).asText(DetectorCard.UNUSED));
            }
        }
        if (names.isEmpty()) {
            throw new Layout.Mismatch("has the layout of " + layout.name()
                    + ", but no class names; give them in the order of their indices by --classes FILE");
        }
        // DETR and RF-DETR number COCO's 80 classes by their ids.
        if (names.size() == COCO_IDS - COCO_GAPS.size() && (logits() == COCO_IDS || logits() == COCO_IDS + 1)) {
            COCO_GAPS.forEach(gap -> names.add(gap, DetectorCard.UNUSED));
        } else if (names.size() == COCO_IDS
                && names.get(1).equals("person")
                && names.get(COCO_IDS - 1).equals("toothbrush")) {
            COCO_GAPS.forEach(gap -> names.set(gap, DetectorCard.UNUSED));
        }
        return names;
    }
}
