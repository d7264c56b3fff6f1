package io.flowcut.activities.assembly;

import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.output.packed.FrameRow;
import io.flowcut.activities.output.packed.PackedFolder;
import io.flowcut.activities.output.packed.PackedManifest;
import io.flowcut.activities.output.packed.SegmentRow;
import io.flowcut.activities.output.packed.TableReader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the segments of a packed output. */
final class PackedSegments implements SegmentSource {
    private final PackedManifest manifest;
    private final TableReader<SegmentRow> segments;
    private final TableReader<FrameRow> frames;
    private int video = -1;
    private List<SegmentRow> rows = List.of();
    private int row;

    PackedSegments(PackedFolder packed) {
        manifest = packed.manifest();
        segments = new TableReader<>(packed.files(), packed.root(), manifest, SegmentRow.TABLE);
        frames = new TableReader<>(packed.files(), packed.root(), manifest, FrameRow.TABLE);
    }

    @Override
    public List<String> classes() {
        return manifest.classes();
    }

    @Override
    public Optional<SegmentFile.Entry> next() {
        while (row == rows.size()) {
            if (video + 1 == manifest.videos().size()) {
                return Optional.empty();
            }
            rows = segments.rows(++video);
            row = 0;
        }
        Map<Integer, List<SegmentRow>> objects = new LinkedHashMap<>();
        SegmentRow first = rows.get(row);
        while (row < rows.size() && rows.get(row).segment() == first.segment()) {
            SegmentRow mask = rows.get(row++);
            objects.computeIfAbsent(mask.object(), any -> new ArrayList<>()).add(mask);
        }
        List<Integer> indices = objects.values().iterator().next().stream()
                .map(SegmentRow::frame)
                .toList();
        List<String> files = indices.stream()
                .map(manifest.videos().get(video).allFrames(frames.rows(video))::get)
                .map(FrameRow::file)
                .toList();
        Segment segment =
                new Segment(indices, objects.values().stream().map(this::object).toList());
        return Optional.of(new SegmentFile.Entry(first.video(), files, segment));
    }

    private Segment.SegmentObject object(List<SegmentRow> masks) {
        PackedManifest.Video size = manifest.videos().get(video);
        List<Rle> pixels = masks.stream()
                .map(mask -> Rle.parse(size.width(), size.height(), mask.counts()))
                .toList();
        return new Segment.SegmentObject(
                masks.get(0).score(), pixels, masks.get(0).className());
    }
}
