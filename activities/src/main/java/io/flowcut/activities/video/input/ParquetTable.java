package io.flowcut.activities.video.input;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.base.Throwables;
import io.flowcut.activities.base.step.StepStoppedException;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.SeekableFile;
import io.flowcut.activities.base.storage.TextFile;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.parquet.ParquetReadOptions;
import org.apache.parquet.column.page.PageReadStore;
import org.apache.parquet.conf.PlainParquetConfiguration;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.simple.convert.GroupRecordConverter;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.parquet.io.ColumnIOFactory;
import org.apache.parquet.io.RecordReader;
import org.apache.parquet.schema.GroupType;
import org.apache.parquet.schema.LogicalTypeAnnotation;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.PrimitiveType;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.apache.parquet.schema.Type;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The rows of a Parquet table that another program wrote. Columns that FlowCut knows, or that may hold times, are read whatever their type, and others only if they are plain. */
final class ParquetTable {

    private static final Logger LOG = LoggerFactory.getLogger(ParquetTable.class);

    /** A column of bytes that takes more than this for each row holds files, and not nulls. */
    private static final int EMBEDDED_BYTES = 256;

    private ParquetTable() {}

    /** @throws FlowCutException of type BadInput when it is damaged, or compressed in an unusual way */
    static void read(FileSystem files, Location file, Consumer<ListRow> rows) {
        long size = files.stat(file)
                .orElseThrow(() -> FlowCutException.badInput(file, "no such file"))
                .size();
        ParquetReadOptions options = ParquetReadOptions.builder(new PlainParquetConfiguration())
                .withCodecFactory(new ParquetCodecs())
                .build();
        try (ParquetFileReader reader = ParquetFileReader.open(new SeekableFile(files, file, size), options)) {
            if (embedsFiles(reader)) {
                LOG.warn(
                        "{}: the files inside this table are not read; videos must be stored at the paths that"
                                + " it lists",
                        file);
            }
            MessageType schema =
                    new MessageType("list", readable(reader.getFileMetaData().getSchema()));
            reader.setRequestedSchema(schema);
            Map<List<String>, Integer> durations =
                    ArrowDurations.of(reader.getFileMetaData().getKeyValueMetaData());
            long number = 0;
            for (PageReadStore pages = reader.readNextRowGroup(); pages != null; pages = reader.readNextRowGroup()) {
                RecordReader<Group> records = new ColumnIOFactory()
                        .getColumnIO(schema)
                        .getRecordReader(pages, new GroupRecordConverter(schema));
                for (long i = 0; i < pages.getRowCount(); i++) {
                    JsonNode row = json(records.read());
                    durations.forEach((path, places) -> toSeconds(row, path, places));
                    rows.accept(ListRow.ofJson(file + " row " + ++number, row));
                }
            }
        } catch (FlowCutException | StepStoppedException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            // The library reports damage by exceptions of many types.
            String cause = FlowCutException.oneLine(Throwables.getRootCause(e).getMessage());
            throw new FlowCutException(ErrorType.BAD_INPUT, file + ": cannot be read as Parquet: " + cause, e);
        }
    }

    private static void toSeconds(JsonNode row, List<String> path, int places) {
        JsonNode cell = row.path(path.get(0));
        if (path.size() > 1) {
            toSeconds(cell, path.subList(1, path.size()), places);
        } else if (cell.isTextual() && row instanceof ObjectNode object) {
            object.set(path.get(0), DecimalNode.valueOf(new BigDecimal(new BigInteger(cell.asText()), places)));
        }
    }

    private static boolean embedsFiles(ParquetFileReader reader) {
        return reader.getRowGroups().stream()
                .flatMap(group -> group.getColumns().stream())
                .anyMatch(column -> column.getPrimitiveType().getName().equals("bytes")
                        && column.getTotalSize() > EMBEDDED_BYTES * column.getValueCount());
    }

    /** The fields with one text, number or truth value, and the groups of such fields. */
    private static List<Type> readable(GroupType group) {
        List<Type> fields = new ArrayList<>();
        for (Type field : group.getFields()) {
            String heading = TextFile.heading(field.getName());
            if (ListColumns.isRead(heading) || (UnreadTimes.concerns(heading) && !holdsBytes(field))) {
                fields.add(field);
                continue;
            }
            if (field.isRepetition(Type.Repetition.REPEATED)) {
                continue;
            }
            if (!field.isPrimitive()) {
                List<Type> inner = readable(field.asGroupType());
                if (!inner.isEmpty()) {
                    fields.add(field.asGroupType().withNewFields(inner));
                }
            } else if (isPlain(field.asPrimitiveType())) {
                fields.add(field);
            }
        }
        return fields;
    }

    private static boolean holdsBytes(Type field) {
        return field.isPrimitive()
                ? field.asPrimitiveType().getPrimitiveTypeName() == PrimitiveTypeName.BINARY
                        && field.getLogicalTypeAnnotation() == null
                : field.asGroupType().getFields().stream().anyMatch(ParquetTable::holdsBytes);
    }

    private static boolean isPlain(PrimitiveType type) {
        LogicalTypeAnnotation meaning = type.getLogicalTypeAnnotation();
        return switch (type.getPrimitiveTypeName()) {
            case BINARY -> LogicalTypeAnnotation.stringType().equals(meaning);
            case INT32, INT64 -> meaning == null || meaning instanceof LogicalTypeAnnotation.IntLogicalTypeAnnotation;
            case FLOAT, DOUBLE, BOOLEAN -> true;
            case INT96, FIXED_LEN_BYTE_ARRAY -> false;
        };
    }

    private static JsonNode json(Group group) {
        ObjectNode object = Json.COMPACT.createObjectNode();
        for (int i = 0; i < group.getType().getFieldCount(); i++) {
            Type field = group.getType().getType(i);
            ArrayNode values = Json.COMPACT.createArrayNode();
            for (int k = 0; k < group.getFieldRepetitionCount(i); k++) {
                values.add(field.isPrimitive() ? value(group, i, k) : json(group.getGroup(i, k)));
            }
            object.set(field.getName(), field.isRepetition(Type.Repetition.REPEATED) ? values : values.get(0));
        }
        // A list is a group around a repeated group around each element.
        GroupType type = group.getType();
        boolean wraps = LogicalTypeAnnotation.listType().equals(type.getLogicalTypeAnnotation())
                || (type.isRepetition(Type.Repetition.REPEATED) && !(type instanceof MessageType));
        return wraps && object.size() == 1 ? object.elements().next() : object;
    }

    private static JsonNode value(Group group, int field, int index) {
        PrimitiveType type = group.getType().getType(field).asPrimitiveType();
        PrimitiveTypeName stored = type.getPrimitiveTypeName();
        LogicalTypeAnnotation meaning = type.getLogicalTypeAnnotation();
        String text = group.getValueToString(field, index);
        if (meaning instanceof LogicalTypeAnnotation.DecimalLogicalTypeAnnotation decimal) {
            boolean bytes = stored != PrimitiveTypeName.INT32 && stored != PrimitiveTypeName.INT64;
            BigInteger digits =
                    bytes ? new BigInteger(group.getBinary(field, index).getBytes()) : new BigInteger(text);
            return DecimalNode.valueOf(new BigDecimal(digits, decimal.getScale()));
        }
        if (meaning instanceof LogicalTypeAnnotation.TimeLogicalTypeAnnotation time) {
            int decimals = switch (time.getUnit()) {
                case MILLIS -> 3;
                case MICROS -> 6;
                case NANOS -> 9;
            };
            return DecimalNode.valueOf(new BigDecimal(new BigInteger(text), decimals));
        }
        return switch (stored) {
            case FLOAT, DOUBLE -> DoubleNode.valueOf(Double.parseDouble(text));
            // A date as a date, which no setting takes for a number.
            case INT32 -> TextNode.valueOf(type.stringifier().stringify(group.getInteger(field, index)));
            case INT64 -> TextNode.valueOf(type.stringifier().stringify(group.getLong(field, index)));
            case FIXED_LEN_BYTE_ARRAY -> TextNode.valueOf(type.stringifier().stringify(group.getBinary(field, index)));
            case BINARY, BOOLEAN, INT96 -> TextNode.valueOf(text);
        };
    }
}
