package io.flowcut.activities.formats.labels;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Location;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Pascal VOC: an XML file for each image, with a box for each object. Roboflow and supervision add polygons, and CVAT identities. Masks in
 * SegmentationObject take the place of the boxes that they fit; without an XML file, SegmentationClass gives their classes.
 */
final class VocLabels implements LabelReader {
    static final String INSTANCES = "SegmentationObject";

    private static final List<String> CORNERS = List.of("xmin", "ymin", "xmax", "ymax");

    /** The IoU of boxes at which a mask is that of an object. */
    private static final double SAME_OBJECT = 0.5;

    /** Both by the place of their image, without its ending. */
    private final Map<String, LabelFile> annotations = new LinkedHashMap<>();

    private final Map<String, LabelFile> masks = new LinkedHashMap<>();
    private final VocMasks colours;

    /** The number of the first pixel. VOC has 1, but CVAT, Datumaro and Label Studio write 0. */
    private int origin = 1;

    VocLabels(List<LabelFile> files, LabelFolder folder, StepProgress progress) {
        colours = new VocMasks(folder);
        for (LabelFile file : folder.fetch(files)) {
            boolean mask = file.name().contains("/" + INSTANCES + "/");
            String image = file.name().replaceFirst("(?i)/(Annotations|" + INSTANCES + ")/", "/");
            (mask ? masks : annotations).put(Location.stem(image), file);
            if (!mask && origin == 1 && countsFromZero(XmlNode.read(file))) {
                origin = 0;
            }
            progress.finished(0);
        }
        if (!masks.isEmpty()) {
            folder.fetch(folder.matching(".*/SegmentationClass/.*\\.png"));
        }
    }

    private static boolean countsFromZero(XmlNode root) {
        return root.find("owner")
                        .filter(owner -> owner.text("name").equals("Label Studio"))
                        .isPresent()
                || root.all("object").stream()
                        .flatMap(object -> object.all("bndbox").stream())
                        .flatMap(box -> Stream.of(box.text("xmin"), box.text("ymin")))
                        .anyMatch(number -> number.equals("0") || number.contains("."));
    }

    @Override
    public List<String> variant() {
        return Stream.of(
                        annotations.isEmpty() ? "" : "pixels from " + origin,
                        masks.isEmpty() ? "" : "masks of " + INSTANCES)
                .filter(clause -> !clause.isEmpty())
                .toList();
    }

    @Override
    public List<String> classes() {
        return colours.classes();
    }

    @Override
    public void read(LabelSink sink) {
        Stream.concat(annotations.keySet().stream(), masks.keySet().stream())
                .distinct()
                .forEach(image -> read(annotations.get(image), masks.get(image), sink));
    }

    private void read(@Nullable LabelFile annotation, @Nullable LabelFile instances, LabelSink sink) {
        LabelFile file = Objects.requireNonNull(annotation == null ? instances : annotation);
        Optional<XmlNode> root = Optional.ofNullable(annotation).map(XmlNode::read);
        List<VocMasks.Instance> found = instances == null ? List.of() : colours.read(instances);
        Optional<XmlNode> size = root.flatMap(node -> node.find("size"));
        // Files are renamed together, and the name inside is often an earlier one.
        Label.Image image = found.isEmpty()
                ? Label.Image.named(
                        file.name(),
                        size.map(one -> one.side("width")).orElse(0),
                        size.map(one -> one.side("height")).orElse(0))
                : Label.Image.named(
                        file.name(),
                        found.get(0).mask().width(),
                        found.get(0).mask().height());
        sink.accept(file, Label.of(image));
        List<Label> objects = root.stream()
                .flatMap(node -> node.all("object").stream())
                .map(object -> new Label(image, identity(object), object.text("name"), shape(object)))
                .collect(Collectors.toCollection(ArrayList::new));
        for (VocMasks.Instance instance : found) {
            ToDoubleFunction<Label> fit = object -> object.shape()
                    .pixels(image.width(), image.height())
                    .box()
                    .iou(instance.mask().box());
            Optional<Label> same = objects.stream()
                    .max(Comparator.comparingDouble(fit))
                    .filter(object -> fit.applyAsDouble(object) >= SAME_OBJECT);
            same.ifPresent(objects::remove);
            Long identity = same.map(Label::identity).orElse(null);
            String category = same.map(Label::category).orElse(instance.category());
            sink.accept(file, new Label(image, identity, category, Shape.of(instance.mask())));
        }
        objects.forEach(object -> sink.accept(file, object));
    }

    private static @Nullable Long identity(XmlNode object) {
        return object.find("attributes").stream()
                .flatMap(attributes -> attributes.all("attribute").stream())
                .filter(attribute -> attribute.text("name").equals("track_id")
                        && attribute.text("value").matches("\\d{1,18}"))
                .map(attribute -> Long.valueOf(attribute.text("value")))
                .findFirst()
                .orElse(null);
    }

    private Shape shape(XmlNode object) {
        List<double[]> polygons = object.all("polygon").stream()
                .map(polygon -> polygon.children().stream()
                        .filter(child -> child.name().matches("[xy]\\d+"))
                        .mapToDouble(child -> child.number() - origin)
                        .toArray())
                .filter(Shape::isPolygon)
                .toList();
        if (!polygons.isEmpty()) {
            return Shape.ofPolygons(polygons);
        }
        XmlNode box = object.get("bndbox");
        double[] at =
                CORNERS.stream().mapToDouble(corner -> box.get(corner).number()).toArray();
        // The last pixel belongs to the box, so only its first corner moves.
        return Shape.of(
                Shape.Kind.BOX,
                Math.min(at[0], at[2]) - origin,
                Math.min(at[1], at[3]) - origin,
                Math.max(at[0], at[2]),
                Math.max(at[1], at[3]));
    }
}
