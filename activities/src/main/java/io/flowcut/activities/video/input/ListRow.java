package io.flowcut.activities.video.input;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.flowcut.activities.base.storage.TextFile;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A row of a list of videos, whichever format the list has.
 *
 * @param where names it in messages
 * @param cells by their headings, as {@link TextFile#heading} spells them
 */
record ListRow(String where, Map<String, JsonNode> cells) {

    /** The heading of a line that has only a path. */
    static final String URI = "uri";

    static final String ID = "videoid";
    static final String PROMPTS = "prompts";
    static final String FOOTAGE = "footage";
    static final String FRAMES = "frames";

    static ListRow ofPath(String where, String path) {
        return new ListRow(where, Map.of(URI, TextNode.valueOf(path)));
    }

    /** A member of an inner object is headed by both names, such as {@code videopath}. */
    static ListRow ofJson(String where, JsonNode object) {
        Map<String, JsonNode> cells = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> member : object.properties()) {
            String heading = TextFile.heading(member.getKey());
            if (member.getValue().isObject() && !heading.equals(FOOTAGE)) {
                member.getValue()
                        .properties()
                        .forEach(inner ->
                                cells.putIfAbsent(heading + TextFile.heading(inner.getKey()), inner.getValue()));
            } else {
                cells.putIfAbsent(heading, member.getValue());
            }
        }
        return new ListRow(where, cells);
    }

    Optional<JsonNode> value(String heading) {
        return Optional.ofNullable(cells.get(heading)).filter(value -> !value.isNull());
    }

    /** Empty where the cell is blank, a list or an object. Tables of numbers have NaN in a blank cell. */
    Optional<String> text(String heading) {
        return value(heading)
                .filter(value -> !value.isNumber() || Double.isFinite(value.doubleValue()))
                .map(value -> value.isNumber()
                        ? value.decimalValue().stripTrailingZeros().toPlainString()
                        : value.asText())
                .filter(text -> !text.isBlank());
    }
}
