package io.flowcut.activities.models.detector;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.models.layers.OnnxSignature;
import io.flowcut.activities.models.store.DetectorCard;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** The class names that an exporter wrote into the metadata of its graph. */
final class MetadataNames {
    private static final String RF_DETR = "rfdetr_inference";
    private static final String INDEX = "\\d{1,5}";

    /** A string of Python or JSON, with the index before it or the colon that makes it another kind of key. */
    private static final Pattern ENTRY =
            Pattern.compile("(?:(['\"]?)(" + INDEX + ")\\1\\s*:\\s*)?(['\"])((?:\\\\.|(?!\\3).)*+)\\3(\\s*:)?");

    /** By their indices, in the order in which they are written. */
    private final Map<Integer, String> names = new LinkedHashMap<>();

    MetadataNames(OnnxSignature graph) {
        rfDetr(graph).path("class_id_to_name").properties().stream()
                .filter(entry -> entry.getKey().matches(INDEX))
                .forEach(entry -> names.put(
                        Integer.valueOf(entry.getKey()), entry.getValue().asText()));
        if (names.isEmpty()) {
            // Ultralytics prints a dictionary of Python, in the order in which data.yaml has its keys.
            ENTRY.matcher(graph.says("names"))
                    .results()
                    .filter(entry -> entry.group(5) == null)
                    .forEach(entry -> names.put(
                            entry.group(2) == null ? names.size() : Integer.parseInt(entry.group(2)),
                            entry.group(4).replaceAll("\\\\(['\"\\\\])", "$1")));
        }
    }

    /** What RF-DETR says of its graph from version 1.13 on; a missing node for any other graph. */
    static JsonNode rfDetr(OnnxSignature graph) {
        try {
            return Json.COMPACT.readTree(graph.says(RF_DETR));
        } catch (JsonProcessingException e) {
            throw new Layout.Mismatch("its metadata " + RF_DETR + " is not JSON");
        }
    }

    /**
     * The names in the order of their indices; empty where there are none.
     *
     * @param least the number of indices, where the last ones may have no name
     */
    List<String> byIndex(int least) {
        int count = names.isEmpty() ? 0 : Math.max(least, Collections.max(names.keySet()) + 1);
        return IntStream.range(0, count)
                .mapToObj(index -> names.getOrDefault(index, DetectorCard.UNUSED))
                .toList();
    }

    /** The classes of a card by their indices. The cards of earlier releases list them as the metadata does, whatever its keys are. */
    List<String> ordered(List<String> card) {
        List<String> sorted = byIndex(0);
        return card.equals(List.copyOf(names.values())) && sorted.size() == card.size() ? sorted : card;
    }
}
