package io.flowcut.activities.dataset.labels;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.classes.ClassFile;
import io.flowcut.activities.dataset.json.JsonFile;
import io.flowcut.activities.dataset.vis.VisFile;
import io.flowcut.activities.storage.DiskFiles;
import io.flowcut.activities.storage.Json;
import io.flowcut.activities.storage.Location;
import io.flowcut.activities.storage.OutputNames;
import io.flowcut.activities.video.input.NaturalOrder;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Recognises the format of a file or a folder of labels. */
public final class LabelFormats {
    /** Completes "expected ...". */
    private static final String KNOWN =
            "MOTChallenge text, a YOLO folder, COCO or YouTube-VIS JSON, CVAT XML, or PNG masks";

    private static final Pattern CLASS_FILES =
            Pattern.compile("(?i)(data|dataset)\\.ya?ml|(classes|labels)\\.(txt|names)|obj\\.names");
    private static final Pattern TEXT = Pattern.compile("(?i).*\\.(txt|csv|tsv)");

    /** Rows that tell MOTChallenge's text from YOLO's. */
    private static final int SAMPLED = 50;

    private final Path root;
    private final List<String> given;

    /** All files, by their paths from the folder above the root; MOTChallenge names a video two folders above its file. */
    private final Map<String, Path> files = new TreeMap<>(new NaturalOrder());

    private LabelFormats(Path path, List<String> given) {
        this.given = given;
        root = path;
        Consumer<Location> found = file -> {
            List<String> names = Location.of(
                            file.path().orElseThrow().toAbsolutePath().normalize())
                    .names();
            int depth = Files.isDirectory(root) ? file.in(Location.of(root)).split("/").length : 1;
            List<String> below = names.subList(names.size() - depth, names.size());
            if (below.stream().noneMatch(name -> name.startsWith(".") || name.equals("__MACOSX"))) {
                files.put(
                        String.join(
                                "/", names.subList(Math.max(0, names.size() - Math.max(3, depth + 1)), names.size())),
                        file.path().orElseThrow());
            }
        };
        if (Files.isDirectory(root)) {
            new DiskFiles(false).walk(Location.of(root), entry -> found.accept(entry.location()));
        } else {
            found.accept(Location.of(root));
        }
    }

    /**
     * Opens labels. A folder of JSON or XML files gives a reader for each, and anything else gives one.
     *
     * @param classes the names of class numbers, for labels that come without; may be empty
     * @throws FlowCutException of type BadInput when there are no labels, or labels of several formats
     */
    public static List<LabelReader> open(Path path, List<String> classes) {
        if (!Files.exists(path)) {
            throw FlowCutException.badInput(path.toString(), "no such file or folder");
        }
        Path own = path.resolve(OutputNames.ANNOTATIONS);
        return new LabelFormats(Files.isRegularFile(own) ? own : path, classes).readers();
    }

    private List<LabelReader> readers() {
        List<LabelReader> readers = new ArrayList<>();
        ending(".*\\.json").values().forEach(file -> json(file).ifPresent(readers::add));
        ending(".*\\.(xml|zip)").values().forEach(file -> readers.add(new CvatLabels(file)));
        text().ifPresent(readers::add);
        Map<String, Path> masks = ending(".*\\.png");
        // Frames may be PNG files as well, and lie beside labels of any format.
        masks.values()
                .removeIf(file -> Files.isDirectory(root)
                        && colourType(file) != 3
                        && (!readers.isEmpty() || colourType(file) != 0));
        masks = preferring(preferring(masks, "/Annotations/"), "/480p/");
        if (!masks.isEmpty()) {
            readers.add(new PngLabels(masks, meta()));
        }
        List<String> formats =
                readers.stream().map(LabelReader::format).distinct().toList();
        if (formats.size() != 1) {
            throw FlowCutException.badInput(
                    root.toString(),
                    formats.isEmpty()
                            ? "no labels; expected " + KNOWN
                            : "holds " + String.join(" and ", formats)
                                    + "; name the folder or the file of one of them");
        }
        return readers;
    }

    private Map<String, Path> ending(String pattern) {
        Predicate<String> fits = Pattern.compile(pattern, Pattern.CASE_INSENSITIVE | Pattern.DOTALL)
                .asMatchPredicate();
        Map<String, Path> some = new LinkedHashMap<>(files);
        some.keySet().removeIf(fits.negate());
        return some;
    }

    /** Those in a folder of this name, if there are any. */
    private static Map<String, Path> preferring(Map<String, Path> all, String folder) {
        Map<String, Path> some = new LinkedHashMap<>(all);
        some.keySet().removeIf(name -> !name.contains(folder));
        return some.isEmpty() ? all : some;
    }

    /** That of PNG's header: 0 is grey, and 3 has a palette. */
    private static int colourType(Path png) {
        try (InputStream in = Files.newInputStream(png)) {
            byte[] header = in.readNBytes(26);
            return header.length < 26 ? 3 : header[25];
        } catch (IOException e) {
            throw FlowCutException.badInput(png.toString(), "cannot be read: " + e.getMessage());
        }
    }

    private static Optional<LabelReader> json(Path file) {
        Set<String> lists = new HashSet<>();
        new JsonFile(file).scan((element, section, index, offset) -> lists.add(section));
        return lists.contains("images")
                ? Optional.of(new CocoLabels(file))
                : lists.containsAll(Set.of("videos", "annotations"))
                        ? Optional.of(new VisLabels(VisFile.open(file)))
                        : Optional.empty();
    }

    private JsonNode meta() {
        Path file = root.resolve("meta.json");
        try {
            return Files.isRegularFile(file) ? Json.COMPACT.readTree(file.toFile()) : Json.COMPACT.missingNode();
        } catch (IOException e) {
            throw FlowCutException.badInput(
                    file.toString(), "cannot be read: " + FlowCutException.oneLine(e.getMessage()));
        }
    }

    private Optional<LabelReader> text() {
        Map<String, Path> labels = new LinkedHashMap<>();
        List<NumberRow> sample = new ArrayList<>();
        ending(TEXT.pattern()).forEach((name, file) -> {
            List<NumberRow> rows = new ArrayList<>();
            if (!isClassFile(file)) {
                NumberRow.read(file, row -> rows.add(row) && sample.size() + rows.size() < SAMPLED);
            }
            sample.addAll(sample.size() < SAMPLED ? rows : List.of());
            // YOLO's file of an image without objects is empty, or nearly so.
            if (!rows.isEmpty() || (file.toFile().length() < 5 && !isClassFile(file))) {
                labels.put(name, file);
            }
        });

        if (sample.isEmpty()) {
            return Optional.empty();
        }
        // A sequence of MOTChallenge has detections beside its ground truth.
        return Optional.of(
                2 * sample.stream().filter(MotLabels::fits).count() > sample.size()
                        ? new MotLabels(preferring(labels, "/gt/"), classes())
                        : new YoloLabels(labels, classes()));
    }

    private static boolean isClassFile(Path file) {
        return CLASS_FILES.matcher(Location.of(file).name()).matches();
    }

    /** From a file among the labels or above them, as data.yaml is above labels/train. */
    private List<String> classes() {
        Path folder = Files.isDirectory(root)
                ? root.toAbsolutePath()
                : root.toAbsolutePath().resolveSibling("");
        Stream<Path> above = Stream.of("", "../", "../../")
                .flatMap(up -> Stream.of("data.yaml", "classes.txt", "labels.txt", "obj.names")
                        .map(name -> folder.resolve(up + name).normalize()))
                .filter(Files::isRegularFile);
        return Stream.of(
                        files.values().stream().filter(LabelFormats::isClassFile),
                        ending(".*\\.ya?ml").values().stream(),
                        above)
                .flatMap(some -> some)
                .findFirst()
                .map(file -> ClassFile.names(new DiskFiles(false), file.toString()))
                .orElse(given);
    }
}
