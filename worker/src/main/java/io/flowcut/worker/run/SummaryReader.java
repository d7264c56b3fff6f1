package io.flowcut.worker.run;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.worker.report.RunSummary;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/** Reads run.json with its first video alone, since that of a large job does not fit into memory. */
final class SummaryReader {
    private SummaryReader() {}

    /** @return empty where the folder has none */
    static Optional<RunSummary> read(FileSystem files, Location folder) {
        Location file = folder.resolve(OutputNames.SUMMARY);
        return files.open(file).map(opened -> {
            try (InputStream in = opened;
                    JsonParser parser = Json.COMPACT.createParser(in)) {
                ObjectNode summary = Json.COMPACT.createObjectNode();
                parser.nextToken();
                for (String field = parser.nextFieldName(); field != null; field = parser.nextFieldName()) {
                    boolean list = parser.nextToken() == JsonToken.START_ARRAY;
                    summary.set(field, list && field.equals("videos") ? first(parser) : parser.readValueAsTree());
                }
                return Json.COMPACT.treeToValue(summary, RunSummary.class);
            } catch (IOException e) {
                throw FlowCutException.badInput(file, "not that of flowcut label: " + e.getMessage());
            }
        });
    }

    private static JsonNode first(JsonParser list) throws IOException {
        ArrayNode first = Json.COMPACT.createArrayNode();
        while (list.nextToken() == JsonToken.START_OBJECT) {
            if (first.isEmpty()) {
                first.add(list.<JsonNode>readValueAsTree());
            } else {
                list.skipChildren();
            }
        }
        return first;
    }
}
