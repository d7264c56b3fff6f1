package io.flowcut.activities.storage;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;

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
        try {
            return COMPACT.writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(value.getClass().getSimpleName() + " cannot be written as JSON", e);
        }
    }
}
