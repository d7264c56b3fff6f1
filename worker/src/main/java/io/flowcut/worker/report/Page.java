package io.flowcut.worker.report;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.io.Resources;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import org.apache.commons.lang3.function.FailableConsumer;

/**
 * An HTML page that holds its style, its script and its data in one file.
 *
 * @param styles the names of its style sheets, separated by spaces
 * @param modules the names of its JavaScript modules, each after those that it imports
 */
record Page(String template, String styles, String modules) {
    private static final ObjectMapper JSON =
            new ObjectMapper(new JsonFactory().setCharacterEscapes(new ScriptSafeEscapes()));

    /** @param data writes one JSON value */
    void write(OutputStream out, FailableConsumer<JsonGenerator, IOException> data) throws IOException {
        String[] around = resource(template)
                .replace("@@CSS@@", joined(styles, ".css"))
                .replace("@@SCRIPT@@", joined(modules, ".js").replaceAll("(?m)^import [^;]*;$", ""))
                .split("@@DATA@@", 2);
        Writer writer = new OutputStreamWriter(out, StandardCharsets.UTF_8);
        try (JsonGenerator json = JSON.createGenerator(writer.append(around[0]))) {
            data.accept(json);
            json.writeRaw(around[1]);
        }
    }

    private static String joined(String names, String ending) throws IOException {
        StringBuilder text = new StringBuilder();
        for (String name : names.split(" ", -1)) {
            text.append(resource(name + ending));
        }
        return text.toString();
    }

    static String resource(String name) throws IOException {
        return Resources.toString(Resources.getResource(Page.class, name), StandardCharsets.UTF_8);
    }

    /** Escapes the characters with which a text from outside could end the script element that holds the data. */
    private static final class ScriptSafeEscapes extends CharacterEscapes {
        @Override
        public int[] getEscapeCodesForAscii() {
            int[] escapes = standardAsciiEscapesForJSON();
            "<>&".chars().forEach(character -> escapes[character] = ESCAPE_CUSTOM);
            return escapes;
        }

        @Override
        public SerializableString getEscapeSequence(int character) {
            return new SerializedString(String.format("\\u%04x", character));
        }
    }
}
