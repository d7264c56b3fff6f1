package io.flowcut.activities.collection;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.activities.output.packed.FrameRow;
import io.flowcut.activities.output.packed.MaskRow;
import io.flowcut.activities.output.packed.PackedFolder;
import io.flowcut.activities.output.packed.PackedManifest;
import io.flowcut.activities.output.packed.SegmentRow;
import io.flowcut.activities.output.packed.TableReader;
import io.flowcut.workflows.error.FlowCutException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the tables of the packed layout back. */
final class PackedReadBack implements LabelReadBack {
    private final Location file;
    private final PackedManifest manifest;
    private final Map<String, Integer> indices = new HashMap<>();
    private final TableReader<MaskRow> masks;
    private final TableReader<FrameRow> frames;
    private final TableReader<SegmentRow> segments;

    PackedReadBack(PackedFolder folder) {
        file = folder.root().resolve(OutputNames.PACKED);
        manifest = folder.manifest();
        manifest.videos().forEach(video -> indices.put(video.id(), indices.size()));
        masks = new TableReader<>(folder.files(), folder.root(), manifest, MaskRow.TABLE);
        frames = new TableReader<>(folder.files(), folder.root(), manifest, FrameRow.TABLE);
        segments = new TableReader<>(folder.files(), folder.root(), manifest, SegmentRow.TABLE);
    }

    @Override
    public List<String> classes() {
        return manifest.classes();
    }

    @Override
    public Labels of(SourceVideo video) {
        Integer index = indices.get(video.videoId());
        if (index == null) {
            throw FlowCutException.badInput(file, "lacks the video " + video.videoId() + ", which run.json lists");
        }
        return new Labels(
                manifest.videos().get(index).allFrames(frames.rows(index)).stream()
                        .map(FrameRow::name)
                        .toList(),
                grouped(masks.rows(index), MaskRow::track)
                        .map(PackedReadBack::track)
                        .toList(),
                grouped(segments.rows(index), SegmentRow::segment)
                        .map(rows -> segment(rows, video))
                        .toList());
    }

    private static <T> Stream<List<T>> grouped(List<T> rows, Function<T, Integer> number) {
        return rows.stream()
                .collect(Collectors.groupingBy(number, LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream();
    }

    private static Track track(List<MaskRow> rows) {
        MaskRow first = rows.get(0);
        List<TrackMask> own = rows.stream().map(MaskRow::mask).toList();
        return new Track(first.track(), first.score(), own, LabelReadBack.named(first.named()), first.parent());
    }

    private static Segment segment(List<SegmentRow> rows, SourceVideo video) {
        List<List<SegmentRow>> objects = grouped(rows, SegmentRow::object).toList();
        return new Segment(
                objects.get(0).stream().map(SegmentRow::frame).toList(),
                objects.stream().map(own -> object(own, video)).toList());
    }

    private static Segment.SegmentObject object(List<SegmentRow> rows, SourceVideo video) {
        List<Rle> pixels = rows.stream()
                .map(row -> Rle.parse(video.width(), video.height(), row.counts()))
                .toList();
        return new Segment.SegmentObject(
                rows.get(0).score(), pixels, rows.get(0).className());
    }

    @Override
    public void close() {}
}
