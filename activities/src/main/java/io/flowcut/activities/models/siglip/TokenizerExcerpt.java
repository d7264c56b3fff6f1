package io.flowcut.activities.models.siglip;

import static io.flowcut.workflows.error.FlowCutException.missingModel;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The part of a tokenizer.json that some texts need. SigLIP 2's whole tokenizer takes 600 MB of memory, and byte-pair encoding only ever
 * forms tokens that occur in its text, so the others and their merges can be left out without changing an id.
 */
record TokenizerExcerpt(JsonParser in, String text) {
    /** What the tokenizer turns a space into. */
    private static final char SPACE = '\u2581';

    /**
     * A tokenizer.json that gives these texts the same ids as the file does.
     *
     * @throws FlowCutException of type MissingModel when the file cannot be read
     */
    static byte[] of(Path file, List<String> texts) {
        // Jackson would keep each of the vocabulary's 256,000 keys for later.
        JsonFactory json = JsonFactory.builder()
                .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                .build();
        try (JsonParser in = json.createParser(file.toFile())) {
            in.nextToken();
            String text = String.join("\n", texts).replace(' ', SPACE);
            return Json.COMPACT.writeValueAsBytes(new TokenizerExcerpt(in, text).object());
        } catch (IOException e) {
            throw missingModel(file, "not a tokenizer: " + e.getMessage(), e);
        }
    }

    private JsonNode object() throws IOException {
        ObjectNode kept = Json.COMPACT.createObjectNode();
        for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
            JsonToken value = in.nextToken();
            if (name.equals("model")) {
                kept.set(name, object());
            } else if (name.equals("vocab") && value == JsonToken.START_OBJECT) {
                kept.set(name, vocabulary());
            } else if (name.equals("merges") && value == JsonToken.START_ARRAY) {
                kept.set(name, merges());
            } else {
                kept.set(name, Json.COMPACT.readTree(in));
            }
        }
        return kept;
    }

    private JsonNode vocabulary() throws IOException {
        ObjectNode kept = Json.COMPACT.createObjectNode();
        for (String token = in.nextFieldName(); token != null; token = in.nextFieldName()) {
            int id = in.nextIntValue(-1);
            // Special tokens, and the bytes that stand for unknown characters, look like <eos> and <0xF0>.
            if (token.startsWith("<") || text.contains(token)) {
                kept.put(token, id);
            }
        }
        return kept;
    }

    /** A merge is a list of two tokens, or in older files one text with a space between them. */
    private JsonNode merges() throws IOException {
        ArrayNode kept = Json.COMPACT.createArrayNode();
        while (in.nextToken() != JsonToken.END_ARRAY) {
            JsonNode merge = Json.COMPACT.readTree(in);
            String pair = merge.path(0).asText() + merge.path(1).asText();
            if (text.contains(merge.isArray() ? pair : merge.asText().replace(" ", ""))) {
                kept.add(merge);
            }
        }
        return kept;
    }
}
