package io.flowcut.activities.video.input;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.image.Tiff;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the columns of a list mean. The column of the videos is known by its heading or by its cells, and all others by their headings. */
final class ListColumns {

    /** Headings of the column of videos, the most telling first. */
    private static final List<String> VIDEOS =
            List.of("uri url path filepath videopath file filename videofile videofilename video videos clip folder"
                    .split(" "));

    /** The setting that a heading stands for. */
    private static final Map<String, String> SETTINGS = settings();

    private final List<String> videos = new ArrayList<>(VIDEOS);

    /** @param sample the first rows */
    ListColumns(List<ListRow> sample, ListPaths paths) {
        videoColumn(sample, paths).ifPresent(heading -> videos.add(0, heading));
    }

    private static Map<String, String> settings() {
        Map<String, String> settings = new HashMap<>();
        Stream.of(FootageConfig.class.getRecordComponents()).forEach(setting -> {
            settings.put(setting.getName().toLowerCase(Locale.ROOT), setting.getName());
            settings.put("footage" + setting.getName().toLowerCase(Locale.ROOT), setting.getName());
        });
        for (String unit : List.of("time", "s", "sec", "seconds", "frame")) {
            settings.put("start" + unit, "start");
            settings.put("end" + unit, "end");
        }
        return settings;
    }

    static boolean isKnown(String heading) {
        return VIDEOS.contains(heading) || heading.equals(ListRow.ID) || isSetting(heading);
    }

    static boolean isSetting(String heading) {
        return SETTINGS.containsKey(heading);
    }

    /** A list of downloads may have the address, the original name and the path of each, so files that are there count most. */
    private static Optional<String> videoColumn(List<ListRow> sample, ListPaths paths) {
        List<String> all = sample.stream()
                .flatMap(row -> row.cells().keySet().stream())
                .distinct()
                .filter(heading -> !isSetting(heading) && !heading.equals(ListRow.PROMPTS))
                .collect(Collectors.toCollection(ArrayList::new));
        List<String> named = VIDEOS.stream().filter(all::contains).toList();
        if (first(named, sample, cell -> !ListPaths.isWebAddress(cell)).isPresent()) {
            // A folder that is called like its id must not stand in for a missing video.
            all.remove(ListRow.ID);
        }
        Predicate<String> video = cell -> ListPaths.looksLikeVideo(paths.withoutLabels(cell));
        // Only the workers need access to the bucket of a video.
        Predicate<String> there = cell -> cell.startsWith("s3://") || paths.exists(paths.withoutLabels(cell));
        return first(named, sample, video.and(there))
                .or(() -> first(named, sample, there))
                .or(() -> first(all, sample, video.and(there)))
                .or(() -> first(named, sample, video))
                .or(() -> first(all, sample, video))
                .or(() -> first(all, sample, there));
    }

    private static Optional<String> first(List<String> headings, List<ListRow> rows, Predicate<String> cell) {
        return headings.stream()
                .filter(heading -> rows.stream()
                        .anyMatch(row -> row.text(heading).filter(cell).isPresent()))
                .findFirst();
    }

    /** The heading of the video in a row. Lines of JSON need not all have the same. */
    Optional<String> video(ListRow row) {
        return videos.stream().filter(row.cells()::containsKey).findFirst();
    }

    /** The settings that the columns of a row give to its video, as text. */
    static ObjectNode footage(ListRow row, String video) {
        ObjectNode footage = Json.COMPACT.createObjectNode();
        for (String heading : row.cells().keySet()) {
            row.text(heading)
                    .filter(cell -> applies(heading, cell, video))
                    .map(cell -> heading.endsWith("frame") ? cell.replaceFirst("(f|[.,]0+)?$", "f") : cell)
                    .ifPresent(cell -> footage.put(SETTINGS.get(heading), cell));
        }
        return footage;
    }

    /** Other programs' tables have the channels of a recorder's cameras, or the regions of the world. */
    private static boolean applies(String heading, String cell, String video) {
        return switch (heading) {
            case "channel", "slice" ->
                Tiff.isNamedLikeOne(video) || (cell.matches("\\d{1,3}") && !video.matches("(?s).*\\.\\w{2,4}"));
            case "region" -> !cell.matches("\\p{L}[-\\p{L}\\d _]*");
            default -> isSetting(heading);
        };
    }

    /** The headings of the cells of a row that have no effect. */
    Stream<String> unused(ListRow row) {
        String video = video(row).orElse("");
        return row.cells().keySet().stream()
                .filter(heading -> !List.of(video, ListRow.ID, ListRow.PROMPTS).contains(heading))
                .filter(heading -> row.text(heading)
                        .filter(cell -> !applies(heading, cell, row.text(video).orElse("")))
                        .isPresent());
    }

    static FlowCutException missing(String where) {
        return FlowCutException.badInput(
                where, "no column names videos; expected their paths, best under the heading \"path\"");
    }
}
