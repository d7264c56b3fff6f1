package io.flowcut.activities.label;

import com.google.common.collect.Iterables;
import io.flowcut.activities.base.step.Checkpoint;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.packed.FrameRow;
import io.flowcut.activities.output.packed.MaskRow;
import io.flowcut.activities.output.packed.PackedManifest;
import io.flowcut.activities.output.packed.PackedTable;
import io.flowcut.activities.output.packed.SegmentRow;
import io.flowcut.activities.output.packed.TableWriter;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Writes the three tables of a batch of videos. A recording of days fills many parts, and its checkpoint lies between two of them. */
record PackedBatch(
        ArtifactStore store,
        FrameNames names,
        CheckedTracks checked,
        List<VideoResult> videos,
        TableWriter writer,
        Checkpoint checkpoint) {
    /** What was written. The store keeps it, so that a finished batch is not read again. */
    record Written(
            List<PackedManifest.Part> parts, List<PackedManifest.Video> videos, Map<String, Long> tracksByClass) {}

    private record Table(List<PackedManifest.Part> parts, BatchRows.Position position) {}

    /** @param entries is told of each track, video and segment */
    Written write(StepProgress entries) {
        Map<String, Long> tracksByClass = checkpoint.once(TreeMap::new);
        Runnable report = () -> entries.finished(0);
        Consumer<Track> count = track -> {
            tracksByClass.merge(track.className(), 1L, Long::sum);
            report.run();
        };
        Table masks = write(
                MaskRow.TABLE,
                VideoResult::tracks,
                (video, first) -> VideoTracks.from(first, store, video.tracks(), checkpoint.progress())
                        .map(track -> new BatchRows.Entry<>(maskRows(video, track), () -> count.accept(track))));
        Table frames = write(
                FrameRow.TABLE,
                video -> video.info().index(),
                (video, first) -> Stream.of(new BatchRows.Entry<>(frameRows(video), report))
                        .skip(first));
        Table segments = write(
                SegmentRow.TABLE,
                VideoResult::segments,
                (video, first) -> segmentRows(video, first).map(rows -> new BatchRows.Entry<>(rows, report)));

        List<PackedManifest.Video> described = new ArrayList<>();
        for (int i = 0; i < videos.size(); i++) {
            VideoInfo info = videos.get(i).info();
            described.add(new PackedManifest.Video(
                    videos.get(i).videoId(),
                    info.width(),
                    info.height(),
                    info.frames(),
                    masks.position.rowsOf(i),
                    segments.position.rowsOf(i)));
        }
        List<PackedManifest.Part> parts = Stream.of(masks, frames, segments)
                .flatMap(table -> table.parts.stream())
                .toList();
        return new Written(parts, described, tracksByClass);
    }

    /** @param read the artifact that the rows of a video come from */
    private <T> Table write(PackedTable<T> table, Function<VideoResult, ArtifactRef> read, BatchRows.Source<T> source) {
        BatchRows.Position position = checkpoint.once(() -> new BatchRows.Position(videos.size()));
        Iterable<VideoResult> rest = Outcomes.prefetched(
                store, videos.subList(position.finishedVideos(), videos.size()), read.andThen(List::of));
        try (BatchRows<T> rows = new BatchRows<>(position, rest, source)) {
            // There is always one part, since a query of a table without files fails.
            List<PackedManifest.Part> parts = checkpoint.loopUntil(
                    "parts written",
                    all -> !all.isEmpty() && !rows.hasNext(),
                    ArrayList::new,
                    all -> all.add(writer.writePart(table, all.size(), rows)));
            return new Table(parts, position);
        }
    }

    private Iterable<MaskRow> maskRows(VideoResult video, Track track) {
        boolean byPerson = checked.isChecked(video.info(), track.id()) || VideoTracks.isGiven(video.info(), track);
        return Iterables.transform(
                Iterables.filter(track.masks(), mask -> mask.mask().area() > 0),
                mask -> MaskRow.of(video.videoId(), track, byPerson, mask));
    }

    private List<FrameRow> frameRows(VideoResult video) {
        List<String> all = names.of(video.info());
        LabelledFrames labelled = video.info().labelled();
        return new ComputedList<>(
                all.size(), frame -> new FrameRow(video.videoId(), frame, all.get(frame), labelled.contains(frame)));
    }

    private Stream<List<SegmentRow>> segmentRows(VideoResult video, int first) {
        JsonLines.Reader<UnparsedSegment> segments =
                JsonLines.open(store, video.segments(), Json.COMPACT.readerFor(UnparsedSegment.class), first);
        AtomicInteger number = new AtomicInteger(first);
        return segments.stream().map(segment -> segment.rows(video.videoId(), number.incrementAndGet()));
    }
}
