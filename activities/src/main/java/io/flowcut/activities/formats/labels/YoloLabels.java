package io.flowcut.activities.formats.labels;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.formats.labels.ReadOptions.Variant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** YOLO: a text file for each image, with a row for each object. It has the class, and a shape in normalised coordinates; see {@link YoloColumns}. */
final class YoloLabels implements LabelReader {
    /** Normalised coordinates may reach a little beyond the edge. */
    private static final double LARGEST = 2;

    private final List<LabelFile> files;
    private final ReadOptions options;
    private final YoloColumns layout;
    private final List<String> classes;

    /** By their numbers; empty where nothing names them. */
    private final Map<Integer, String> names;

    private final String source;

    YoloLabels(List<LabelFile> files, Optional<LabelClasses> list, ReadOptions options, StepProgress progress) {
        this.files = files;
        this.options = options;
        layout = new YoloColumns(files, list.map(one -> one.file().text()).orElse(""), options, progress);
        classes = list.map(LabelClasses::names).orElse(options.classes());
        source = list.map(LabelClasses::fileName).orElse("the list");
        // A list may skip numbers. One that counts from 1 while the labels do not is taken in its order.
        names = list.map(LabelClasses::numbered)
                .filter(numbered -> numbered.keySet().containsAll(layout.classNumbers()))
                .orElse(IntStream.range(0, classes.size()).boxed().collect(Collectors.toMap(i -> i, classes::get)));
    }

    @Override
    public List<String> variant() {
        List<String> clauses = new ArrayList<>();
        if (layout.hasKeypoints()) {
            clauses.add("pose, of which the boxes are used");
        } else if (layout.hasOrientedBoxes() && !options.has(Variant.BOXES)) {
            clauses.add("oriented boxes, taken as masks; with " + options.choosing(Variant.BOXES)
                    + ", SAM finds the objects in them");
        }
        clauses.add(layout.hasConfidences() ? "with confidences" : "");
        clauses.add(classes.isEmpty() ? "no class list, which --classes gives" : "classes of " + source);
        return clauses;
    }

    @Override
    public List<String> classes() {
        return classes;
    }

    @Override
    public void read(LabelSink sink) {
        for (LabelFile file : files) {
            Label.Image image = Label.Image.named(file.name(), 1, 1);
            sink.accept(file, Label.of(image));
            NumberRow.forEach(file, row -> sink.accept(file, label(image, row)));
        }
    }

    private Label label(Label.Image image, NumberRow row) {
        int category = row.whole(0);
        if (!classes.isEmpty() && !names.containsKey(category)) {
            throw row.broken("class " + category + " is not among the " + classes.size() + " classes of " + source
                    + ", which count from 0");
        }
        double[] at = layout.coordinates(row);
        if (Arrays.stream(at).anyMatch(value -> Math.abs(value) >= LARGEST)) {
            throw row.broken("the coordinates are not normalised; YOLO coordinates are between 0 and 1");
        }
        Long identity = layout.hasIdentity(row) ? Long.valueOf(row.whole(row.size() - 1)) : null;
        Shape shape = at.length == 4 ? box(at[0], at[1], at[2], at[3]) : Shape.ofPolygons(List.of(at));
        Label label = new Label(image, identity, names.getOrDefault(category, "class-" + category), shape);
        OptionalDouble confidence = layout.confidence(row);
        return confidence.isPresent() ? label.predicted(confidence.getAsDouble()) : label;
    }

    private static Shape box(double x, double y, double width, double height) {
        return Shape.of(Shape.Kind.BOX, x - width / 2, y - height / 2, x + width / 2, y + height / 2);
    }
}
