package io.flowcut.activities.dataset.labels;

import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.storage.DiskFiles;
import io.flowcut.activities.storage.Location;
import io.flowcut.activities.storage.TextFile;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * MOTChallenge text: a file for each video, with rows of frame, identity, left, top, width, height, confidence and class. Frames and pixels count
 * from 1. Rows of MOTS have frame, identity, class, height, width and run lengths.
 */
public final class MotLabels implements LabelReader {
    /** The classes of MOT16 and later, from 1. */
    public static final List<String> CLASSES = List.of(
            "pedestrian",
            "person on vehicle",
            "car",
            "bicycle",
            "motorbike",
            "non motorized vehicle",
            "static person",
            "distractor",
            "occluder",
            "occluder on the ground",
            "occluder full",
            "reflection",
            "crowd");

    private static final List<String> MOTS_CLASSES = List.of("car", "pedestrian");
    private static final int MOTS_IGNORED = 10;

    /** Normalised boxes may reach a little beyond the edge. */
    private static final double NORMALISED = 2;

    private final Map<String, Path> files;
    private final List<String> classes;

    /**
     * @param files by their paths, which name their videos
     * @param classes what the numbers from 1 stand for; empty for those of MOTChallenge
     */
    public MotLabels(Map<String, Path> files, List<String> classes) {
        this.files = files;
        this.classes = classes;
    }

    /** Whether a row may be one of this format. In YOLO's, the second number is a coordinate. */
    static boolean fits(NumberRow row) {
        return row.size() >= 6 && NumberRow.isNumber(row.cells().get(1)) && row.number(1) % 1 == 0;
    }

    @Override
    public String format() {
        return "MOTChallenge text";
    }

    @Override
    public List<String> classes() {
        return classes;
    }

    @Override
    public OptionalInt firstFrame() {
        return OptionalInt.of(1);
    }

    @Override
    public void read(Consumer<Label> sink) {
        files.forEach((name, file) -> {
            Label.Image video = video(name, file);
            NumberRow.forEach(file, row -> {
                if (row.size() < 6 || row.whole(0) < 0) {
                    throw row.broken("expected frame, identity, left, top, width and height");
                }
                sink.accept(hasMask(row) ? mask(name, row) : box(video, row));
            });
        });
    }

    private static boolean hasMask(NumberRow row) {
        // Run lengths may consist of digits alone, but they are far more of them than in a height.
        return row.size() == 6
                && (!NumberRow.isNumber(row.cells().get(5))
                        || row.cells().get(5).matches("\\d{7,}"));
    }

    /** The size of its frames: 1 where coordinates are normalised, or what seqinfo.ini says. */
    private static Label.Image video(String name, Path file) {
        boolean[] normalised = {true};
        NumberRow.read(file, row -> {
            normalised[0] = row.size() >= 6
                    && !hasMask(row)
                    && IntStream.range(2, 6).allMatch(i -> Math.abs(row.number(i)) < NORMALISED);
            return normalised[0];
        });
        if (normalised[0]) {
            return new Label.Image(name, 0, 1, 1);
        }
        Path info = file.toAbsolutePath().resolveSibling("../seqinfo.ini").normalize();
        String text = new DiskFiles(false)
                .read(Location.of(info))
                .map(bytes -> TextFile.text(info.toString(), bytes))
                .orElse("");
        return new Label.Image(name, 0, side(text, "imWidth"), side(text, "imHeight"));
    }

    private static int side(String info, String key) {
        Matcher value = Pattern.compile(key + "\\h*=\\h*(\\d{1,6})").matcher(info);
        return value.find() ? Integer.parseInt(value.group(1)) : 0;
    }

    private Label box(Label.Image video, NumberRow row) {
        int origin = video.normalised() ? 0 : 1;
        double left = row.number(2) - origin;
        double top = row.number(3) - origin;
        if (row.number(4) < 0 || row.number(5) < 0) {
            throw row.broken("the width or the height of the box is negative");
        }
        boolean ignored = row.size() > 6 && row.number(6) == 0;
        // With ten columns, the last three are a position in the world.
        int category = row.size() == 8 || row.size() == 9 ? row.whole(7) : 0;
        return new Label(
                new Label.Image(video.name(), row.whole(0), video.width(), video.height()),
                row.whole(1) < 0 ? null : Long.valueOf(row.whole(1)),
                name(category, CLASSES),
                Shape.of(
                        ignored ? Shape.Kind.IGNORED : Shape.Kind.BOX,
                        left,
                        top,
                        left + row.number(4),
                        top + row.number(5)));
    }

    private Label mask(String name, NumberRow row) {
        int height = row.whole(3);
        int width = row.whole(4);
        if (width < 1 || height < 1 || (long) width * height > Integer.MAX_VALUE) {
            throw row.broken("the mask has " + width + "x" + height + " pixels");
        }
        Rle mask;
        try {
            mask = Rle.parse(width, height, row.cells().get(5));
        } catch (FlowCutException e) {
            throw row.broken(String.valueOf(e.getMessage()));
        }
        return new Label(
                new Label.Image(name, row.whole(0), width, height),
                (long) row.whole(1),
                name(row.whole(2), MOTS_CLASSES),
                new Shape(row.whole(2) == MOTS_IGNORED ? Shape.Kind.IGNORED : Shape.Kind.MASK, List.of(), mask));
    }

    private @Nullable String name(int category, List<String> usual) {
        List<String> names = classes.isEmpty() ? usual : classes;
        return category < 1 ? null : category <= names.size() ? names.get(category - 1) : "class-" + category;
    }
}
