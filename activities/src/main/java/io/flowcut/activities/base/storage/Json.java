package io.flowcut.activities.base.storage;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.apache.commons.lang3.function.FailableFunction;

/** JSON as the program writes it where nothing else is asked of it. */
public final class Json {
    /** On one line. */
    public static final JsonMapper COMPACT =
            JsonMapper.builder().addModule(new Jdk8Module()).build();

    /** For people to read. */
    public static final JsonMapper READABLE =
            COMPACT.rebuild().enable(SerializationFeature.INDENT_OUTPUT).build();

    private Json() {}

    /** One of the program's own objects on one line. */
    public static String text(Object value) {
        return write(value, COMPACT::writeValueAsString);
    }

    /** An object as a line of a file of JSON lines: in UTF-8, and with a newline. */
    public static byte[] line(Object value) {
        return (text(value) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /** The content of a file for people to read. */
    public static byte[] readable(Object value) {
        return (write(value, READABLE::writeValueAsString) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /** The content of an artifact. Unlike {@link #text}, it escapes characters beyond 16 bits, and digests depend on that. */
    public static byte[] bytes(Object value) {
        return write(value, COMPACT::writeValueAsBytes);
    }

    /** Reads back what this process wrote. */
    public static <T> T own(byte[] json, Class<T> type) {
        try {
            return COMPACT.readValue(json, type);
        } catch (IOException e) {
            throw new IllegalStateException(type.getSimpleName() + " that this process wrote cannot be read", e);
        }
    }

    /** Hands over the objects in a file of JSON lines, and closes it. An object that lacks a field counts as damaged. */
    public static <T> void readLines(InputStream in, Class<T> type, Consumer<T> action) throws IOException {
        try (in;
                MappingIterator<T> lines = complete(type).readValues(in)) {
            while (lines.hasNextValue()) {
                action.accept(lines.nextValue());
            }
        }
    }

    /** A reader that refuses an object which lacks a field. */
    public static ObjectReader complete(Class<?> type) {
        return COMPACT.readerFor(type).with(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);
    }

    private static <T> T write(Object value, FailableFunction<Object, T, JsonProcessingException> writer) {
        try {
            return writer.apply(value);
        } catch (JsonProcessingException e) {
            throw unwritable(value, e);
        }
    }

    static IllegalStateException unwritable(Object value, JsonProcessingException e) {
        return new IllegalStateException(value.getClass().getSimpleName() + " cannot be written as JSON", e);
    }
}
