package io.flowcut.activities.output.packed;

import io.flowcut.activities.base.storage.OutputNames;
import org.apache.parquet.example.data.Group;

/**
 * The mask of an object in a frame of a training segment. A mask is in several segments, and the column's dictionary stores it once.
 *
 * @param segment from 1 in each video
 * @param object from 1 in each segment
 */
public record SegmentRow(
        String video, int segment, int object, int frame, String className, double score, String counts) {
    private static final String COLUMNS = """
            required binary video (STRING);
            required int32 segment;
            required int32 object;
            required int32 frame;
            required binary class (STRING);
            required double score;
            required binary counts (STRING);
            """;

    public static final PackedTable<SegmentRow> TABLE =
            PackedTable.of(OutputNames.SEGMENT_TABLE, COLUMNS, SegmentRow::write, SegmentRow::read);

    private void write(Group row) {
        row.append("video", video)
                .append("segment", segment)
                .append("object", object)
                .append("frame", frame)
                .append("class", className)
                .append("score", score)
                .append("counts", counts);
    }

    private static SegmentRow read(Group row) {
        return new SegmentRow(
                row.getString("video", 0),
                row.getInteger("segment", 0),
                row.getInteger("object", 0),
                row.getInteger("frame", 0),
                row.getString("class", 0),
                row.getDouble("score", 0),
                row.getString("counts", 0));
    }
}
