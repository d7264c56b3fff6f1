package io.flowcut.activities.output.packed;

import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.MessageTypeParser;

/**
 * A table of the packed layout, whose rows are {@code T}s. Users' queries depend on its columns.
 *
 * @param name that of the folder of its parts
 */
public record PackedTable<T>(
        String name, MessageType schema, BiConsumer<T, Group> encoder, Function<Group, T> decoder) {
    /** @param columns in Parquet's own notation */
    static <T> PackedTable<T> of(
            String name, String columns, BiConsumer<T, Group> encoder, Function<Group, T> decoder) {
        return new PackedTable<>(
                name, MessageTypeParser.parseMessageType("message table {" + columns + "}"), encoder, decoder);
    }
}
