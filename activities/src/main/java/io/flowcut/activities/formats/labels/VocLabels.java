package io.flowcut.activities.formats.labels;

import com.google.common.collect.Sets;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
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
        String owner = root.find("owner").map(node -> node.text("name")).orElse("");
        return owner.equals("Label Studio")
                || root.all("object", "bndbox").stream()
                        .flatMap(box -> Stream.of(box.text("xmin"), box.text("ymin")))
                        .anyMatch(number -> number.equals("0") || number.contains("."));
    }

    @Override
    public List<String> variant() {
        return List.of(
                annotations.isEmpty() ? "" : "pixels from " + origin, masks.isEmpty() ? "" : "masks of " + INSTANCES);
    }

    @Override
    public List<String> classes() {
        return colours.classes();
    }

    @Override
    public void read(LabelSink sink) {
        for (String image : Sets.union(annotations.keySet(), masks.keySet())) {
            read(annotations.get(image), masks.get(image), sink);
        }
    }

    private void read(@Nullable LabelFile annotation, @Nullable LabelFile instances, LabelSink sink) {
        LabelFile file = Objects.requireNonNull(annotation == null ? instances : annotation);
        Optional<XmlNode> root = Optional.ofNullable(annotation).map(XmlNode::read);
        List<VocMasks.Instance> found = instances == null ? List.of() : colours.read(instances);
        Optional<Rle> first = found.stream().findFirst().map(VocMasks.Instance::mask);
        int width = first.map(Rle::width)
                .or(() -> root.map(node -> node.side("size", "width")))
                .orElse(0);
        int height = first.map(Rle::height)
                .or(() -> root.map(node -> node.side("size", "height")))
                .orElse(0);
        // Files are renamed together, and the name inside is often an earlier one.
        Label.Image image = Label.Image.named(file.name(), width, height);
        sink.accept(file, Label.of(image));
        List<Label> objects = new ArrayList<>();
        for (XmlNode object : root.map(node -> node.all("object")).orElse(List.of())) {
            objects.add(new Label(image, identity(object), object.text("name"), shape(object)));
        }
        for (VocMasks.Instance instance : found) {
            Box box = instance.mask().box();
            ToDoubleFunction<Label> fit =
                    object -> object.shape().pixels(width, height).box().iou(box);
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
        for (XmlNode one :
                object.find("attributes").map(all -> all.all("attribute")).orElse(List.of())) {
            if (one.text("name").equals("track_id") && one.text("value").matches("\\d{1,18}")) {
                return Long.valueOf(one.text("value"));
            }
        }
        return null;
    }

    private Shape shape(XmlNode object) {
        return Shape.ofUsable(object.all("polygon").stream().map(this::corners))
                .orElseGet(() -> box(object.get("bndbox")));
    }

    private double[] corners(XmlNode polygon) {
        return polygon.children().stream()
                .filter(child -> child.name().matches("[xy]\\d+"))
                .mapToDouble(child -> child.number() - origin)
                .toArray();
    }

    private Shape box(XmlNode box) {
        double[] corners =
                CORNERS.stream().map(box::get).mapToDouble(XmlNode::number).toArray();
        double[] at = Shape.of(Shape.Kind.POINTS, corners).bounds();
        // The last pixel belongs to the box, so only its first corner moves.
        return Shape.of(Shape.Kind.BOX, at[0] - origin, at[1] - origin, at[2], at[3]);
    }
}
