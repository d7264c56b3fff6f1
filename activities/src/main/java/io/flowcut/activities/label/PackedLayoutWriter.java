package io.flowcut.activities.label;

import com.google.common.collect.Maps;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.packed.FrameRow;
import io.flowcut.activities.output.packed.MaskRow;
import io.flowcut.activities.output.packed.PackedManifest;
import io.flowcut.activities.output.packed.SegmentRow;
import io.flowcut.activities.output.packed.TableWriter;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the packed layout, a batch of videos at a time. The parts of a batch are named after its content, so another attempt
 * goes on with the first part that is missing, a correction rewrites one batch, and new videos rewrite none.
 */
record PackedLayoutWriter(
        ArtifactStore store, FrameNames names, CheckedTracks checked, Sizes sizes, StepProgress progress) {
    private static final int KEY_DIGITS = 16;

    /** A batch ends with so many videos or frames, which no correction changes. A part ends with so many rows. */
    record Sizes(int videos, int frames, int rows) {
        static final Sizes STANDARD = new Sizes(1000, 100_000, 1_000_000);
    }

    /** What was written of a batch. The store keeps it, so that a finished batch is not read again. */
    private record Written(
            List<PackedManifest.Part> parts, List<PackedManifest.Video> videos, Map<String, Long> tracksByClass) {}

    /**
     * @param totals is told the tracks of each class
     * @return the digest of the manifest
     */
    String write(
            LabelHeader header,
            Iterable<VideoResult> videos,
            OutputFolder output,
            EarlierBatches earlier,
            DatasetTotals totals)
            throws IOException {
        SortedMap<Integer, Written> batches = new TreeMap<>();
        StepProgress entries = progress.tally("entries written");
        Map<String, PackedManifest.Batch> published = Maps.uniqueIndex(earlier.batches(), PackedManifest.Batch::name);
        new Batching(sizes, earlier.batches(), videos).forEach((number, batch) -> {
            String key = key(number, batch);
            String name = name(number, key);
            Written written = asPublished(published.get(name), earlier)
                    .or(() -> StoredJson.find(store, key, Written.class))
                    .filter(known -> earlier.areFinished(known.parts()))
                    .orElse(null);
            if (written == null) {
                written = writeBatch(
                        batch, new TableWriter.Target(output, name, sizes.rows(), earlier.finished()), entries);
                StoredJson.keep(store, key, written);
                progress.stored();
            }
            batches.put(number, written);
            totals.countTracks(name, written.tracksByClass());
            entries.finished(0);
        });
        byte[] manifest = Json.line(header.manifest(
                batches.values().stream()
                        .flatMap(batch -> batch.parts().stream())
                        .toList(),
                batches.values().stream()
                        .flatMap(batch -> batch.videos().stream())
                        .toList()));
        output.write(OutputNames.PACKED, manifest);
        return Sha256.of(manifest);
    }

    /** This takes no request, and holds after the garbage collection has removed the batch's key. */
    private static Optional<Written> asPublished(PackedManifest.@Nullable Batch batch, EarlierBatches earlier) {
        return Optional.ofNullable(batch)
                .flatMap(one -> Optional.ofNullable(earlier.tracksByBatch().get(one.name()))
                        .map(tracks -> new Written(one.parts(), one.videos(), tracks)));
    }

    private String key(int number, List<VideoResult> batch) {
        Sha256 content = new Sha256();
        for (VideoResult video : batch) {
            VideoInfo info = video.info();
            content.text(video.videoId())
                    .text(info.digest())
                    .text(video.tracks().sha256())
                    .text(video.segments().sha256())
                    .text(Json.text(List.of(info.width(), info.height(), info.frames(), info.labelled())))
                    .text(info.source().prompts().isPresent() + " " + checked.checkedTracks(info));
        }
        return StepKey.of("packed", PackedManifest.FORMAT)
                .input("batch " + number)
                .input(content.hex())
                // All parts of a table must have the same columns, so a new column rewrites them.
                .input(MaskRow.TABLE.schema().toString())
                .config(sizes)
                .hex();
    }

    private static String name(int number, String key) {
        return String.format(Locale.ROOT, "%05d-%s", number, key.substring(0, KEY_DIGITS));
    }

    private Written writeBatch(List<VideoResult> batch, TableWriter.Target target, StepProgress entries)
            throws IOException {
        List<PackedManifest.Video> videos = new ArrayList<>();
        Map<String, Long> tracksByClass = new TreeMap<>();
        try (TableWriter<MaskRow> masks = new TableWriter<>(MaskRow.TABLE, target);
                TableWriter<FrameRow> frames = new TableWriter<>(FrameRow.TABLE, target);
                TableWriter<SegmentRow> segments = new TableWriter<>(SegmentRow.TABLE, target)) {
            for (VideoResult video : Outcomes.prefetched(store, batch)) {
                VideoInfo info = video.info();
                long masksBefore = masks.rows();
                long segmentsBefore = segments.rows();
                VideoTracks.forEach(store, video, progress, track -> {
                    writeTrack(video, track, masks);
                    tracksByClass.merge(track.className(), 1L, Long::sum);
                    entries.finished(0);
                });
                FrameRange listed = VideoParts.listed(info, store);
                writeFrames(video, listed, frames);
                writeSegments(video, segments, entries);
                videos.add(new PackedManifest.Video(
                        video.videoId(),
                        info.width(),
                        info.height(),
                        info.frames(),
                        masks.rows() - masksBefore,
                        segments.rows() - segmentsBefore,
                        listed.first(),
                        info.frames() - listed.end()));
                entries.finished(0);
            }
            return new Written(
                    Stream.of(masks.finish(), frames.finish(), segments.finish())
                            .flatMap(List::stream)
                            .toList(),
                    videos,
                    tracksByClass);
        }
    }

    private void writeTrack(VideoResult video, Track track, TableWriter<MaskRow> table) {
        boolean byPerson = checked.isChecked(video.info(), track.id()) || VideoTracks.isGiven(video.info(), track);
        for (TrackMask mask : track.masks()) {
            if (mask.mask().area() > 0) {
                table.write(MaskRow.of(video.videoId(), track, byPerson, mask));
            }
        }
    }

    private void writeFrames(VideoResult video, FrameRange listed, TableWriter<FrameRow> table) {
        List<String> all = names.of(video.info());
        LabelledFrames labelled = video.info().labelled();
        for (int frame = listed.first(); frame < listed.end(); frame++) {
            table.write(new FrameRow(video.videoId(), frame, all.get(frame), labelled.contains(frame)));
        }
    }

    private void writeSegments(VideoResult video, TableWriter<SegmentRow> table, StepProgress entries) {
        try (JsonLines.Reader<UnparsedSegment> segments =
                JsonLines.open(store, video.segments(), UnparsedSegment.class)) {
            for (int number = 1; segments.hasNext(); number++) {
                segments.next().rows(video.videoId(), number).forEach(table::write);
                entries.finished(0);
            }
        }
    }
}
