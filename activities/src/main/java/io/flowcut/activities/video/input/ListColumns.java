package io.flowcut.activities.video.input;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.TextFile;
import io.flowcut.activities.image.Tiff;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Membership;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the columns of a list mean. The column of the videos is known by its heading or by its cells, and all others by their headings. */
final class ListColumns {

    /** Headings that say where a video lies, the most telling first. */
    private static final List<String> PLACES = List.of("uri url path filepath videopath localpath local".split(" "));

    /** Headings that may also stand above titles or ids. */
    private static final List<String> NAMES =
            List.of("file filename videofile videofilename video videos clip".split(" "));

    private static final List<String> FOLDERS = List.of("folder", "directory", "dir");
    private static final List<String> VIDEOS =
            Stream.of(PLACES, NAMES, FOLDERS).flatMap(List::stream).toList();
    /** Why {@code flowcut select} has chosen a clip. */
    private static final String REASON = "reason";

    private static final Set<String> SHAPES = Set.of("region", "ignore");
    private static final Logger LOG = LoggerFactory.getLogger(ListColumns.class);

    /** The setting that a heading stands for, except for those that {@link ListRange} reads. */
    private static final Map<String, String> SETTINGS = settings();

    private final List<ListRow> sample;
    private final ListPaths paths;
    private final List<String> videos = new ArrayList<>(VIDEOS);
    private final boolean classesFollow;
    private final UnreadTimes unreadTimes;

    /** The column of the folders, where that of the videos has only names. */
    private final Optional<String> folders;

    /** The columns that have a setting's heading, and mean something else. */
    private final Set<String> foreign = new HashSet<>();

    /** @param sample the first rows */
    ListColumns(List<ListRow> sample, ListPaths paths) {
        this.sample = sample;
        this.paths = paths;
        folders = Stream.concat(FOLDERS.stream(), PLACES.stream())
                .filter(folder -> namesIn(folder).isPresent())
                .findFirst()
                .or(() -> first(FOLDERS, any -> true));
        folders.flatMap(this::namesIn)
                .filter(any -> first(
                                PLACES, cell -> InputKind.of(cell) == InputKind.VIDEO && !ListPaths.isWebAddress(cell))
                        .isEmpty())
                .or(this::videoColumn)
                .ifPresent(heading -> {
                    // What stands beside the videos in some rows never stands in for them in others.
                    sample.stream()
                            .filter(row -> row.cells().containsKey(heading))
                            .forEach(row -> videos.removeAll(row.cells().keySet()));
                    videos.add(0, heading);
                });
        classesFollow = sample.stream().allMatch(row -> row.cells().size() == 1)
                && paths.haveClasses(sample.stream()
                        .flatMap(row -> video(row).flatMap(row::text).stream())
                        .toList());
        for (String heading : List.of("channel", "slice", "region", ListRow.SPLIT)) {
            List<ListRow> filled = sample.stream()
                    .filter(row -> row.value(heading).isPresent())
                    .toList();
            if (!filled.isEmpty() && filled.stream().noneMatch(row -> mayBeSetting(heading, row))) {
                foreign.add(heading);
            }
        }
        unreadTimes = new UnreadTimes(sample.stream()
                .filter(row -> video(row).flatMap(row::text).isPresent())
                .map(row -> unread(row, path(row)))
                .toList());
    }

    private static Map<String, String> settings() {
        Map<String, String> settings = new HashMap<>();
        Stream.of(FootageConfig.class.getRecordComponents()).forEach(setting -> {
            settings.put(setting.getName().toLowerCase(Locale.ROOT), setting.getName());
            settings.put("footage" + setting.getName().toLowerCase(Locale.ROOT), setting.getName());
        });
        settings.keySet().removeIf(ListRange::reads);
        return settings;
    }

    static boolean isKnown(String heading) {
        return VIDEOS.contains(heading) || heading.equals(ListRow.ID) || isSetting(heading);
    }

    /** Whether the words of a line are the headings of a list of clips. */
    static boolean headClips(List<String> words) {
        List<String> headings = words.stream().map(TextFile::heading).toList();
        return words.stream().noneMatch(word -> word.matches(".*[./\\\\].*|\\d+"))
                && headings.stream().anyMatch(VIDEOS::contains)
                && headings.stream()
                        .anyMatch(heading -> !VIDEOS.contains(heading)
                                && (ListRange.reads(heading) || UnreadTimes.concerns(heading)));
    }

    static boolean isSetting(String heading) {
        return SETTINGS.containsKey(heading) || ListRange.reads(heading);
    }

    /** Whether a column says how the video of its row is labelled. */
    static boolean describesVideo(String heading) {
        return isSetting(heading)
                || List.of(ListRow.ID, ListRow.PROMPTS, ListRow.FOOTAGE, ListRow.FRAMES, ListRow.SPLIT, ListRow.GROUP)
                        .contains(heading);
    }

    static boolean isRead(String heading) {
        return describesVideo(heading) || PLACES.contains(heading);
    }

    /** A heading wins over files that are there: where the originals are missing, their previews are not meant. */
    private Optional<String> videoColumn() {
        Predicate<String> local = cell -> !ListPaths.isWebAddress(cell);
        Predicate<String> video = cell -> ListPaths.looksLikeVideo(paths.withoutLabels(cell));
        Predicate<String> there = cell -> paths.exists(paths.withoutLabels(cell));
        return first(PLACES, local)
                .or(() -> first(VIDEOS, video.or(there)))
                .or(() -> first(VIDEOS, local))
                .or(() -> {
                    List<String> others = sample.stream()
                            .flatMap(row -> row.cells().keySet().stream())
                            .distinct()
                            .filter(heading -> !isSetting(heading) && !heading.equals(ListRow.PROMPTS))
                            .toList();
                    List<String> fitting = others.stream()
                            .filter(heading -> has(heading, video))
                            .toList();
                    if (fitting.size() > 1) {
                        LOG.warn(
                                "{}: of {}, the first is labelled; the heading \"path\" chooses another",
                                paths.list(),
                                String.join(", ", fitting));
                    }
                    return fitting.stream().findFirst().or(() -> first(others, there));
                });
    }

    private Optional<String> first(List<String> headings, Predicate<String> cell) {
        return headings.stream().filter(heading -> has(heading, cell)).findFirst();
    }

    private boolean has(String heading, Predicate<String> cell) {
        return sample.stream().anyMatch(row -> row.text(heading).filter(cell).isPresent());
    }

    /** Whether this is a list of videos at all. */
    boolean namesVideos() {
        return first(videos, cell -> ListPaths.looksLikeVideo(cell) || paths.exists(cell))
                .isPresent();
    }

    /** The heading of the video in a row. Lines of JSON need not all have the same. */
    private Optional<String> video(ListRow row) {
        return videos.stream().filter(row.cells()::containsKey).findFirst();
    }

    /** The path that a row gives its video, in one cell or as a folder and a name. */
    String path(ListRow row) {
        String heading = video(row).orElseThrow(() -> missing(row.where()));
        String cell = row.text(heading).orElseThrow(() -> FlowCutException.badInput(row.where(), "names no video"));
        if (row.cells().size() == 1) {
            String path = paths.withoutLabels(cell);
            return classesFollow || InputKind.of(path) == InputKind.VIDEO ? path : cell;
        }
        if (!NAMES.contains(heading) || cell.matches("(?is)(/|s3:|file:).*")) {
            return cell;
        }
        return folders.flatMap(row::text).map(folder -> joined(folder, cell)).orElse(cell);
    }

    private static String joined(String folder, String name) {
        String start = folder.replaceFirst("/*$", "/");
        return name.startsWith(start) ? name : start + name;
    }

    private Optional<String> namesIn(String folder) {
        return NAMES.stream().filter(name -> areParts(folder, name)).findFirst();
    }

    /** Whether some video lies in the folder that one column gives, under the name in another. */
    private boolean areParts(String folder, String name) {
        return sample.stream()
                .anyMatch(row -> row.text(folder)
                        .filter(cell -> InputKind.of(cell) != InputKind.VIDEO)
                        .flatMap(cell -> row.text(name)
                                .filter(file -> InputKind.of(file) != InputKind.IMAGE)
                                .map(file -> joined(cell, file)))
                        .filter(paths::exists)
                        .isPresent());
    }

    /**
     * The settings that a row gives to its video.
     *
     * @throws FlowCutException of type BadInput when they are invalid, or the row has times that cannot be placed
     */
    ObjectNode footage(ListRow row, String path) {
        ObjectNode footage = Json.COMPACT.createObjectNode();
        ListRange.of(row).forEach(footage::put);
        for (String heading : row.cells().keySet()) {
            String setting = SETTINGS.get(heading);
            if (setting == null || (foreign.contains(heading) && !mayBeSetting(heading, row))) {
                continue;
            }
            if (SHAPES.contains(setting)) {
                row.json(heading).ifPresent(value -> footage.set(setting, value));
            } else {
                row.single(heading).ifPresent(cell -> footage.put(setting, cell));
            }
        }
        row.json(ListRow.FOOTAGE)
                .filter(any -> !videos.contains(ListRow.FOOTAGE))
                .ifPresent(own -> {
                    if (!own.isObject()) {
                        throw FlowCutException.badInput(row.where(), "\"footage\" is not a JSON object of settings");
                    }
                    own.propertyStream()
                            .filter(member -> !member.getValue().isNull())
                            .forEach(member -> footage.set(member.getKey(), member.getValue()));
                });
        SHAPES.stream()
                .filter(key -> footage.path(key).isContainerNode())
                .forEach(key -> footage.put(key, row.shapes(key, footage.path(key))));
        unreadTimes.refuse(unread(row, path), footage.has(ListRange.START), footage.has(ListRange.END));
        return footage;
    }

    /** The cells of a row that may hold times without being read. The words after a path in a line count as cells without headings. */
    private UnreadTimes.Cells unread(ListRow row, String path) {
        String heading = video(row).orElseThrow();
        if (row.cells().size() > 1) {
            List<String> others = row.cells().keySet().stream()
                    .filter(other -> !other.equals(heading))
                    .filter(other -> other.equals(ListRow.FRAMES)
                            ? row.text(other)
                                    .filter(cell -> !cell.startsWith("["))
                                    .isPresent()
                            : !describesVideo(other))
                    .toList();
            return new UnreadTimes.Cells(row, path, others);
        }
        Map<String, JsonNode> words = new LinkedHashMap<>();
        for (String word : ListPaths.wordsAfter(path, row.text(heading).orElseThrow())) {
            words.put(ListRow.unheaded(words.size() + 1), TextNode.valueOf(word));
        }
        return new UnreadTimes.Cells(new ListRow(row.where(), words, Map.of()), path, List.copyOf(words.keySet()));
    }

    /**
     * The split and the group that a row gives to its video.
     *
     * @throws FlowCutException of type BadInput for an unknown split, whose video must not be trained on by mistake
     */
    Membership membership(ListRow row) {
        Optional<String> cell = row.single(ListRow.SPLIT)
                .filter(any -> !foreign.contains(ListRow.SPLIT) || mayBeSetting(ListRow.SPLIT, row));
        String split = cell.map(name -> SplitNames.of(name)
                        .orElseThrow(() -> FlowCutException.badInput(
                                row.where(), "the split " + ListPaths.quoted(name) + " is not train, val or test")))
                .orElse("");
        return new Membership(
                split, FlowCutException.oneLine(row.single(ListRow.GROUP).orElse("")));
    }

    /** Other programs' tables have the channels of a recorder's cameras, the regions of the world, or the numbers of folds. */
    private boolean mayBeSetting(String heading, ListRow row) {
        String cell = row.text(heading).orElse("");
        if (heading.equals(ListRow.SPLIT)) {
            return SplitNames.of(cell).isPresent();
        }
        String video = video(row).flatMap(row::text).orElse("");
        return heading.equals("region")
                ? !cell.matches("\\p{L}[-\\p{L}\\d _]*")
                : Tiff.isNamedLikeOne(video) || (cell.matches("\\d{1,3}") && !video.matches("(?s).*\\.\\w{2,4}"));
    }

    /** The headings of the cells of a row that have no effect. */
    Stream<String> unused(ListRow row) {
        String video = video(row).orElse("");
        return row.cells().keySet().stream()
                .filter(heading -> row.value(heading).isPresent()
                        && !heading.equals(video)
                        && !VIDEOS.contains(heading)
                        && !heading.equals(REASON))
                .filter(heading -> foreign.contains(heading) || !describesVideo(heading));
    }

    static FlowCutException missing(String where) {
        return FlowCutException.badInput(
                where, "no column names videos; expected their paths, preferably under the heading \"path\"");
    }
}
