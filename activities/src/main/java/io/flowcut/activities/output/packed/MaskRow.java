package io.flowcut.activities.output.packed;

import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackClass;
import io.flowcut.activities.objects.TrackMask;
import org.apache.parquet.example.data.Group;

/**
 * The mask of a track in a frame. The rows of a video are ordered by track, and then by frame.
 *
 * @param score that of the track
 * @param parent the track that it divided from; 0 where there is none
 * @param checked whether a person checked the track
 */
public record MaskRow(
        String video, int track, TrackClass named, double score, int parent, boolean checked, TrackMask mask) {
    private static final String COLUMNS = """
            required binary video (STRING);
            required int32 frame;
            required int32 track;
            required binary class (STRING);
            required double score;
            required double mask_score;
            optional double class_score;
            optional int32 parent;
            required boolean checked;
            required int32 box_x;
            required int32 box_y;
            required int32 box_width;
            required int32 box_height;
            required int32 area;
            required int32 height;
            required int32 width;
            required binary counts (STRING);
            required boolean filled;
            """;

    public static final PackedTable<MaskRow> TABLE =
            PackedTable.of(OutputNames.MASK_TABLE, COLUMNS, MaskRow::write, MaskRow::read);

    public static MaskRow of(String video, Track track, boolean checked, TrackMask mask) {
        TrackClass named = track.named() == null ? new TrackClass(track.className(), null) : track.named();
        return new MaskRow(video, track.id(), named, track.score(), track.parent(), checked, mask);
    }

    private void write(Group row) {
        Rle pixels = mask.mask();
        int[] box = pixels.boundingBox();
        row.append("video", video)
                .append("frame", mask.frame())
                .append("track", track)
                .append("class", named.name())
                .append("score", score)
                .append("mask_score", mask.score())
                .append("checked", checked)
                .append("box_x", box[0])
                .append("box_y", box[1])
                .append("box_width", box[2])
                .append("box_height", box[3])
                .append("area", Math.toIntExact(pixels.area()))
                .append("height", pixels.height())
                .append("width", pixels.width())
                .append("counts", pixels.compressed())
                .append("filled", mask.filled());
        if (named.score() != null) {
            row.add("class_score", named.score());
        }
        if (parent > 0) {
            row.add("parent", parent);
        }
    }

    private static MaskRow read(Group row) {
        Double classScore = row.getFieldRepetitionCount("class_score") == 0 ? null : row.getDouble("class_score", 0);
        Rle pixels = Rle.parse(row.getInteger("width", 0), row.getInteger("height", 0), row.getString("counts", 0));
        TrackMask mask = new TrackMask(row.getInteger("frame", 0), pixels, row.getDouble("mask_score", 0));
        boolean filled = row.getType().containsField("filled") && row.getBoolean("filled", 0);
        return new MaskRow(
                row.getString("video", 0),
                row.getInteger("track", 0),
                new TrackClass(row.getString("class", 0), classScore),
                row.getDouble("score", 0),
                row.getFieldRepetitionCount("parent") == 0 ? 0 : row.getInteger("parent", 0),
                row.getBoolean("checked", 0),
                filled ? mask.filledIn() : mask);
    }
}
