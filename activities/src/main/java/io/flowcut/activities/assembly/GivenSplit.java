package io.flowcut.activities.assembly;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Streams;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.SpelledPath;
import io.flowcut.activities.base.storage.TextFile;
import io.flowcut.activities.image.ImageNames;
import io.flowcut.activities.output.Split;
import io.flowcut.activities.video.input.FolderListing;
import io.flowcut.activities.video.input.SplitNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.lang3.StringUtils;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;

/** The split that an annotated dataset states: in its data.yaml, by lists of images, or by the names of its files and folders, in this order. */
final class GivenSplit {
    private static final List<String> KEYS = List.of("train", "val", "valid", "validation", "test");
    private static final List<String> PURPOSES = List.of(Split.TRAIN, Split.VAL, Split.TEST);
    private static final List<String> FOLDERS_OF_LISTS =
            List.of("", "ImageSets/Segmentation/", "ImageSets/Main/", "ImageSets/");

    /** An image without its ending, or a folder of images. */
    private record Entry(List<String> names, String side) {}

    private final FileSystem files;
    private final Location root;
    private final ListMultimap<String, Entry> byName = ArrayListMultimap.create();
    private final Map<Location, String> sides = new HashMap<>();
    private final boolean listsAll;
    private final List<String> warnings = new ArrayList<>();

    /**
     * @param named the file or folder that the user gave
     * @param images all that have labels
     */
    GivenSplit(FileSystem files, Location named, Location root, List<Location> images) {
        this.files = files;
        this.root = root;
        if (files.isFolder(root)) {
            yaml(named).ifPresent(this::readYaml);
            for (String folder : FOLDERS_OF_LISTS) {
                if (byName.isEmpty()) {
                    KEYS.forEach(key -> readList(root.resolve(folder + key + ".txt"), key));
                }
            }
        }
        // Paths are often those of another machine, so their ends are compared: with the folder, or else without it.
        for (int least = 2; least > 0 && !hasTwoSplits(); least--) {
            for (Location image : images) {
                match(image, least).ifPresent(side -> sides.put(image, side));
            }
        }
        listsAll = hasTwoSplits();
        if (!listsAll) {
            // A list of test images counts by itself, unless it has all images.
            sides.values().removeIf(side -> !side.equals(Split.TEST));
            if (sides.keySet().containsAll(images)) {
                sides.clear();
            }
            if (byName.values().stream()
                                    .map(Entry::side)
                                    .filter(side -> !side.equals(Split.TEST))
                                    .distinct()
                                    .count()
                            > 1
                    && byName.values().stream().map(Entry::names).distinct().count() > 1) {
                warnings.add(named
                        + ": the split that it lists is not used, since its training or validation split has no"
                        + " labelled images");
            }
        }
        List<String> others =
                images.stream().filter(this::leavesOut).map(Location::name).toList();
        if (!others.isEmpty()) {
            warnings.add(named + ": left out, since they are in none of its splits: " + FolderListing.some(others, 3));
        }
    }

    private boolean hasTwoSplits() {
        return sides.containsValue(Split.TRAIN) && (sides.containsValue(Split.VAL) || sides.containsValue(Split.TEST));
    }

    private Optional<Location> yaml(Location named) {
        List<Location> found = new ArrayList<>();
        if (named.equals(root)) {
            files.list(root, entry -> found.add(entry.location()));
        } else {
            found.add(named);
        }
        return found.stream()
                .filter(file -> file.name().matches("(?is)[^.].*\\.ya?ml"))
                .min(Comparator.comparing((Location file) -> !file.name().startsWith("data"))
                        .thenComparing(Location::name));
    }

    private void readYaml(Location file) {
        Object content;
        try {
            content = new Yaml(new SafeConstructor(new LoaderOptions()))
                    .load(text(file).orElse(""));
        } catch (YAMLException e) {
            warnings.add(file + ": is not YAML, so no split is taken from it");
            return;
        }
        for (String key : KEYS) {
            Object value = content instanceof Map<?, ?> members ? members.get(key) : null;
            Stream<?> places = value instanceof List<?> several ? several.stream() : Stream.ofNullable(value);
            places.map(String::valueOf).forEach(place -> {
                if (place.toLowerCase(Locale.ROOT).endsWith(".txt")) {
                    readList(list(place), key);
                } else {
                    add(names(place), key);
                }
            });
        }
    }

    /** The file below the dataset that a path ends with. */
    private Location list(String path) {
        List<String> names = names(path);
        return IntStream.range(0, names.size())
                .mapToObj(first -> root.resolve(String.join("/", names.subList(first, names.size()))))
                .filter(files::isFile)
                .findFirst()
                .orElse(root.resolve(names.getLast()));
    }

    private Optional<String> text(Location file) {
        return files.read(file).map(bytes -> TextFile.text(file.toString(), bytes));
    }

    private void readList(Location file, String key) {
        text(file).orElse("").lines().forEach(line -> add(names(line.strip()), key));
    }

    private static List<String> names(String path) {
        String plain =
                SpelledPath.composed(ImageNames.isImage(path) ? StringUtils.substringBeforeLast(path, ".") : path);
        return Stream.of(plain.split("[/\\\\]"))
                .filter(name -> !name.matches("\\.{0,2}"))
                .toList();
    }

    private void add(List<String> names, String key) {
        if (!names.isEmpty()) {
            byName.put(names.getLast(), new Entry(names, sideIn(Stream.of(key)).orElseThrow()));
        }
    }

    /** The side of the entry that ends most like the image, or else like a folder around it. What is listed twice is kept for the later purpose. */
    private Optional<String> match(Location image, int least) {
        List<String> all = names(String.join("/", image.names()));
        for (int end = all.size(); end > Math.max(0, root.names().size() - 1); end--) {
            List<String> own = all.subList(0, end);
            Optional<Entry> best = byName.get(own.get(end - 1)).stream()
                    .filter(entry -> shared(entry.names(), own)
                            >= Math.min(least, entry.names().size()))
                    .max(Comparator.comparingInt((Entry entry) -> shared(entry.names(), own))
                            .thenComparingInt(entry -> PURPOSES.indexOf(entry.side())));
            if (best.isPresent()) {
                return best.map(Entry::side);
            }
        }
        return Optional.empty();
    }

    private static int shared(List<String> one, List<String> other) {
        return (int) Streams.zip(one.reversed().stream(), other.reversed().stream(), String::equals)
                .takeWhile(same -> same)
                .count();
    }

    /** Whether the dataset lists its sides, and this image is on neither. */
    boolean leavesOut(Location image) {
        return listsAll && !sides.containsKey(image);
    }

    /** {@code train}, {@code val} or {@code test}; null where the dataset does not say. */
    @Nullable
    String side(Location image, Location labels) {
        return Optional.ofNullable(sides.get(image))
                // A file with the labels of one image is named after that, and may well show a train.
                .or(() -> Location.stem(labels.name()).equals(Location.stem(image.name()))
                        ? Optional.empty()
                        : sideIn(Stream.of(labels.name().split("[-_. ]"))))
                .or(() -> sideIn(foldersOf(image)))
                .or(() -> sideIn(foldersOf(labels)))
                .orElse(null);
    }

    private Stream<String> foldersOf(Location file) {
        List<String> names = file.parent().names();
        return names.stream().skip(Math.max(0, shared(root.names().reversed(), names.reversed()) - 1));
    }

    private static Optional<String> sideIn(Stream<String> words) {
        return words.flatMap(word -> SplitNames.of(word).stream()).reduce((outer, inner) -> inner);
    }

    List<String> warnings() {
        return warnings;
    }
}
