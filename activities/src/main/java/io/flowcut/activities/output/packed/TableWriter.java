package io.flowcut.activities.output.packed;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.output.OutputFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.simple.SimpleGroup;
import org.apache.parquet.hadoop.ParquetWriter;
import org.jspecify.annotations.Nullable;

/** Writes the rows of a batch of videos as parts of a table. A part appears when it is whole. Not thread-safe. */
public final class TableWriter<T> implements AutoCloseable {
    private final PackedTable<T> table;
    private final Target target;
    private final List<PackedManifest.Part> parts = new ArrayList<>();
    private FileSystem.@Nullable Draft draft;
    private @Nullable ParquetWriter<Group> parquet;
    private int inPart;
    private long rows;

    /**
     * @param batch begins the name of each part
     * @param finished the paths of parts that need not be written again
     */
    public record Target(OutputFolder output, String batch, int rowsOfPart, Set<String> finished) {}

    public TableWriter(PackedTable<T> table, Target target) {
        this.table = table;
        this.target = target;
    }

    public void write(T row) {
        try {
            if (inPart == 0) {
                beginPart();
            }
            if (parquet != null) {
                Group group = new SimpleGroup(table.schema());
                table.encoder().accept(row, group);
                parquet.write(group);
            }
            rows++;
            if (++inPart == target.rowsOfPart()) {
                endPart();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** How many it was given so far. */
    public long rows() {
        return rows;
    }

    /** Ends the last part. There is always one, since a query of a table without files fails. */
    public List<PackedManifest.Part> finish() throws IOException {
        if (rows == 0) {
            beginPart();
        }
        if (rows == 0 || inPart > 0) {
            endPart();
        }
        return parts;
    }

    private String path() {
        return String.format(Locale.ROOT, "%s/%s-%04d.parquet", table.name(), target.batch(), parts.size());
    }

    private void beginPart() throws IOException {
        if (!target.finished().contains(path())) {
            draft = target.output().stage(path());
            parquet = ParquetFiles.writer(draft.stream(), table.schema(), ParquetFiles.ROW_GROUP);
        }
    }

    private void endPart() throws IOException {
        if (parquet != null && draft != null) {
            parquet.close();
            draft.commit();
        }
        close();
        parts.add(new PackedManifest.Part(path(), inPart));
        inPart = 0;
    }

    /** Drops a part that is unfinished. */
    @Override
    public void close() {
        if (draft != null) {
            draft.close();
        }
        draft = null;
        parquet = null;
    }
}
