package io.flowcut.activities.video.input;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.TextFile.Row;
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
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A list of videos from a spreadsheet. The column of the videos is known by its heading or by its cells. Other columns count if their
 * heading is {@code video_id}, {@code prompts} or a setting of {@code footage}.
 */
final class VideoTable {
    private static final Logger LOG = LoggerFactory.getLogger(VideoTable.class);

    /** Headings of the column of videos, the most telling first. */
    private static final List<String> VIDEOS =
            List.of("uri url path filepath videopath file filename videofile video videos clip folder".split(" "));

    private static final String ID = "videoid";
    private static final String PROMPTS = "prompts";

    /** The setting that a heading stands for. */
    private static final Map<String, String> SETTINGS = settings();

    private final String file;
    private final Predicate<String> exists;
    private final List<Row> rows;
    private final Row header;
    private final List<String> headings;
    private final int videos;

    /**
     * @param where names the row in messages
     * @param footage the settings that it gives, as text
     */
    record Entry(String where, String uri, Optional<String> id, ObjectNode footage, Optional<String> prompts) {}

    /**
     * @param exists whether a cell names a file or folder that is there
     * @throws FlowCutException of type BadInput when no column has videos
     */
    VideoTable(String file, List<Row> all, Predicate<String> exists) {
        this.file = file;
        this.exists = exists;
        List<Row> written =
                all.stream().filter(row -> !row.cell(0).matches("#.+")).toList();
        List<Row> above = written.stream()
                .takeWhile(row -> row.cells().stream().noneMatch(cell -> looksLikeVideo(cell) || isThere(cell)))
                .toList();
        header = above.stream()
                .filter(row -> known(row) > 0)
                .reduce((one, later) -> known(later) >= known(one) ? later : one)
                .orElse(new Row(0, List.of()));
        headings = header.headings();
        rows = written.subList(headings.isEmpty() ? above.size() : written.indexOf(header) + 1, written.size());
        videos = videoColumn(above.size() < written.size() ? written.get(above.size()) : header);
        if (headings.isEmpty() && !above.isEmpty()) {
            int first = rows.get(0).number();
            LOG.warn("{}: no video is found above row {}, so the list begins there", file, first);
        }
        warnOfUnusedColumns();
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

    private static long known(Row row) {
        return row.headings().stream()
                .filter(heading -> VIDEOS.contains(heading) || heading.equals(ID) || SETTINGS.containsKey(heading))
                .count();
    }

    private static boolean looksLikeVideo(String cell) {
        return InputKind.of(cell) == InputKind.VIDEO || cell.matches("(?i)(s3|file):/.+");
    }

    /** The heading "videos" may well be the name of a folder beside the list. */
    private boolean isThere(String cell) {
        return !cell.isEmpty() && known(new Row(0, List.of(cell))) == 0 && exists.test(cell);
    }

    /** @param first the first row that names a video */
    private int videoColumn(Row first) {
        List<Integer> named =
                VIDEOS.stream().map(headings::indexOf).filter(at -> at >= 0).toList();
        List<Integer> any = IntStream.range(0, first.cells().size()).boxed().toList();
        return Stream.of(named, any)
                .flatMap(columns -> Stream.concat(
                        columns.stream().filter(at -> looksLikeVideo(first.cell(at))),
                        columns.stream().filter(at -> isThere(first.cell(at)))))
                .findFirst()
                .or(() -> named.stream().findFirst())
                .orElseThrow(() -> FlowCutException.badInput(
                        file, "no column names videos; expected their paths, best under the heading \"path\""));
    }

    private void warnOfUnusedColumns() {
        int width = rows.stream().mapToInt(row -> row.cells().size()).max().orElse(0);
        List<String> unused = new ArrayList<>();
        for (int column = 0; column < width; column++) {
            int at = column;
            String heading = at < headings.size() ? headings.get(at) : "";
            boolean used =
                    at == videos || heading.equals(ID) || heading.equals(PROMPTS) || SETTINGS.containsKey(heading);
            if (!used && rows.stream().anyMatch(row -> !row.cell(at).isEmpty())) {
                unused.add(heading.isEmpty() ? "column " + (at + 1) : header.cell(at));
            }
        }
        if (!unused.isEmpty()) {
            String hint = "columns count under the headings video_id, start, end, fps, region, ignore and prompts";
            LOG.warn("{}: not used: {}; {}", file, String.join(", ", unused), hint);
        }
    }

    /** The videos in order. A row without one, such as a note or a sum, is named in a warning. */
    List<Entry> entries() {
        List<Entry> entries = new ArrayList<>();
        for (Row row : rows) {
            String where = file + " row " + row.number();
            if (row.cell(videos).isEmpty()) {
                LOG.warn("{}: names no video", where);
            } else if (!row.cells().equals(header.cells())) {
                entries.add(new Entry(where, row.cell(videos), cell(row, ID), footage(row), cell(row, PROMPTS)));
            }
        }
        return entries;
    }

    private Optional<String> cell(Row row, String heading) {
        return Optional.of(row.cell(headings.indexOf(heading))).filter(cell -> !cell.isEmpty());
    }

    private ObjectNode footage(Row row) {
        ObjectNode footage = Json.COMPACT.createObjectNode();
        for (int column = 0; column < headings.size(); column++) {
            String heading = headings.get(column);
            String cell = row.cell(column);
            // The table of a recorder has the channels of its cameras.
            boolean ofFolder = cell.matches("\\d{1,3}") && !row.cell(videos).matches("(?s).*\\.\\w{2,4}");
            boolean applies = !heading.matches("channel|slice") || Tiff.isNamedLikeOne(row.cell(videos)) || ofFolder;
            if (SETTINGS.containsKey(heading) && !cell.isEmpty() && applies) {
                footage.put(
                        SETTINGS.get(heading),
                        heading.endsWith("frame") ? cell.replaceFirst("(f|[.,]0+)?$", "f") : cell);
            }
        }
        return footage;
    }
}
