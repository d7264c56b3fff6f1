package io.flowcut.activities.video.input;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.flowcut.activities.base.storage.TextFile;
import io.flowcut.activities.base.storage.TextFile.Row;
import io.flowcut.workflows.error.FlowCutException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The rows of a list from a spreadsheet. It may have titles above its headings, or no headings at all. */
final class VideoTable {

    private static final Logger LOG = LoggerFactory.getLogger(VideoTable.class);

    private VideoTable() {}

    /** @throws FlowCutException of type BadInput when it has neither a known heading nor a video */
    static void read(ListPaths paths, byte[] content, Consumer<ListRow> rows) {
        String file = paths.list().toString();
        List<Row> all = TextFile.rowsDespiteQuotes(file, TextFile.text(file, content));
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
        for (Row row : all) {
            boolean comment = mayBeComment(paths, row)
                    && !(numbered
                            && row.cell(0).matches("#\\S+")
                            && !row.cell(1).isEmpty());
            if (row.number() >= start && !comment && !row.cells().equals(header.cells())) {
                rows.accept(new ListRow(file + " row " + row.number(), cells(row, headings)));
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

    private static Map<String, JsonNode> cells(Row row, List<String> headings) {
        Map<String, JsonNode> cells = new LinkedHashMap<>();
        for (int column = 0; column < Math.max(row.cells().size(), headings.size()); column++) {
            String heading = column < headings.size() ? headings.get(column) : "";
            boolean own = !heading.isEmpty() && !cells.containsKey(heading);
            cells.put(own ? heading : "column " + (column + 1), TextNode.valueOf(row.cell(column)));
        }
        return cells;
    }
}
