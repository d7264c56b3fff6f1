package io.flowcut.activities.output.packed;

import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.workflows.video.Bisection;
import java.util.List;
import java.util.function.ToLongFunction;

/** Reads the rows of a table video by video, on a disk or in S3. It keeps two row groups in memory, and no file open. Thread-safe. */
public final class TableReader<T> {
    private final FileSystem files;
    private final Location folder;
    private final PackedTable<T> table;
    private final List<PackedManifest.Part> parts;
    private final long[] partStarts;
    private final long[] videoStarts;
    private ParquetFiles.RowGroup<T> recent = new ParquetFiles.RowGroup<>(0, List.of());

    /** Neighbouring frames are asked for in turn, and may lie in two groups. */
    private ParquetFiles.RowGroup<T> earlier = recent;

    public TableReader(FileSystem files, Location folder, PackedManifest manifest, PackedTable<T> table) {
        this.files = files;
        this.folder = folder;
        this.table = table;
        parts = manifest.parts().stream()
                .filter(part -> part.isOf(table.name()))
                .toList();
        partStarts = starts(parts, PackedManifest.Part::rows);
        videoStarts = starts(manifest.videos(), video -> video.rows(table.name()));
    }

    private static <E> long[] starts(List<E> all, ToLongFunction<E> rows) {
        long[] starts = new long[all.size() + 1];
        for (int i = 0; i < all.size(); i++) {
            starts[i + 1] = starts[i] + rows.applyAsLong(all.get(i));
        }
        return starts;
    }

    /** The rows of the video with this index in the manifest. Each is read when it is asked for, best in order. */
    public List<T> rows(int video) {
        return new ComputedList<>(
                Math.toIntExact(videoStarts[video + 1] - videoStarts[video]), i -> row(videoStarts[video] + i));
    }

    private synchronized T row(long row) {
        if (!recent.has(row)) {
            ParquetFiles.RowGroup<T> wanted = earlier.has(row) ? earlier : read(row);
            earlier = recent;
            recent = wanted;
        }
        return recent.rows().get((int) (row - recent.first()));
    }

    private ParquetFiles.RowGroup<T> read(long row) {
        int index = Bisection.count(parts.size(), i -> partStarts[i] <= row) - 1;
        PackedManifest.Part part = parts.get(index);
        var group = ParquetFiles.read(files, folder.resolve(part.path()), table, part.rows(), row - partStarts[index]);
        return new ParquetFiles.RowGroup<>(partStarts[index] + group.first(), group.rows());
    }
}
