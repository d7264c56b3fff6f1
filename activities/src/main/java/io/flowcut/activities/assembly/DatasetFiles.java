package io.flowcut.activities.assembly;

import io.flowcut.activities.dataset.benchmark.FrameFiles;
import io.flowcut.activities.dataset.labels.Label;
import io.flowcut.activities.dataset.labels.LabelFormats;
import io.flowcut.activities.dataset.labels.LabelReader;
import io.flowcut.activities.dataset.labels.LocalLabels;
import io.flowcut.activities.dataset.labels.YoloLabels;
import io.flowcut.activities.storage.FileSystem;
import io.flowcut.activities.storage.Location;
import io.flowcut.activities.storage.OutputNames;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The label files of an annotated dataset on a disk or in S3, and the images that they name. */
final class DatasetFiles {
    private static final Pattern LABELS = Pattern.compile("(?is).*\\.(json|txt|csv|ya?ml|names|xml)");
    private static final Pattern SPLIT = Pattern.compile("(?i)(?:(train|training)|val|valid|validation|test)\\d*");

    /** Where images lie, from the folder of their JSON file. A star is a split that the file's name ends with. */
    private static final List<String> IMAGE_FOLDERS = List.of(
            "",
            "JPEGImages",
            "*/JPEGImages",
            "images/*",
            "*",
            "images",
            "data",
            "../images/*",
            "../*",
            "../images",
            "..");

    private final FileSystem files;
    private final Location root;
    private final LocalLabels local;
    private final Map<Location, Map<String, Location>> folders = new HashMap<>();

    /** @param copies takes the label files that lie in S3 */
    DatasetFiles(FileSystem files, Location labels, Path copies) {
        this.files = files;
        local = new LocalLabels(files, labels, copies, LABELS);
        root = local.root();
    }

    /** Whether a place may hold such a dataset, and is no output of FlowCut's. */
    static boolean isDataset(FileSystem files, Location place) {
        if (files.stat(place).filter(entry -> !entry.folder()).isEmpty()) {
            return !isOutput(files, place) && !labelFiles(files, place).isEmpty();
        }
        if (Set.of(OutputNames.ANNOTATIONS, OutputNames.SEGMENTS).contains(place.name())
                && isOutput(files, place.parent())) {
            // Its pseudo-labels would pass for ground truth.
            throw FlowCutException.badInput(
                    place.toString(), "is a part of an output of flowcut label; name its folder");
        }
        return true;
    }

    private static boolean isOutput(FileSystem files, Location folder) {
        return Stream.of(OutputNames.SUMMARY, OutputNames.SEGMENTS)
                .anyMatch(name -> files.stat(folder.resolve(name)).isPresent());
    }

    private static List<Location> labelFiles(FileSystem files, Location place) {
        if (files.stat(place).filter(entry -> !entry.folder()).isPresent()) {
            return List.of(place);
        }
        List<Location> found = new ArrayList<>();
        files.walk(place, entry -> {
            if (LABELS.matcher(entry.location().name()).matches()
                    && !("/" + entry.location().in(place)).contains("/.")) {
                found.add(entry.location());
            }
        });
        return found;
    }

    /** COCO keeps captions and keypoints beside its instances. */
    List<LabelReader> readers() {
        List<LabelReader> all = LabelFormats.open(local.path(), List.of());
        List<LabelReader> instances = all.stream()
                .filter(reader -> reader.json()
                        .filter(file -> Location.of(file).name().contains("instances"))
                        .isPresent())
                .toList();
        return instances.isEmpty() ? all : instances;
    }

    /** A failure that names the user's files in place of their copies. */
    FlowCutException ofOriginals(FlowCutException failure) {
        return local.ofOriginals(failure);
    }

    /** The file of an image that a reader has named; empty where there is none. */
    Optional<Location> image(LabelReader reader, Label.Image image) {
        if (reader instanceof YoloLabels yolo) {
            return Optional.ofNullable(yolo.files().get(image.name()))
                    .map(local::original)
                    .flatMap(this::ofYolo);
        }
        Location json = local.original(reader.json().orElseThrow());
        String split = Location.stem(json.name()).replaceFirst(".*_", "");
        // Some tools write the path that the image had on their machine.
        return Stream.of(image.name(), image.name().replaceFirst("(?s).*/", ""))
                .filter(name -> !name.isBlank() && name.chars().noneMatch(Character::isISOControl))
                .flatMap(name -> IMAGE_FOLDERS.stream()
                        .flatMap(folder -> folder(json.parent(), folder.replace("*", split)).below(name).stream()))
                .flatMap(file -> find(file.parent(), file.name()).stream())
                .findFirst();
    }

    private static Location folder(Location from, String path) {
        Location folder = from;
        for (String name : path.split("/", -1)) {
            folder = name.equals("..") ? folder.parent() : name.isEmpty() ? folder : folder.resolve(name);
        }
        return folder;
    }

    /** Ultralytics has "images" in place of the last "labels" of a path, and Darknet has both files in one folder. */
    private Optional<Location> ofYolo(Location labels) {
        String stem = Location.stem(labels.name());
        List<String> names = labels.parent().names();
        int at = names.lastIndexOf("labels");
        Optional<Location> beside = find(labels.parent(), stem);
        if (at < 0 || beside.isPresent()) {
            return beside;
        }
        String path =
                "../".repeat(names.size() - at) + "images/" + String.join("/", names.subList(at + 1, names.size()));
        return find(folder(labels.parent(), path), stem);
    }

    /** @param name with its ending or without */
    private Optional<Location> find(Location folder, String name) {
        return Optional.ofNullable(folders.computeIfAbsent(folder, this::images).get(name));
    }

    private Map<String, Location> images(Location folder) {
        Map<String, Location> images = new HashMap<>();
        if (files.stat(folder).filter(FileSystem.Entry::folder).isPresent()) {
            files.list(folder, entry -> {
                Location file = entry.location();
                if (!entry.folder() && FrameFiles.isPicture(file.name())) {
                    images.put(file.name(), file);
                    images.merge(
                            Location.stem(file.name()),
                            file,
                            BinaryOperator.minBy(Comparator.comparing(Location::name)));
                }
            });
        }
        return images;
    }

    /** The side that the folders of the dataset put an image on, {@code train} or {@code val}; null where they do not say. */
    @Nullable
    String split(Location image) {
        List<String> own = root.names();
        List<String> names = image.parent().names();
        int shared = 0;
        while (shared < Math.min(own.size(), names.size()) && own.get(shared).equals(names.get(shared))) {
            shared++;
        }
        return names.stream()
                .skip(Math.max(0, shared - 1))
                .map(SPLIT::matcher)
                .filter(Matcher::matches)
                .map(split -> split.group(1) == null ? "val" : "train")
                .reduce((outer, inner) -> inner)
                .orElse(null);
    }
}
