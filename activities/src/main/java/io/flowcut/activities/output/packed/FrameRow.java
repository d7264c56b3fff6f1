package io.flowcut.activities.output.packed;

import io.flowcut.activities.base.storage.OutputNames;
import org.apache.parquet.example.data.Group;

/**
 * A frame of a video, with or without masks.
 *
 * @param name that of its image without the ending, or else its number
 */
public record FrameRow(String video, int frame, String name, boolean labelled) {
    private static final String COLUMNS = """
            required binary video (STRING);
            required int32 frame;
            required binary name (STRING);
            required boolean labelled;
            """;

    public static final PackedTable<FrameRow> TABLE =
            PackedTable.of(OutputNames.FRAME_TABLE, COLUMNS, FrameRow::write, FrameRow::read);

    /** As in YouTube-VIS, where every frame is a JPEG in its video's folder. */
    public String file() {
        return video + "/" + name + ".jpg";
    }

    private void write(Group row) {
        row.append("video", video).append("frame", frame).append("name", name).append("labelled", labelled);
    }

    private static FrameRow read(Group row) {
        return new FrameRow(
                row.getString("video", 0),
                row.getInteger("frame", 0),
                row.getString("name", 0),
                row.getBoolean("labelled", 0));
    }
}
