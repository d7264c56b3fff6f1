package io.flowcut.activities.formats.export;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.formats.vis.VisFile;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The classes of a MOT export in the order of their numbers. Those that earlier exports wrote to the same folder keep their numbers. */
final class MotClassNames {

    /** Not a .txt file, which tools would take for a sequence. */
    static final String FILE = "classes.names";

    /** The list of class names in the folder of each sequence of ground truth. */
    static final String OF_A_SEQUENCE = "gt/labels.txt";

    // The numbers that MOTS has fixed.
    private static final int CAR = 1;
    private static final int PEDESTRIAN = 2;
    static final int IGNORE = 10;
    private static final String IGNORE_NAME = "ignore region";

    private final Export export;
    private final boolean mots;

    MotClassNames(Export export, boolean mots) {
        this.export = export;
        this.mots = mots;
    }

    /** What the rows of a folder mean that has no list of classes. */
    List<String> implied() {
        return numbered(List.of(VisFile.FOREGROUND.name()));
    }

    List<String> process() {
        List<String> classes = export.dataset().categories().stream()
                .map(VisFile.Category::name)
                .distinct()
                .toList();
        if (export.isFile(".txt")) {
            return read(export.target().parent().resolve(FILE))
                    .map(earlier -> following(earlier, classes))
                    .orElseGet(() -> numbered(classes));
        }
        Map<String, List<String>> byVideo = earlierVideos();
        List<String> earlier = byVideo.values().stream()
                .max(Comparator.comparingInt(List::size))
                .orElse(List.of());
        export.dataset().videos().forEach(video -> byVideo.remove(video.fileName()));
        // TrackEval needs the first numbers, which an export without classes gets if it replaces all earlier rows.
        boolean continues = !export.dataset().classNames().isEmpty() && !Collections.disjoint(earlier, classes);
        return continues || !byVideo.isEmpty() ? following(earlier, classes) : numbered(classes);
    }

    /** The classes of each video that the folder has already. */
    private Map<String, List<String>> earlierVideos() {
        List<String> shared = read(export.target().resolve(FILE)).orElseGet(this::implied);
        Map<String, List<String>> byVideo = new TreeMap<>();
        export.files().list(export.target(), entry -> {
            String name = entry.location().name();
            if (entry.folder()) {
                read(entry.location().resolve(OF_A_SEQUENCE)).ifPresent(names -> byVideo.put(name, names));
            } else if (name.endsWith(".txt")) {
                byVideo.put(Location.stem(name), shared);
            }
        });
        return byVideo;
    }

    private Optional<List<String>> read(Location file) {
        return export.files()
                .read(file)
                .map(bytes -> new String(bytes, StandardCharsets.UTF_8).lines().toList());
    }

    private List<String> following(List<String> earlier, List<String> classes) {
        List<String> names = new ArrayList<>(earlier);
        classes.stream().filter(name -> !earlier.contains(name)).forEach(names::add);
        return withIgnoreRegion(names);
    }

    /** In MOTS, cars and people get their fixed numbers. So does a single other class, since TrackEval scores pedestrians alone. */
    private List<String> numbered(List<String> classes) {
        if (!mots) {
            return classes;
        }
        List<String> others = new ArrayList<>(classes);
        List<String> names = new ArrayList<>();
        names.add(CAR - 1, take(others, "car"));
        names.add(
                PEDESTRIAN - 1,
                classes.size() == 1 && !others.isEmpty() ? others.remove(0) : take(others, "pedestrian|person"));
        names.addAll(others);
        return withIgnoreRegion(names);
    }

    private List<String> withIgnoreRegion(List<String> names) {
        if (mots && names.size() >= IGNORE && !names.get(IGNORE - 1).equals(IGNORE_NAME)) {
            names.add(IGNORE - 1, IGNORE_NAME);
        }
        return names;
    }

    /** Removes the first of some words from the names; where they have none of them, it is the first word. */
    private static String take(List<String> names, String words) {
        String name = names.stream()
                .filter(one -> one.matches("(?i)" + words))
                .findFirst()
                .orElse(words.replaceFirst("\\|.*", ""));
        names.remove(name);
        return name;
    }
}
