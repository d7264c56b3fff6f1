package io.flowcut.activities.formats.export;

import io.flowcut.activities.select.Scan;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;

/** Writes scans as a Parquet table with a row for each sample. The table is complete once this is closed. */
public final class ScanTable implements Closeable {
    private final Table<Row> table = new Table<Row>()
            .text("path", Row::path)
            .whole("shot", Row::shot)
            .whole("frame", row -> row.sample.frame())
            .number("seconds", row -> row.timed ? row.sample.seconds() : Double.NaN)
            .number("activity", row -> row.sample.activity())
            .flag("empty", row -> !row.sample.isActive())
            .number("scene_change", Row::sceneChange);

    private record Row(String path, int shot, Scan.Sample sample, double sceneChange, boolean timed) {}

    public ScanTable(OutputStream out) throws IOException {
        table.toParquet(out);
    }

    /**
     * Adds the rows of a recording.
     *
     * @param timed whether it has timestamps; otherwise, its rows have no seconds
     */
    public void add(String path, Scan scan, boolean timed) throws IOException {
        Scan.Sample last = null;
        for (int shot = 0; shot < scan.shots().size(); shot++) {
            for (Scan.Sample sample : scan.shots().get(shot).samples()) {
                table.write(new Row(
                        path, shot, sample, last == null ? 0 : last.scene().distance(sample.scene()), timed));
                last = sample;
            }
        }
    }

    @Override
    public void close() throws IOException {
        table.close();
    }
}
