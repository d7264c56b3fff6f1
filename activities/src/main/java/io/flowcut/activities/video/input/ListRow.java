package io.flowcut.activities.video.input;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.TextFile;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.net.URI;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A row of a list of videos, whichever format the list has.
 *
 * @param where names it in messages
 * @param cells by their headings, as {@link TextFile#heading} spells them
 * @param spellings how the list itself spells these headings
 */
record ListRow(String where, Map<String, JsonNode> cells, Map<String, String> spellings) {

    /** The heading of a line that has only a path. */
    static final String URI = "uri";

    static final String ID = "videoid";
    static final String PROMPTS = "prompts";
    static final String FOOTAGE = "footage";
    static final String FRAMES = "frames";
    static final String SPLIT = "split";
    static final String GROUP = "group";

    static ListRow ofPath(String where, String path) {
        return new ListRow(where, Map.of(URI, TextNode.valueOf(path)), Map.of());
    }

    /** What stands in for the heading of a column that has none. No real heading has a space. */
    static String unheaded(int column) {
        return "column " + (column + 1);
    }

    static boolean isUnheaded(String heading) {
        return heading.startsWith("column ");
    }

    /** A heading for a message. */
    String written(String heading) {
        return ListPaths.quoted(spellings.getOrDefault(heading, heading));
    }

    /** A member of an inner object is headed by both names, such as {@code videopath}. */
    static ListRow ofJson(String where, JsonNode object) {
        Map<String, JsonNode> cells = new LinkedHashMap<>();
        Map<String, String> spellings = new HashMap<>();
        for (Map.Entry<String, JsonNode> member : object.properties()) {
            String heading = TextFile.heading(member.getKey());
            spellings.putIfAbsent(heading, member.getKey());
            if (member.getValue().isObject() && !ListColumns.describesVideo(heading)) {
                member.getValue()
                        .properties()
                        .forEach(inner ->
                                cells.putIfAbsent(heading + TextFile.heading(inner.getKey()), inner.getValue()));
            } else {
                cells.putIfAbsent(heading, member.getValue());
            }
        }
        return new ListRow(where, cells, spellings);
    }

    /** Tables of numbers have NaN in a blank cell. */
    private static boolean isBlank(String text) {
        return text.isBlank() || text.equals("NaN") || text.equals("nan");
    }

    Optional<JsonNode> value(String heading) {
        return Optional.ofNullable(cells.get(heading))
                .filter(value -> value.isContainerNode()
                        ? !value.isEmpty() || heading.equals(FRAMES)
                        : !value.isNull() && !isBlank(value.asText()));
    }

    /** Empty where the cell is blank, a list or an object. */
    Optional<String> text(String heading) {
        return value(heading).filter(JsonNode::isValueNode).map(ListRow::text);
    }

    private static String text(JsonNode value) {
        return value.isNumber() && Double.isFinite(value.doubleValue())
                ? value.decimalValue().stripTrailingZeros().toPlainString()
                : value.asText();
    }

    /** The text of a cell, where a list or an object is a fault of the row. */
    Optional<String> single(String heading) {
        if (value(heading).filter(JsonNode::isContainerNode).isPresent()) {
            throw FlowCutException.badInput(where, heading + " is not a single value");
        }
        return text(heading);
    }

    /** A spreadsheet's cell holds a list or an object as text. */
    Optional<JsonNode> json(String heading) {
        return value(heading).map(value -> {
            try {
                return value.asText().matches("(?s)\\[.*]|\\{.*}") ? Json.COMPACT.readTree(value.asText()) : value;
            } catch (JsonProcessingException e) {
                throw new FlowCutException(ErrorType.BAD_INPUT, where + ": " + heading + " is not JSON", e);
            }
        });
    }

    /** Rectangles or mask images as the settings spell them. A rectangle may be a list of numbers. */
    String shapes(String heading, JsonNode value) {
        if (value.isObject()) {
            throw FlowCutException.badInput(
                    where, heading + " is an object; expected X,Y,WIDTH,HEIGHT, or a mask image");
        }
        List<String> parts =
                value.valueStream().map(part -> shapes(heading, part)).toList();
        return value.isArray()
                ? String.join(parts.stream().allMatch(part -> part.matches("[-\\d.]+%?")) ? "," : ";", parts)
                : text(value);
    }
}
