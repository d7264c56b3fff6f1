package io.flowcut.activities.formats.labels;

import com.google.common.collect.Multimaps;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.image.ImageNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the images of labels where the tools that write them put them. */
final class LabelImages {
    /** Where images lie, from the folder of a file that names them. A star is a split that the file's name ends with. */
    private static final List<String> FOLDERS =
            List.of(". JPEGImages */JPEGImages images/* * images data ../images/* ../* ../images ..".split(" "));

    private static final Pattern LABEL_FOLDERS = Pattern.compile("(?i)labels|annotations|SegmentationObject");
    private static final List<String> IMAGE_FOLDERS = List.of("images", "JPEGImages", "Images");

    private final LabelFolder files;

    /** The images of each folder, by their names with and without the ending. */
    private final Map<Location, Map<String, LabelFile>> folders = new HashMap<>();

    LabelImages(LabelFolder files) {
        this.files = files;
    }

    /** An image that a file of many images names. */
    Optional<LabelFile> namedIn(LabelFile labels, String image) {
        Location file = labels.location();
        String split = Location.stem(file.name()).replaceFirst(".*_", "");
        // Some tools write the path that the image had on their machine.
        return Stream.of(image, image.replaceFirst("(?s).*/", ""))
                .filter(name -> !name.isBlank() && name.chars().noneMatch(Character::isISOControl))
                .flatMap(name -> FOLDERS.stream()
                        .flatMap(folder -> follow(file.parent(), folder.replace("*", split)).below(name).stream()))
                .flatMap(place -> find(place.parent(), place.name()).stream())
                .findFirst();
    }

    /**
     * The image of a file that is named like it. Ultralytics has "images" in place of the last "labels" of a path, Pascal VOC has
     * "JPEGImages" for "Annotations", and Darknet and LabelMe have both files in one folder.
     */
    Optional<LabelFile> namedLike(LabelFile labels) {
        Location folder = labels.location().parent();
        List<String> names = folder.names();
        int at = names.size() - 1;
        while (at >= 0 && !LABEL_FOLDERS.matcher(names.get(at)).matches()) {
            at--;
        }
        String up = "../".repeat(names.size() - at);
        String down = "/" + String.join("/", names.subList(at + 1, names.size()));
        Stream<String> others = at < 0 ? Stream.empty() : IMAGE_FOLDERS.stream().map(name -> up + name + down);
        // The masks of Pascal VOC are images themselves.
        Stream<String> beside = folder.name().equals(VocLabels.INSTANCES) ? Stream.empty() : Stream.of("");
        String stem = Location.stem(labels.location().name());
        return Stream.concat(beside, others)
                .flatMap(path -> find(follow(folder, path), stem).stream())
                .findFirst();
    }

    List<LabelFile> beside(List<LabelFile> known) {
        List<LabelFile> others = new ArrayList<>();
        Multimaps.index(known, image -> image.location().parent()).asMap().forEach((folder, inFolder) -> {
            // The same image in another format has the same labels.
            Set<String> stems = inFolder.stream()
                    .map(image -> Location.stem(image.location().name()))
                    .collect(Collectors.toSet());
            new TreeMap<>(files.in(folder)).forEach((name, file) -> {
                if (ImageNames.isImage(name)
                        && !name.startsWith(".")
                        && !stems.contains(Location.stem(name))
                        && !files.masksIn(folder).containsKey(name)) {
                    others.add(file);
                }
            });
        });
        return others;
    }

    /** Where a relative path leads. */
    static Location follow(Location from, String path) {
        Location place = from;
        for (String name : path.split("/", -1)) {
            place = name.equals("..")
                    ? place.parent()
                    : name.isEmpty() || name.equals(".") ? place : place.resolve(name);
        }
        return place;
    }

    private Optional<LabelFile> find(Location folder, String name) {
        return Optional.ofNullable(folders.computeIfAbsent(folder, this::images).get(name));
    }

    private Map<String, LabelFile> images(Location folder) {
        Map<String, LabelFile> images = new HashMap<>();
        files.in(folder).forEach((name, file) -> {
            if (ImageNames.isImage(name)) {
                images.put(name, file);
                images.merge(Location.stem(name), file, BinaryOperator.minBy(Comparator.comparing(LabelFile::name)));
            }
        });
        return images;
    }
}
