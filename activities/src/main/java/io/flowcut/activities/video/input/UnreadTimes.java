package io.flowcut.activities.video.input;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.flowcut.workflows.error.FlowCutException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Refuses a row whose clip seems to be given by cells that {@link ListRange} does not read, because ignoring them would label more than the row names. A
 * cell is recognised by its heading or, in any language, by its value. Cells that describe a whole video, such as its duration or its date, pass.
 */
final class UnreadTimes {
    private static final String UNITS = "(times?|timestamps?|timecode|tc|ts|t|pts|frames?|idx|index|id|no|num|number"
            + "|pos|position|point|at|offset|in|[mun]?s|m?secs?|(milli)?seconds?|mins?|minutes?|hhmmss){0,3}";

    /** The heading of a start or an end. */
    private static final Pattern EDGE = Pattern.compile(".*(start|begin|beginning|onset)" + UNITS
            + "|(clip|mark|rec|record|source|src)?"
            + UNITS + "(from|to|until|in|out|offset|end|stop|finish|first|last|ss|t[012]|time[12]|frame[12]|tmin|tmax"
            + "|anfang|beginn|von|d[eé]but|in[ií][cz]io)" + UNITS);

    /** The heading of one moment. */
    private static final Pattern MOMENT = Pattern.compile("t|sec|second|(time|timestamp|timecode|frame(?!s))" + UNITS);

    /** The heading of whole ranges. */
    private static final Pattern RANGES = Pattern.compile(
            ".*(segment|interval|range|span|window|period|time|timestamp|frame|clip|scene|shot|event|action|annotation)s?");

    /** A heading that ends a clip only if the row has a start. */
    private static final Pattern ENDING = Pattern.compile(
            ".*(end|ende|stop|out|to|bis|fin|len|length|dur|duration|frames|framecount|secs|seconds)" + UNITS);

    private static final Pattern START_WORD = Pattern.compile("start|begin|^s(?=(t|time|frame)?$)");
    private static final Pattern PLACE_OR_DATE = Pattern.compile(".*(lat|latitude|lon|lng|longitude|[xyz]|year|date)");

    private static final String TIME = "-?\\d+(:\\d+)*([.,;]\\d+)?[fs]?";
    private static final Pattern ONE_TIME = Pattern.compile(TIME);
    private static final Pattern NUMERIC = Pattern.compile("PT\\d|[-\\[({\"']*\\d|[\\[{]");
    private static final Pattern RANGE =
            Pattern.compile(TIME + "(\\s*(-|–|-->|to|\\.\\.)\\s*|[,;]?\\s+)" + TIME + "([,; ].*)?");
    private static final Pattern NESTED_RANGE = Pattern.compile("(?i)[\\[(]\\s*[\"']?" + TIME + "[\"']?\\s*,\\s*[\"']?"
            + TIME + "[\"']?\\s*[\\])]|(start|begin|onset)\\w*[\"']\\s*:");

    /** The headings under which rows of the same video have different numbers. */
    private final Set<String> varying = new HashSet<>();

    /** The cells of a row that have no effect, in their order, and the video that it names. */
    record Cells(ListRow row, String video, List<String> headings) {
        String text(String heading) {
            return row.text(heading)
                    .or(() -> row.value(heading).map(JsonNode::toString))
                    .orElse("")
                    .strip();
        }

        boolean isTime(String heading) {
            return ONE_TIME.matcher(text(heading)).matches();
        }
    }

    /** @param sample the first rows of the list */
    UnreadTimes(List<Cells> sample) {
        SetMultimap<List<String>, String> values = HashMultimap.create();
        for (Cells cells : sample) {
            cells.headings().stream()
                    .filter(cells::isTime)
                    .forEach(heading -> values.put(List.of(cells.video(), heading), cells.text(heading)));
        }
        values.asMap().forEach((key, different) -> {
            if (different.size() > 1) {
                varying.add(key.getLast());
            }
        });
    }

    /** Whether the cells under a heading may place a clip, so that they must not be dropped unseen. */
    static boolean concerns(String heading) {
        return List.of(EDGE, MOMENT, RANGES, ENDING).stream()
                .anyMatch(pattern -> pattern.matcher(heading).matches());
    }

    /** @throws FlowCutException of type BadInput that names the first cell with a time that is needed and not read */
    void refuse(Cells cells, boolean hasStart, boolean hasEnd) {
        String before = "";
        for (String heading : cells.row().cells().keySet()) {
            if (!cells.headings().contains(heading)) {
                before = "";
                continue;
            }
            // An unquoted decimal comma splits a time, and pushes the rest of the row beyond the headings.
            boolean surplus = hasStart
                    && ListRow.isUnheaded(heading)
                    && !heading.equals(ListRow.unheaded(0))
                    && cells.isTime(heading);
            if (surplus || (!(hasStart && hasEnd) && isTimeByItself(cells, heading, hasStart))) {
                throw refusal(cells, heading);
            }
            if (!(hasStart && hasEnd) && arePair(cells, before, heading)) {
                throw refusal(cells, before);
            }
            before = heading;
        }
    }

    private static boolean isTimeByItself(Cells cells, String heading, boolean hasStart) {
        String text = cells.text(heading);
        if (!NUMERIC.matcher(text).lookingAt()) {
            return false;
        }
        boolean range =
                RANGE.matcher(text).matches() || NESTED_RANGE.matcher(text).find();
        if (ListRow.isUnheaded(heading)) {
            // A class and a number of frames are whole numbers.
            return range || (cells.isTime(heading) && !text.matches("-?\\d+"));
        }
        // A Unix time, and a time beside a date, tell when the video was recorded.
        boolean moment = MOMENT.matcher(heading).matches()
                && cells.isTime(heading)
                && !text.matches("\\d{10}.*")
                && !(heading.equals("time") && cells.row().cells().containsKey("date"));
        return EDGE.matcher(heading).matches()
                || hasMatchingEnd(cells, heading)
                || (hasStart && ENDING.matcher(heading).matches())
                || moment
                || (range && (RANGES.matcher(heading).matches() || text.matches("(?s)\\d+:.*")));
    }

    /** Whether a start has an end whose heading is otherwise the same, and both are neither places nor dates. */
    private static boolean hasMatchingEnd(Cells cells, String heading) {
        String end =
                START_WORD.matcher(heading).replaceFirst(word -> word.group().equals("s") ? "e" : "end");
        return !end.equals(heading)
                && cells.isTime(heading)
                && cells.isTime(end)
                && !PLACE_OR_DATE.matcher(heading).matches();
    }

    /** Whether two neighbouring cells are a start and an end, whatever their headings say. */
    private boolean arePair(Cells cells, String first, String second) {
        if (!cells.isTime(first) || !cells.isTime(second)) {
            return false;
        }
        // Lists for action recognition put a number of frames and a class after a folder.
        return (ListRow.isUnheaded(second) && InputKind.of(cells.video()) == InputKind.VIDEO)
                || (varying.contains(first) && varying.contains(second))
                || (cells.text(first).contains(":") && cells.text(second).contains(":"));
    }

    private static FlowCutException refusal(Cells cells, String heading) {
        String place = Optional.of(heading)
                .filter(any -> !ListRow.isUnheaded(heading))
                .map(any -> " under " + cells.row().written(heading))
                .orElse(", which has no heading,");
        return FlowCutException.badInput(
                cells.row().where(),
                ListPaths.quoted(cells.text(heading)) + place
                        + " looks like a time that FlowCut cannot place; give clips"
                        + " under the headings path, start and end, or remove it to label the whole video");
    }
}
