package io.flowcut.activities.dataset.labels;

import io.flowcut.activities.dataset.json.JsonFile;
import io.flowcut.activities.dataset.json.JsonPlace;
import io.flowcut.activities.dataset.json.Segmentations;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** COCO JSON, with the identities that CocoVID, TAO, CVAT and FlowCut add to it. The list of images is held in memory, and the annotations are not. */
public final class CocoLabels implements LabelReader {
    private static final int MAX_SIDE = 1 << 15;
    private static final List<String> IDENTITIES = List.of("/attributes/track_id", "/track_id", "/instance_id");

    private final Path path;
    private final JsonFile file;

    /** By their ids, which some tools write as text. */
    private final Map<String, Label.Image> images = new LinkedHashMap<>();

    private final Map<String, String> categories = new LinkedHashMap<>();

    public CocoLabels(Path path) {
        this.path = path;
        file = new JsonFile(path);
        file.scan((element, section, index, offset) -> {
            if (section.equals("images")) {
                Label.Image image = Label.Image.named(
                        element.get("file_name").text(),
                        (int) element.get("width").whole(1, MAX_SIDE),
                        (int) element.get("height").whole(1, MAX_SIDE));
                if (images.put(id(element.get("id")), image) != null) {
                    throw element.get("id").problem("another image has this id");
                }
            } else if (section.equals("categories")) {
                categories.put(id(element.get("id")), element.get("name").text().strip());
            }
        });
    }

    private static String id(JsonPlace id) {
        return id.value().isTextual() ? id.text() : String.valueOf(id.whole(Long.MIN_VALUE, Long.MAX_VALUE));
    }

    @Override
    public String format() {
        return "COCO JSON";
    }

    @Override
    public Optional<Path> json() {
        return Optional.of(path);
    }

    @Override
    public List<String> classes() {
        return List.copyOf(categories.values());
    }

    @Override
    public void read(Consumer<Label> sink) {
        images.values().forEach(image -> sink.accept(Label.of(image)));
        file.scan((element, section, index, offset) -> {
            if (section.equals("annotations")) {
                sink.accept(label(element));
            }
        });
    }

    private Label label(JsonPlace annotation) {
        Label.Image image = images.get(id(annotation.get("image_id")));
        if (image == null) {
            throw annotation.get("image_id").problem("must be the id of an image");
        }
        JsonPlace category = annotation.get("category_id");
        String name = category.isMissing() ? null : categories.get(id(category));
        if (name == null && !category.isMissing() && !categories.isEmpty()) {
            throw category.problem("must be the id of a category");
        }
        Long identity = IDENTITIES.stream()
                .map(place -> annotation.value().at(place).asLong(-1))
                .filter(number -> number >= 0)
                .findFirst()
                .orElse(null);
        boolean ignored = annotation.value().path("iscrowd").asBoolean()
                || annotation.value().path("ignore").asBoolean();
        Shape shape = shape(annotation, image);
        return new Label(
                image, identity, name, ignored ? new Shape(Shape.Kind.IGNORED, shape.points(), shape.mask()) : shape);
    }

    private static Shape shape(JsonPlace annotation, Label.Image image) {
        JsonPlace mask = annotation.get("segmentation");
        if (mask.value().isObject()) {
            return Shape.of(
                    Segmentations.read(mask, image.width(), image.height()).orElseThrow());
        }
        List<double[]> polygons = mask.value().isEmpty()
                ? List.of()
                : mask.elements().stream()
                        .map(CocoLabels::numbers)
                        .filter(corners -> corners.length >= 6 && corners.length % 2 == 0)
                        .toList();
        if (!polygons.isEmpty()) {
            return inPixels(Shape.ofPolygons(polygons), image);
        }
        JsonPlace box = annotation.get("bbox");
        if (!box.value().isEmpty()) {
            double[] at = numbers(box);
            if (at.length != 4 || at[2] < 0 || at[3] < 0) {
                throw box.problem("expected left, top, width and height");
            }
            return inPixels(Shape.of(Shape.Kind.BOX, at[0], at[1], at[0] + at[2], at[1] + at[3]), image);
        }
        JsonPlace keypoints = annotation.get("keypoints");
        double[] all = keypoints.value().isEmpty() ? new double[0] : numbers(keypoints);
        // Each has x, y and a visibility, which is 2 where it is not occluded.
        double[] visible = IntStream.range(0, all.length / 3)
                .filter(i -> all[3 * i + 2] == 2)
                .mapToObj(i -> Arrays.stream(all, 3 * i, 3 * i + 2))
                .flatMapToDouble(point -> point)
                .toArray();
        if (visible.length == 0) {
            throw annotation.problem("has no segmentation, bbox or visible keypoints");
        }
        return inPixels(Shape.of(Shape.Kind.POINTS, visible), image);
    }

    /** No object lies within the first pixel, so such coordinates are normalised. */
    private static Shape inPixels(Shape shape, Label.Image image) {
        return Arrays.stream(shape.bounds()).allMatch(value -> Math.abs(value) < 1.5)
                ? shape.scaled(image.width(), image.height())
                : shape;
    }

    private static double[] numbers(JsonPlace list) {
        return list.elements().stream().mapToDouble(JsonPlace::finite).toArray();
    }
}
