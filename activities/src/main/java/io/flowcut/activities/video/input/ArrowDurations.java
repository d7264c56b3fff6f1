package io.flowcut.activities.video.input;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.arrow.flatbuf.Duration;
import org.apache.arrow.flatbuf.Field;
import org.apache.arrow.flatbuf.Message;
import org.apache.arrow.flatbuf.Schema;
import org.apache.arrow.flatbuf.TimeUnit;
import org.apache.arrow.flatbuf.Type;

/** Parquet has no type for durations. So pandas and Polars store them as plain numbers, and note their unit in the table's Arrow schema. */
final class ArrowDurations {
    private static final String KEY = "ARROW:schema";
    /** A marker and a length come before the schema's message. */
    private static final int PREFIX_BYTES = 8;

    private ArrowDurations() {}

    /** By the path of each column of durations, the decimal places of a second that its numbers have. */
    static Map<List<String>, Integer> of(Map<String, String> metadata) {
        Map<List<String>, Integer> places = new HashMap<>();
        String encoded = metadata.get(KEY);
        if (encoded != null) {
            ByteBuffer bytes = ByteBuffer.wrap(Base64.getMimeDecoder().decode(encoded));
            // Early writers had no marker.
            bytes.position(bytes.getInt(0) == -1 ? PREFIX_BYTES : Integer.BYTES);
            Schema schema = (Schema) Message.getRootAsMessage(bytes).header(new Schema());
            for (int i = 0; i < schema.fieldsLength(); i++) {
                collect(schema.fields(i), List.of(), places);
            }
        }
        return places;
    }

    private static void collect(Field field, List<String> parents, Map<List<String>, Integer> places) {
        List<String> path =
                Stream.concat(parents.stream(), Stream.ofNullable(field.name())).toList();
        if (field.typeType() == Type.Duration) {
            places.put(
                    path,
                    switch (((Duration) field.type(new Duration())).unit()) {
                        case TimeUnit.SECOND -> 0;
                        case TimeUnit.MILLISECOND -> 3;
                        case TimeUnit.MICROSECOND -> 6;
                        default -> 9;
                    });
        }
        for (int i = 0; i < field.childrenLength(); i++) {
            collect(field.children(i), path, places);
        }
    }
}
