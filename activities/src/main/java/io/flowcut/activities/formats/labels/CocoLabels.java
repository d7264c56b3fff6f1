package io.flowcut.activities.formats.labels;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.formats.json.JsonFile;
import io.flowcut.activities.formats.json.JsonPlace;
import io.flowcut.activities.formats.labels.ReadOptions.Variant;
import io.flowcut.activities.objects.Scores;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** COCO JSON, with the identities that CocoVID, TAO, CVAT and FlowCut add to it. The lists of images are held in memory, and the annotations are not. */
final class CocoLabels implements LabelReader {
    private static final List<String> IDENTITIES = List.of("/attributes/track_id", "/track_id", "/instance_id");

    /** No object lies within the first pixel, so coordinates below this are normalised. */
    private static final double NORMALISED = 1.5;

    private final ReadOptions options;
    private final List<Part> parts = new ArrayList<>();

    /** What the annotations of all files show. */
    private long annotations;

    private long crowds;
    private boolean withKeypoints;
    private boolean boxesAroundKeypoints = true;
    private boolean flagsByShape = true;
    private boolean writtenByTool;
    private boolean fromLabelStudio;
    private boolean fromFlowCut;

    /** Some tools give a person's annotations the score 1, so only another score shows that a program made the file. */
    private boolean hasConfidences;

    /** Of all coordinates; negative while there are none. */
    private double largest = -1;

    /** One file. Its images and categories are by their ids, which some tools write as text. */
    private record Part(LabelFile file, Map<String, Label.Image> images, Map<String, String> categories) {}

    CocoLabels(List<LabelFile> files, ReadOptions options, StepProgress progress) {
        this.options = options;
        for (LabelFile file : files) {
            Part part = new Part(file, new LinkedHashMap<>(), new LinkedHashMap<>());
            parts.add(part);
            new JsonFile(file.path()).scan((element, section, index, offset) -> {
                note(part, section, element);
                progress.finished(0);
            });
        }
    }

    private void note(Part part, String section, JsonPlace element) {
        JsonNode value = element.value();
        switch (section) {
            case "images" -> {
                String name = element.get("file_name").text();
                int width = (int) element.get("width").whole(1, Label.Image.LARGEST);
                int height = (int) element.get("height").whole(1, Label.Image.LARGEST);
                if (part.images.put(id(element.get("id")), Label.Image.named(name, width, height)) != null) {
                    throw element.get("id").problem("another image has this id");
                }
            }
            case "categories" -> {
                String id = id(element.get("id"));
                part.categories.put(id, element.get("name").text().strip());
                // That is how supervision signs its files.
                writtenByTool |= value.path("supercategory").asText().equals("common-objects");
            }
            // That is how Datumaro, and so CVAT, sign theirs.
            case "licenses" ->
                writtenByTool |= value.path("id").asInt(-1) == 0
                        && value.path("name").asText("?").isEmpty();
            case JsonFile.INFO -> {
                fromLabelStudio |= value.path("contributor").asText().equals("Label Studio");
                fromFlowCut |= value.path("description").asText().contains("FlowCut");
            }
            case "annotations" -> noteAnnotation(element);
            default -> {}
        }
    }

    private void noteAnnotation(JsonPlace annotation) {
        if (!annotation.get("segments_info").isMissing()) {
            throw FlowCutException.badInput(annotation.source(), "is COCO's panoptic format; export the instances");
        }
        annotations++;
        hasConfidences |= annotation.value().path("score").asDouble(1) != 1;
        boolean crowd = isFlagged(annotation);
        crowds += crowd ? 1 : 0;
        flagsByShape &= crowd == annotation.value().path("segmentation").isObject();
        // CVAT and Datumaro give every annotation attributes, and a crowd is in no track.
        writtenByTool |= crowd && (annotation.value().has("attributes") || identity(annotation) != null);
        Optional<Shape> place = polygons(annotation).or(() -> box(annotation)).or(() -> keypoints(annotation, 1));
        double[] bounds = place.map(Shape::bounds).orElse(new double[0]);
        largest = Arrays.stream(bounds).map(Math::abs).reduce(largest, Math::max);
        keypoints(annotation, 1).map(Shape::bounds).ifPresent(tight -> {
            withKeypoints = true;
            boxesAroundKeypoints &= box(annotation)
                    .map(Shape::bounds)
                    .filter(box -> IntStream.range(0, 4).allMatch(i -> Math.abs(box[i] - tight[i]) < 0.01))
                    .isPresent();
        });
    }

    private static boolean isFlagged(JsonPlace annotation) {
        return annotation.value().path("iscrowd").asBoolean();
    }

    /** COCO has run lengths for crowds alone. So CVAT, Datumaro and supervision flag all masks that they write as run lengths. */
    private boolean hasCrowds() {
        return options.has(Variant.CROWDS)
                || !(options.has(Variant.NO_CROWDS) || (flagsByShape && (writtenByTool || crowds == annotations)));
    }

    private boolean isNormalised() {
        return largest >= 0 && largest < NORMALISED;
    }

    private static String id(JsonPlace id) {
        return id.value().isTextual() ? id.text() : String.valueOf(id.whole(Long.MIN_VALUE, Long.MAX_VALUE));
    }

    @Override
    public List<String> variant() {
        String flag = hasCrowds()
                ? "iscrowd marks crowds, unless you pass " + options.choosing(Variant.NO_CROWDS)
                : "iscrowd marks ordinary masks, unless you pass " + options.choosing(Variant.CROWDS);
        return List.of(crowds > 0 ? flag : "", isNormalised() ? "normalised" : "");
    }

    @Override
    public List<String> classes() {
        return parts.stream().flatMap(part -> part.categories.values().stream()).toList();
    }

    @Override
    public void read(LabelSink sink) {
        for (Part part : parts) {
            part.images.values().forEach(image -> sink.accept(part.file, Label.of(image)));
            new JsonFile(part.file.path()).scan((element, section, index, offset) -> {
                if (section.equals("annotations")) {
                    read(part, element, sink);
                }
            });
        }
    }

    private void read(Part part, JsonPlace annotation, LabelSink sink) {
        Label.Image image = part.images.get(id(annotation.get("image_id")));
        if (image == null) {
            throw annotation.get("image_id").problem("must be the id of an image");
        }
        JsonPlace category = annotation.get("category_id");
        String name = category.isMissing() ? null : part.categories.get(id(category));
        if (name == null && !category.isMissing() && !part.categories.isEmpty()) {
            throw category.problem("must be the id of a category");
        }
        if (fromLabelStudio && annotation.value().has("keypoints")) {
            sink.leaveOut("keypoints of Label Studio, which joins those of all objects of an image");
            return;
        }
        Shape shape = shape(annotation, image);
        boolean crowd = isFlagged(annotation) && hasCrowds();
        if (crowd || annotation.value().path("ignore").asBoolean()) {
            sink.leaveOut(crowd ? "crowds" : "annotations marked as ignore");
            shape = shape.ignored();
        }
        Label label = new Label(image, identity(annotation), name, shape);
        JsonNode score = annotation.value().path("score");
        // FlowCut keeps the score 1 for what a person has checked.
        boolean byPerson = !hasConfidences || !score.isNumber() || (fromFlowCut && Scores.isChecked(score.asDouble()));
        sink.accept(part.file, byPerson ? label : label.predicted(score.asDouble()));
    }

    private static @Nullable Long identity(JsonPlace annotation) {
        return IDENTITIES.stream()
                .map(place -> annotation.value().at(place).asLong(-1))
                .filter(number -> number >= 0)
                .findFirst()
                .orElse(null);
    }

    private Shape shape(JsonPlace annotation, Label.Image image) {
        JsonPlace mask = annotation.get("segmentation");
        if (mask.value().isObject()) {
            return mask.mask(image.width(), image.height()).map(Shape::of).orElseThrow();
        }
        // A box that a tool has drawn tightly around the keypoints is smaller than the object.
        Shape shape = polygons(annotation)
                .or(() -> keypoints(annotation, 2).filter(any -> withKeypoints && boxesAroundKeypoints))
                .or(() -> box(annotation))
                .or(() -> keypoints(annotation, 2))
                .orElseThrow(() -> annotation.problem("has no segmentation, bbox or visible keypoints"));
        return isNormalised() ? shape.scaled(image.width(), image.height()) : shape;
    }

    private static Optional<Shape> polygons(JsonPlace annotation) {
        JsonPlace mask = annotation.get("segmentation");
        if (mask.value().isEmpty() || mask.value().isObject()) {
            return Optional.empty();
        }
        return Shape.ofUsable(mask.elements().stream().map(JsonPlace::numbers));
    }

    private static Optional<Shape> box(JsonPlace annotation) {
        JsonPlace box = annotation.get("bbox");
        if (box.value().isEmpty() || annotation.value().path("segmentation").isObject()) {
            return Optional.empty();
        }
        double[] at = box.numbers();
        if (at.length != 4 || at[2] < 0 || at[3] < 0) {
            throw box.problem("expected left, top, width and height");
        }
        return Optional.of(Shape.of(Shape.Kind.BOX, at[0], at[1], at[0] + at[2], at[1] + at[3]));
    }

    /** @param visibility the least: 1 for all that are labelled, and 2 for those that are not occluded */
    private static Optional<Shape> keypoints(JsonPlace annotation, int visibility) {
        JsonPlace keypoints = annotation.get("keypoints");
        double[] all = keypoints.value().isEmpty() ? new double[0] : keypoints.numbers();
        double[] points = IntStream.range(0, all.length / 3)
                .filter(i -> all[3 * i + 2] >= visibility)
                .mapToObj(i -> Arrays.stream(all, 3 * i, 3 * i + 2))
                .flatMapToDouble(point -> point)
                .toArray();
        return points.length == 0 ? Optional.empty() : Optional.of(Shape.of(Shape.Kind.POINTS, points));
    }
}
