package io.flowcut.activities.formats.labels;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * MOTChallenge and MOTS text: a file for each video, with a row for each object in each frame; see {@link MotColumns}. Pixels count from 1.
 *
 * @param info the text of a file's seqinfo.ini; empty where it has none
 */
public record MotLabels(
        List<LabelFile> files, Function<LabelFile, String> info, MotColumns layout, MotClasses numbering)
        implements LabelReader {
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

    /** The classes of MOTS, from 1. */
    public static final List<String> MOTS_CLASSES = List.of("car", "pedestrian");

    /** FlowCut's own key in seqinfo.ini, for a sequence of only some frames of its video. It lists their numbers in the video, from 1. */
    public static final String SOURCE_FRAMES = "sourceFrames";

    private static final int MOST_CLASSES = 2000;
    private static final String INFO = "../../seqinfo.ini";
    private static final Pattern BENCHMARK = Pattern.compile("\\bMOTS?\\d\\d-\\d\\d");

    static MotLabels of(List<LabelFile> files, LabelFolder folder, ReadOptions options, StepProgress progress) {
        Function<LabelFile, String> info = file -> folder.find(LabelImages.follow(file.location(), INFO))
                .map(LabelFile::text)
                .orElse("");
        Optional<LabelClasses> list = LabelClasses.find(folder);
        MotColumns layout = new MotColumns(files, progress);
        LabelFile file = files.get(0);
        String sequence = info.apply(file);
        // Datasets of animals and dancers have a seqinfo.ini too, and the class 1 throughout.
        boolean benchmark = BENCHMARK.matcher(file.name() + " " + sequence).find()
                || (!sequence.isEmpty() && layout.classNumbers().size() > 1);
        return new MotLabels(files, info, layout, MotClasses.decide(layout, file, list, benchmark, options));
    }

    /** Reads the files of a benchmark or a tracker together. Images are named by the keys of their paths, and classes by their numbers. */
    public static void read(Map<String, Path> paths, Consumer<Label> labels) {
        List<LabelFile> files = new ArrayList<>();
        paths.forEach((name, path) ->
                files.add(LabelFile.onDisk(path, name, path.toFile().length())));
        Function<LabelFile, String> info = file -> infoOnDisk(file.location());
        List<String> classes = new ComputedList<>(MOST_CLASSES, i -> Integer.toString(i + 1));
        new MotLabels(files, info, new MotColumns(files, any -> {}), new MotClasses(classes, 1, /* listed= */ true, ""))
                .read((file, label) -> labels.accept(label));
    }

    private static String infoOnDisk(Location file) {
        Path path = LabelImages.follow(file, INFO).path().orElseThrow();
        return Files.isRegularFile(path)
                ? LabelFile.onDisk(path, "", path.toFile().length()).text()
                : "";
    }

    /** The {@link #SOURCE_FRAMES} of a file's sequence; none where it has all frames of its video. */
    public static int[] sourceFrames(Path file) {
        return sourceFrames(infoOnDisk(Location.of(file)));
    }

    private static int[] sourceFrames(String info) {
        Matcher list = Pattern.compile(SOURCE_FRAMES + "\\h*=(.*)").matcher(info);
        return Pattern.compile("\\d{1,9}")
                .matcher(list.find() ? list.group(1) : "")
                .results()
                .mapToInt(number -> Integer.parseInt(number.group()))
                .toArray();
    }

    @Override
    public List<String> variant() {
        String columns = layout.hasMasks() ? "MOTS" : layout.columns() + " columns";
        return List.of(columns, layout.isNormalised() ? "normalised" : "", numbering.clause());
    }

    @Override
    public List<String> classes() {
        return numbering.listed() ? numbering.names() : List.of();
    }

    @Override
    public OptionalInt firstFrame() {
        return OptionalInt.of(layout.firstFrame());
    }

    @Override
    public void read(LabelSink sink) {
        for (LabelFile file : files) {
            String sequence = info.apply(file);
            Label.Image video = layout.isNormalised()
                    ? new Label.Image(file.name(), 0, 1, 1)
                    : new Label.Image(file.name(), 0, side(sequence, "imWidth"), side(sequence, "imHeight"));
            int[] sourceFrames = sourceFrames(sequence);
            NumberRow.forEach(file, row -> {
                if (layout.isIgnored(row)) {
                    sink.leaveOut(layout.hasMasks() ? "ignore regions" : "rows flagged as ignored");
                }
                sink.accept(
                        file,
                        MotColumns.hasMask(row)
                                ? mask(file.name(), row)
                                : box(video.at(frame(row, sourceFrames)), row));
            });
        }
    }

    private static int side(String info, String key) {
        Matcher value = Pattern.compile(key + "\\h*=\\h*(\\d{1,6})").matcher(info);
        return value.find() ? Integer.parseInt(value.group(1)) : 0;
    }

    /** The number of a row's frame in its video. */
    private static int frame(NumberRow row, int[] sourceFrames) {
        int frame = row.whole(0);
        if (sourceFrames.length == 0) {
            return frame;
        }
        if (frame < 1 || frame > sourceFrames.length) {
            throw row.broken(SOURCE_FRAMES + " in seqinfo.ini has no frame " + frame);
        }
        return sourceFrames[frame - 1];
    }

    private Label box(Label.Image image, NumberRow row) {
        int origin = image.normalised() ? 0 : 1;
        double left = row.number(2) - origin;
        double top = row.number(3) - origin;
        if (row.number(4) < 0 || row.number(5) < 0) {
            throw row.broken("the width or the height of the box is negative");
        }
        Shape.Kind kind = layout.isIgnored(row) ? Shape.Kind.IGNORED : Shape.Kind.BOX;
        Shape box = Shape.of(kind, left, top, left + row.number(4), top + row.number(5));
        Long identity = row.whole(1) < 0 ? null : Long.valueOf(row.whole(1));
        return new Label(image, identity, numbering.name(layout.classOf(row)), box);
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
        Label.Image image = new Label.Image(name, row.whole(0), width, height);
        Shape shape = layout.isIgnored(row) ? Shape.of(mask).ignored() : Shape.of(mask);
        return new Label(image, (long) row.whole(1), numbering.name(layout.classOf(row)), shape);
    }
}
