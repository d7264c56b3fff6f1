package io.flowcut.activities.label;

import io.flowcut.activities.formats.export.YouTubeVisWriter.RunLengths;
import io.flowcut.activities.objects.RecentMasks;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.output.packed.SegmentRow;
import io.flowcut.workflows.config.ClassNames;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A stored {@link Segment} with the text of its masks. */
record UnparsedSegment(List<Integer> frames, List<Instance> objects) {
    record Instance(
            double score, List<RunLengths> masks, @Nullable String category) {}

    Segment parse(RecentMasks recent) {
        List<Segment.SegmentObject> parsed = new ArrayList<>();
        for (Instance object : objects) {
            List<Rle> masks = object.masks().stream()
                    .map(mask -> recent.parse(mask.counts()))
                    .toList();
            parsed.add(new Segment.SegmentObject(object.score(), masks, object.category()));
        }
        return new Segment(frames, parsed);
    }

    /** As the packed layout has it. */
    List<SegmentRow> rows(String video, int number) {
        List<SegmentRow> rows = new ArrayList<>();
        for (int i = 0; i < objects.size(); i++) {
            Instance object = objects.get(i);
            String name = object.category() == null ? ClassNames.NONE : object.category();
            for (int t = 0; t < frames.size(); t++) {
                rows.add(new SegmentRow(
                        video,
                        number,
                        i + 1,
                        frames.get(t),
                        name,
                        object.score(),
                        object.masks().get(t).counts()));
            }
        }
        return rows;
    }
}
