package io.flowcut.activities.video.input;

import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the start and the end of a row's clip from the columns whose headings leave no doubt. {@link UnreadTimes} looks at the other columns. */
final class ListRange {
    static final String START = "start";
    static final String END = "end";

    private static final String NUMBER = "\\d{1,12}(\\.\\d+)?";
    private static final Map<String, Column> COLUMNS = columns();

    private enum Part {
        START("start", "begin"),
        END("end", "stop"),
        DURATION("duration", "length");

        private final String words;

        Part(String word, String synonym) {
            words = word + " " + synonym;
        }
    }

    /** Where a row has several units, the first one counts. Frame numbers come last, because some programs count them from 1. */
    private enum Unit {
        SECONDS("s sec secs seconds times timesec timeseconds"),
        MILLISECONDS("ms msec milliseconds timems"),
        /** The cell is written like the setting {@code footage.start}. */
        ANY("time timecode tc"),
        FRAMES("frame frames");

        private final String words;

        Unit(String words) {
            this.words = words;
        }
    }

    private record Column(String heading, Part part, Unit unit) {}

    private ListRange() {}

    private static Map<String, Column> columns() {
        Map<String, Column> columns = new HashMap<>();
        for (Part part : Part.values()) {
            for (String word : part.words.split(" ", -1)) {
                for (String heading : List.of(word, ListRow.FOOTAGE + word)) {
                    columns.put(heading, new Column(heading, part, Unit.ANY));
                }
                for (Unit unit : Unit.values()) {
                    for (String name : unit.words.split(" ", -1)) {
                        // A single letter in front makes another word, such as "send".
                        for (String heading :
                                name.length() > 1 ? List.of(word + name, name + word) : List.of(word + name)) {
                            columns.put(heading, new Column(heading, part, unit));
                        }
                    }
                }
            }
        }
        // These may describe a single frame.
        columns.keySet().removeAll(List.of("framelength", "frameduration"));
        return columns;
    }

    static boolean reads(String heading) {
        return COLUMNS.containsKey(heading);
    }

    /** Whether the numbers under a heading are seconds. */
    static boolean isInSeconds(String heading) {
        Column column = COLUMNS.get(heading);
        return column != null && (column.unit() == Unit.SECONDS || column.unit() == Unit.ANY);
    }

    /** Whether a row has cells for the start and the end of a clip, be they filled or not. */
    static boolean hasColumns(ListRow row) {
        return !columns(row, Part.START).isEmpty()
                && !(columns(row, Part.END).isEmpty()
                        && columns(row, Part.DURATION).isEmpty());
    }

    /**
     * The settings {@link #START} and {@link #END}, as far as a row gives them. An end of -1 is the end of the video, and becomes an empty text.
     *
     * @throws FlowCutException of type BadInput when the row has an end and an empty start, or a time that does not fit its heading
     */
    static Map<String, String> of(ListRow row) {
        Map<String, String> range = new LinkedHashMap<>();
        Optional<String> start = filled(row, Part.START).map(column -> time(row, column));
        Optional<Column> end = filled(row, Part.END);
        if (start.isEmpty() && end.isPresent() && !columns(row, Part.START).isEmpty()) {
            throw FlowCutException.badInput(
                    row.where(), "it has an end, but its start is empty; write 0 to start at the first frame");
        }
        start.ifPresent(time -> range.put(START, time));
        end.map(column -> cell(row, column).matches("-1([.,]0+)?") ? "" : time(row, column))
                .or(() -> start.flatMap(time -> filled(row, Part.DURATION).map(column -> after(time, row, column))))
                .ifPresent(time -> range.put(END, time));
        return range;
    }

    private static List<Column> columns(ListRow row, Part part) {
        return row.cells().keySet().stream()
                .flatMap(heading -> Optional.ofNullable(COLUMNS.get(heading)).stream())
                .filter(column -> column.part() == part)
                .toList();
    }

    private static Optional<Column> filled(ListRow row, Part part) {
        return columns(row, part).stream()
                .filter(column -> row.value(column.heading()).isPresent())
                .min(Comparator.comparing((Column column) -> isDate(row, column))
                        .thenComparing(Column::unit));
    }

    /** A row may tell when its clip was recorded, beside where it is in the file. */
    private static boolean isDate(ListRow row, Column column) {
        return row.text(column.heading()).orElse("").matches("\\d+[-/.]\\d+[-/.]\\d+.*");
    }

    private static String cell(ListRow row, Column column) {
        return row.single(column.heading()).orElseThrow().strip();
    }

    /** A cell as the settings spell times. They check what has no unit of its own. */
    private static String time(ListRow row, Column column) {
        String cell = cell(row, column);
        return switch (column.unit()) {
            case SECONDS, ANY -> cell;
            case MILLISECONDS -> {
                // Three digits after a point may be thousands.
                require(
                        cell.matches(NUMBER) && !cell.matches("[1-9]\\d{0,2}\\.\\d{3}"),
                        row,
                        column,
                        "a plain number of milliseconds");
                yield plain(new BigDecimal(cell).movePointLeft(3));
            }
            case FRAMES -> {
                require(cell.matches("\\d+(f|[.,](00?|0{4,}))?"), row, column, "a plain frame number");
                yield cell.replaceFirst("\\D.*", "") + "f";
            }
        };
    }

    /** The end of a clip that is given by its duration. */
    private static String after(String start, ListRow row, Column column) {
        String duration = time(row, column);
        boolean frames = FootageConfig.isFrame(start);
        String alike = frames ? "\\d{1,9}f" : "(\\d{1,6}:){0,2}" + NUMBER + "s?";
        require(
                start.matches(alike) && duration.matches(alike),
                row,
                column,
                "a duration that can be added to the start " + ListPaths.quoted(start) + "; give an end instead");
        BigDecimal end =
                BigDecimal.valueOf(FootageConfig.value(start)).add(BigDecimal.valueOf(FootageConfig.value(duration)));
        return plain(end) + (frames ? "f" : "");
    }

    private static String plain(BigDecimal number) {
        return number.stripTrailingZeros().toPlainString();
    }

    private static void require(boolean fits, ListRow row, Column column, String expected) {
        if (!fits) {
            throw FlowCutException.badInput(
                    row.where(),
                    ListPaths.quoted(cell(row, column)) + " under " + row.written(column.heading()) + " is not "
                            + expected);
        }
    }
}
