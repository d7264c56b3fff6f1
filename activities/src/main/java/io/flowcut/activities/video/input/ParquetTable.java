package io.flowcut.activities.video.input;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Throwables;
import io.flowcut.activities.base.step.StepStoppedException;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.SeekableFile;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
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
import org.apache.parquet.schema.Type;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The rows of a Parquet table that another program wrote. Columns of lists and of bytes are not read. */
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
                        "{}: the files inside this table are not read; videos must lie at the paths that it names",
                        file);
            }
            MessageType schema =
                    new MessageType("list", readable(reader.getFileMetaData().getSchema()));
            reader.setRequestedSchema(schema);
            long number = 0;
            for (PageReadStore pages = reader.readNextRowGroup(); pages != null; pages = reader.readNextRowGroup()) {
                RecordReader<Group> records = new ColumnIOFactory()
                        .getColumnIO(schema)
                        .getRecordReader(pages, new GroupRecordConverter(schema));
                for (long i = 0; i < pages.getRowCount(); i++) {
                    rows.accept(ListRow.ofJson(file + " row " + ++number, json(records.read())));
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

    private static boolean isPlain(PrimitiveType type) {
        LogicalTypeAnnotation meaning = type.getLogicalTypeAnnotation();
        return switch (type.getPrimitiveTypeName()) {
            case BINARY -> LogicalTypeAnnotation.stringType().equals(meaning);
            case INT32, INT64 -> meaning == null || meaning instanceof LogicalTypeAnnotation.IntLogicalTypeAnnotation;
            case FLOAT, DOUBLE, BOOLEAN -> true;
            case INT96, FIXED_LEN_BYTE_ARRAY -> false;
        };
    }

    private static ObjectNode json(Group row) {
        ObjectNode object = Json.COMPACT.createObjectNode();
        for (int i = 0; i < row.getType().getFieldCount(); i++) {
            Type field = row.getType().getType(i);
            if (row.getFieldRepetitionCount(i) == 0) {
                continue;
            }
            if (!field.isPrimitive()) {
                object.set(field.getName(), json(row.getGroup(i, 0)));
                continue;
            }
            String text = row.getValueToString(i, 0);
            switch (field.asPrimitiveType().getPrimitiveTypeName()) {
                case FLOAT, DOUBLE -> object.put(field.getName(), Double.parseDouble(text));
                default -> object.put(field.getName(), text);
            }
        }
        return object;
    }
}
