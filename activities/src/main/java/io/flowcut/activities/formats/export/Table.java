package io.flowcut.activities.formats.export;

import static org.apache.parquet.schema.LogicalTypeAnnotation.stringType;

import com.google.common.io.Closer;
import io.flowcut.activities.output.CsvWriter;
import io.flowcut.activities.output.packed.ParquetFiles;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.simple.SimpleGroup;
import org.apache.parquet.hadoop.ParquetWriter;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.apache.parquet.schema.Type;
import org.apache.parquet.schema.Types;
import org.jspecify.annotations.Nullable;

/** The columns of a table, and the CSV and Parquet files that its rows go to, one at a time. Null and NaN are empty cells. The files are whole once it is closed. */
final class Table<T> implements Closeable {

    private final List<Type> types = new ArrayList<>();
    private final List<Function<T, @Nullable Object>> cells = new ArrayList<>();
    private final List<Format> formats = new ArrayList<>();
    private final Closer closer = Closer.create();

    private interface Format {
        void write(List<@Nullable Object> row) throws IOException;
    }

    Table<T> text(String name, Function<T, @Nullable String> cell) {
        Type text = Types.optional(PrimitiveTypeName.BINARY).as(stringType()).named(name);
        return add(text, cell::apply);
    }

    Table<T> flag(String name, Function<T, Boolean> cell) {
        return add(Types.optional(PrimitiveTypeName.BOOLEAN).named(name), cell::apply);
    }

    Table<T> whole(String name, Function<T, @Nullable Number> cell) {
        return add(Types.optional(PrimitiveTypeName.INT64).named(name), row -> {
            Number value = cell.apply(row);
            return value == null ? null : value.longValue();
        });
    }

    Table<T> number(String name, ToDoubleFunction<T> cell) {
        return add(Types.optional(PrimitiveTypeName.DOUBLE).named(name), row -> rounded(cell.applyAsDouble(row)));
    }

    private Table<T> add(Type type, Function<T, @Nullable Object> cell) {
        types.add(type);
        cells.add(cell);
        return this;
    }

    /** To six digits whatever the unit, and to no less than thousandths, which a time late in a recording needs. */
    private static @Nullable Double rounded(double value) {
        if (!Double.isFinite(value)) {
            return null;
        }
        double steps = 1e3;
        while (Math.abs(value) * steps < 1e5 && steps < 1e15) {
            steps *= 10;
        }
        return Math.rint(value * steps) / steps + 0.0;
    }

    /** @param ascii whether all text is; Excel reads other text as UTF-8 only after a byte order mark */
    void toCsv(OutputStream out, boolean ascii) throws IOException {
        out.write((ascii ? "" : "\uFEFF").getBytes(StandardCharsets.UTF_8));
        CsvWriter csv = closer.register(new CsvWriter(out));
        csv.write(types.stream().map(Type::getName).map(CsvWriter::asText).toList());
        Map<String, String> texts = new HashMap<>();
        formats.add(row -> {
            List<String> line = new ArrayList<>(row.size());
            for (Object value : row) {
                line.add(
                        value instanceof String text
                                ? texts.computeIfAbsent(text, CsvWriter::asText)
                                : Objects.toString(value, ""));
            }
            csv.write(line);
        });
    }

    void toParquet(OutputStream out) throws IOException {
        MessageType schema = new MessageType("table", types);
        ParquetWriter<Group> parquet = ParquetFiles.writer(out, schema, 1 << 15);
        closer.register(parquet);
        formats.add(row -> {
            Group group = new SimpleGroup(schema);
            for (int i = 0; i < row.size(); i++) {
                Object value = row.get(i);
                if (value instanceof Double number) {
                    group.add(i, number);
                } else if (value instanceof Long whole) {
                    group.add(i, whole);
                } else if (value instanceof Boolean flag) {
                    group.add(i, flag);
                } else if (value instanceof String text) {
                    group.add(i, text);
                }
            }
            parquet.write(group);
        });
    }

    void write(T row) throws IOException {
        List<@Nullable Object> values = new ArrayList<>(cells.size());
        cells.forEach(cell -> values.add(cell.apply(row)));
        for (Format format : formats) {
            format.write(values);
        }
    }

    @Override
    public void close() throws IOException {
        closer.close();
    }
}
