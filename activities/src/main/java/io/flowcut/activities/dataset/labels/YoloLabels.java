package io.flowcut.activities.dataset.labels;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * YOLO: a text file for each image, with a row for each object. It has the class, and a box (centre, width and height) or a polygon in
 * normalised coordinates. A confidence and an identity may follow, as Ultralytics' trackers and CVAT write them.
 *
 * @param files by their paths, which name their images
 * @param classes what the numbers from 0 stand for; empty where nothing says
 */
public record YoloLabels(Map<String, Path> files, List<String> classes) implements LabelReader {
    /** Normalised coordinates may reach a little beyond the edge. */
    private static final double LARGEST = 2;

    @Override
    public String format() {
        return "YOLO labels";
    }

    @Override
    public void read(Consumer<Label> sink) {
        files.forEach((name, file) -> {
            Label.Image image = Label.Image.named(name, 1, 1);
            sink.accept(Label.of(image));
            NumberRow.forEach(file, row -> sink.accept(label(image, row)));
        });
    }

    private Label label(Label.Image image, NumberRow row) {
        int category = row.whole(0);
        if (row.size() < 5 || category < 0) {
            throw row.broken("expected a class, and a box or a polygon");
        }
        if (category >= classes.size() && !classes.isEmpty()) {
            throw row.broken("class " + category + " is not among the " + classes.size()
                    + " classes of the list, which count from 0");
        }
        int last = row.size() - 1;
        // Seven numbers are a triangle, or a box with a confidence and an identity.
        boolean identified = row.size() > 5
                && row.cells().get(last).matches("\\d+")
                && (row.size() % 2 == 0 || row.number(last) > (row.size() == 7 ? 0 : 1));
        int coordinates = (row.size() - (identified ? 2 : 1)) / 2 * 2;
        double[] at =
                IntStream.rangeClosed(1, coordinates).mapToDouble(row::number).toArray();
        if (Arrays.stream(at).anyMatch(value -> Math.abs(value) >= LARGEST)) {
            throw row.broken("the coordinates are not normalised; YOLO's lie between 0 and 1");
        }
        return new Label(
                image,
                identified ? Long.valueOf(row.whole(last)) : null,
                classes.isEmpty() ? "class-" + category : classes.get(category),
                coordinates == 4
                        ? Shape.of(
                                Shape.Kind.BOX,
                                at[0] - at[2] / 2,
                                at[1] - at[3] / 2,
                                at[0] + at[2] / 2,
                                at[1] + at[3] / 2)
                        : Shape.ofPolygons(List.of(at)));
    }
}
