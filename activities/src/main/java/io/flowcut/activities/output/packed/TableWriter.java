package io.flowcut.activities.output.packed;

import com.google.common.collect.Iterators;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.output.OutputFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.Locale;
import java.util.Set;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.simple.SimpleGroup;
import org.apache.parquet.hadoop.ParquetWriter;

/**
 * Writes the rows of a batch of videos as parts of the tables. A part appears when it is whole.
 *
 * @param batch begins the name of each part
 * @param finished the paths of parts that need not be written again
 */
public record TableWriter(OutputFolder output, String batch, int rowsOfPart, Set<String> finished) {
    /** Takes as many of the rows as a part holds. */
    public <T> PackedManifest.Part writePart(PackedTable<T> table, int number, Iterator<T> rows) {
        String path = String.format(Locale.ROOT, "%s/%s-%04d.parquet", table.name(), batch, number);
        if (finished.contains(path)) {
            return new PackedManifest.Part(path, Iterators.advance(rows, rowsOfPart));
        }
        try (FileSystem.Draft draft = output.stage(path)) {
            ParquetWriter<Group> parquet = ParquetFiles.writer(draft.stream(), table.schema(), ParquetFiles.ROW_GROUP);
            int written = 0;
            for (; written < rowsOfPart && rows.hasNext(); written++) {
                Group group = new SimpleGroup(table.schema());
                table.encoder().accept(rows.next(), group);
                parquet.write(group);
            }
            parquet.close();
            draft.commit();
            return new PackedManifest.Part(path, written);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
