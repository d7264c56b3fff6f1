package io.flowcut.activities.video.input;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.flowcut.activities.base.storage.TextFile;
import io.flowcut.activities.base.storage.TextFile.Row;
import io.flowcut.workflows.error.FlowCutException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The rows of a list from a spreadsheet. It may have titles above its headings, or no headings at all. */
final class VideoTable {

    private static final Logger LOG = LoggerFactory.getLogger(VideoTable.class);

    /** A number whose comma cannot separate thousands. */
    private static final Pattern DECIMAL_COMMA = Pattern.compile("(0|\\d{4,}),\\d+|\\d+,(\\d\\d?|\\d{4,})");

    private static final Pattern WORD = Pattern.compile("\"[^\"]*\"|\\S+");

    private VideoTable() {}

    /** Whether a text begins with the headings of a list of clips, however they are separated. */
    static boolean beginsWithClipHeadings(String text) {
        return ListColumns.headClips(List.of(firstLine(text).split("[\\s,;|]+")));
    }

    private static String firstLine(String text) {
        return text.replace("\ufeff", "")
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .findFirst()
                .orElse("");
    }

    /** Puts tabs between the cells of a list of clips whose headings are separated by spaces. */
    private static String withSeparators(String text) {
        if (!firstLine(text).matches("[^\\t,;|]*") || !beginsWithClipHeadings(text)) {
            return text;
        }
        return text.lines()
                .map(line -> line.startsWith("#")
                        ? line
                        : WORD.matcher(line).results().map(MatchResult::group).collect(Collectors.joining("\t")))
                .collect(Collectors.joining("\n"));
    }

    /** @throws FlowCutException of type BadInput when it has neither a known heading nor a video */
    static void read(ListPaths paths, byte[] content, Consumer<ListRow> rows) {
        String file = paths.list().toString();
        String text = withSeparators(TextFile.text(file, content));
        List<Row> all = TextFile.rowsDespiteQuotes(file, text);
        List<Row> written =
                all.stream().filter(row -> !mayBeComment(paths, row)).toList();
        List<Row> above = written.stream()
                .takeWhile(row -> row.cells().stream().noneMatch(cell -> namesVideo(paths, cell)))
                .toList();
        Row header = above.stream()
                .filter(row -> known(row) > 0)
                .reduce((one, later) -> known(later) >= known(one) ? later : one)
                .orElse(new Row(0, List.of()));
        List<String> headings = header.headings();
        if (headings.isEmpty() && above.size() == written.size()) {
            throw ListColumns.missing(file);
        }
        int first = headings.isEmpty() ? above.size() : written.indexOf(header) + 1;
        if (headings.isEmpty() && first > 0) {
            LOG.warn(
                    "{}: no video is found above row {}, so the list begins there",
                    file,
                    written.get(first).number());
        }
        int start = headings.isEmpty() ? written.get(first).number() : header.number();
        // Under a heading that is not that of the videos, # begins a number or an id.
        boolean numbered =
                headings.size() > 1 && (headings.get(0).equals(ListRow.ID) || !ListColumns.isKnown(headings.get(0)));
        // Headings that FlowCut does not know still show that their columns are no bare times.
        Row named = headings.isEmpty()
                        && first > 0
                        && above.getLast().cells().size()
                                == written.get(first).cells().size()
                ? above.getLast()
                : header;
        List<String> names = named.headings();
        Map<String, String> spellings = new HashMap<>();
        named.cells().forEach(cell -> spellings.putIfAbsent(TextFile.heading(cell), cell));
        boolean decimalCommas = TextFile.separator(text) == ';' || hasDecimalCommas(written, names);
        for (Row row : all) {
            boolean comment = mayBeComment(paths, row)
                    && !(numbered
                            && row.cell(0).matches("#\\S+")
                            && !row.cell(1).isEmpty());
            if (row.number() >= start && !comment && !row.cells().equals(header.cells())) {
                rows.accept(new ListRow(file + " row " + row.number(), cells(row, names, decimalCommas), spellings));
            }
        }
    }

    private static boolean mayBeComment(ListPaths paths, Row row) {
        return row.cell(0).matches("#.+")
                && !paths.exists(row.cell(0))
                && row.cells().stream()
                        .skip(1)
                        .noneMatch(cell -> namesVideo(paths, cell) || ListColumns.isKnown(TextFile.heading(cell)));
    }

    private static long known(Row row) {
        return row.headings().stream().filter(ListColumns::isKnown).count();
    }

    /** The heading "videos" may well be the name of a folder beside the list. */
    private static boolean namesVideo(ListPaths paths, String cell) {
        if (cell.isEmpty() || ListColumns.isKnown(TextFile.heading(cell))) {
            return false;
        }
        String path = paths.withoutLabels(cell);
        return InputKind.of(path) == InputKind.VIDEO || ListPaths.looksLikeVideo(path) || paths.exists(path);
    }

    /** Whether any time shows that the commas of a table are decimal, as they are in all tables with semicolons. */
    private static boolean hasDecimalCommas(List<Row> rows, List<String> headings) {
        return IntStream.range(0, headings.size())
                .filter(column -> ListRange.isInSeconds(headings.get(column)))
                .anyMatch(column -> rows.stream()
                        .anyMatch(row -> DECIMAL_COMMA.matcher(row.cell(column)).matches()));
    }

    private static Map<String, JsonNode> cells(Row row, List<String> headings, boolean decimalCommas) {
        Map<String, JsonNode> cells = new LinkedHashMap<>();
        for (int column = 0; column < Math.max(row.cells().size(), headings.size()); column++) {
            String heading = column < headings.size() ? headings.get(column) : "";
            boolean own = !heading.isEmpty() && !cells.containsKey(heading);
            String cell = decimalCommas && ListRange.isInSeconds(heading)
                    ? row.cell(column).replace(',', '.')
                    : row.cell(column);
            cells.put(own ? heading : ListRow.unheaded(column), TextNode.valueOf(cell));
        }
        return cells;
    }
}
