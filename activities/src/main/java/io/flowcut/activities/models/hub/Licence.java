package io.flowcut.activities.models.hub;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The word for a model's licence, from its card: the hub gives the card's head as JSON, the cache has the card itself. */
final class Licence {
    static final String CARD = "README.md";

    private static final String UNKNOWN = "unknown";
    private static final Pattern HEAD =
            Pattern.compile("\\A\\s*---\\R(.*?)^---\\s*$", Pattern.DOTALL | Pattern.MULTILINE);
    /** One word, or the first of a list. */
    private static final Pattern WORD =
            Pattern.compile("^license:\\s*(?:-\\s+|\\[\\s*)?[\"']?([A-Za-z0-9][A-Za-z0-9.+-]*)", Pattern.MULTILINE);

    private Licence() {}

    static String of(JsonNode head) {
        JsonNode word = head.path("license");
        String text = (word.isArray() ? word.path(0) : word).asText("");
        return text.isBlank() ? UNKNOWN : text.strip();
    }

    /** @param card need not be there */
    static String of(Path card) {
        if (!Files.isRegularFile(card)) {
            return UNKNOWN;
        }
        try {
            Matcher head = HEAD.matcher(Files.readString(card));
            Matcher word = WORD.matcher(head.find() ? head.group(1) : "");
            return word.find() ? word.group(1) : UNKNOWN;
        } catch (IOException e) {
            // A card that is no text says nothing of a licence.
            return UNKNOWN;
        }
    }
}
