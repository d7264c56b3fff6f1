package io.flowcut.activities.formats.export;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.select.Scans;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.parquet.ParquetReadOptions;
import org.apache.parquet.conf.PlainParquetConfiguration;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.simple.convert.GroupRecordConverter;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.parquet.io.ColumnIOFactory;
import org.apache.parquet.io.LocalInputFile;
import org.apache.parquet.io.RecordReader;
import org.apache.parquet.schema.MessageType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScanTableTest {
    @Test
    void eachSampleIsARowThatHasSecondsOnlyIfItsVideoHasTimestamps(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("scan.parquet");
        try (ScanTable table = new ScanTable(Files.newOutputStream(file))) {
            table.add("gate.mp4", Scans.of(1, ".a"), /* timed= */ true);
            table.add("yard.mp4", Scans.of(2, "."), /* timed= */ false);
        }

        assertThat(rows(file))
                .containsExactly(
                        "path: gate.mp4 shot: 0 frame: 10 seconds: 0.4 activity: 0.0 empty: true scene_change: 0.0",
                        "path: gate.mp4 shot: 0 frame: 35 seconds: 1.4 activity: 0.75 empty: false scene_change: 0.0",
                        "path: yard.mp4 shot: 0 frame: 10 activity: 0.0 empty: true scene_change: 0.0");
    }

    private static List<String> rows(Path file) throws IOException {
        ParquetReadOptions options =
                ParquetReadOptions.builder(new PlainParquetConfiguration()).build();
        try (ParquetFileReader reader = ParquetFileReader.open(new LocalInputFile(file), options)) {
            MessageType schema = reader.getFileMetaData().getSchema();
            RecordReader<Group> rows = new ColumnIOFactory()
                    .getColumnIO(schema)
                    .getRecordReader(reader.readNextRowGroup(), new GroupRecordConverter(schema));
            return Stream.generate(rows::read)
                    .limit(reader.getRecordCount())
                    .map(row -> row.toString().strip().replace('\n', ' '))
                    .toList();
        }
    }
}
