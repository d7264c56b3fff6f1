package io.flowcut.activities.output.packed;

import com.google.common.io.CountingOutputStream;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.SeekableFile;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import org.apache.parquet.ParquetReadOptions;
import org.apache.parquet.column.page.PageReadStore;
import org.apache.parquet.conf.PlainParquetConfiguration;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.simple.convert.GroupRecordConverter;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.parquet.hadoop.ParquetWriter;
import org.apache.parquet.hadoop.example.ExampleParquetWriter;
import org.apache.parquet.hadoop.metadata.BlockMetaData;
import org.apache.parquet.io.ColumnIOFactory;
import org.apache.parquet.io.DelegatingPositionOutputStream;
import org.apache.parquet.io.OutputFile;
import org.apache.parquet.io.PositionOutputStream;
import org.apache.parquet.io.RecordReader;
import org.apache.parquet.schema.MessageType;

/** Writes and reads Parquet without Hadoop. Columns have dictionaries, and are not compressed, so that every release reads them. */
public final class ParquetFiles {
    /** Bytes of a row group, which is all that a writer or a reader holds in memory. */
    static final int ROW_GROUP = 4 << 20;

    private ParquetFiles() {}

    /** @param dictionaryBytes a column whose dictionary grows beyond this goes on without it */
    public static ParquetWriter<Group> writer(OutputStream out, MessageType schema, int dictionaryBytes)
            throws IOException {
        return ExampleParquetWriter.builder(new StreamFile(new CountingOutputStream(out)))
                .withConf(new PlainParquetConfiguration())
                .withType(schema)
                .withRowGroupSize((long) ROW_GROUP)
                .withDictionaryPageSize(dictionaryBytes)
                .build();
    }

    /** Consecutive rows, from the one with the number {@code first}. */
    record RowGroup<T>(long first, List<T> rows) {
        boolean has(long row) {
            return row >= first && row < first + rows.size();
        }
    }

    /**
     * Reads the row group that has a row, and verifies the checksums of its pages.
     *
     * @param rows how many the file must have
     * @throws FlowCutException of type BadInput when the file is missing or damaged
     */
    static <T> RowGroup<T> read(FileSystem files, Location file, PackedTable<T> table, long rows, long row) {
        long size = files.stat(file)
                .orElseThrow(() -> FlowCutException.badInput(file, "missing; label again"))
                .size();
        ParquetReadOptions options = ParquetReadOptions.builder(new PlainParquetConfiguration())
                .usePageChecksumVerification()
                .build();
        try (ParquetFileReader reader = ParquetFileReader.open(new SeekableFile(files, file, size), options)) {
            if (reader.getRecordCount() != rows) {
                throw FlowCutException.badInput(
                        file,
                        "has " + reader.getRecordCount() + " rows, but the manifest says " + rows + "; label again");
            }
            List<BlockMetaData> groups = reader.getRowGroups();
            int index = 0;
            long first = 0;
            while (first + groups.get(index).getRowCount() <= row) {
                first += groups.get(index++).getRowCount();
            }
            try (PageReadStore pages = reader.readRowGroup(index)) {
                return new RowGroup<>(
                        first, decode(pages, reader.getFileMetaData().getSchema(), table));
            }
        } catch (FlowCutException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            // The library reports damage by exceptions of many types.
            throw new FlowCutException(
                    ErrorType.BAD_INPUT,
                    file + ": damaged; label again: " + FlowCutException.oneLine(e.getMessage()),
                    e);
        }
    }

    private static <T> List<T> decode(PageReadStore pages, MessageType columns, PackedTable<T> table) {
        RecordReader<Group> records =
                new ColumnIOFactory().getColumnIO(columns).getRecordReader(pages, new GroupRecordConverter(columns));
        List<T> rows = new ArrayList<>();
        while (rows.size() < pages.getRowCount()) {
            rows.add(table.decoder().apply(records.read()));
        }
        return rows;
    }

    private record StreamFile(CountingOutputStream out) implements OutputFile {
        @Override
        public PositionOutputStream create(long blockSize) {
            return new DelegatingPositionOutputStream(out) {
                @Override
                public long getPos() {
                    return out.getCount();
                }
            };
        }

        @Override
        public PositionOutputStream createOrOverwrite(long blockSize) {
            return create(blockSize);
        }

        @Override
        public boolean supportsBlockSize() {
            return false;
        }

        @Override
        public long defaultBlockSize() {
            return 0;
        }
    }
}
