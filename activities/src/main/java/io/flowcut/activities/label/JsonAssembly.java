package io.flowcut.activities.label;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.google.common.collect.Iterables;
import io.flowcut.activities.base.step.Checkpoint;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.formats.export.YouTubeVisWriter;
import io.flowcut.activities.objects.RecentMasks;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes annotations.json and segments.json. Each lists its videos first and then their objects, so these are four passes over the videos.
 *
 * <p>A file cannot be continued once its writer is lost. So after a loss, the bytes go to the store in {@link JsonPieces}, with a checkpoint after
 * each, and are copied to the files at the end. An undisturbed run does not pay for that. For one use.
 */
final class JsonAssembly {
    private final ArtifactStore store;
    private final FrameNames names;
    private final CheckedTracks checked;
    private final Iterable<VideoResult> videos;
    private final Sizes sizes;
    private final StepProgress progress;
    private final StepProgress written;

    private Reached from = Reached.start();
    private @Nullable Resumable resumable;
    private int pass;
    private int video;
    private int entry;

    /** The videos of the file that stand for the videos of this pass so far: a video may have several parts, and has many segments. */
    private long before;

    /**
     * @param whole the tracks of a video stay whole as long as its masks take no more bytes of memory
     * @param piece the bytes of JSON from one checkpoint to the next
     */
    record Sizes(long whole, long piece) {
        static final Sizes STANDARD = new Sizes(VideoParts.EARLIER_HEAP, 32 << 20);
    }

    /** @param parts of long videos alone; there may be millions of others */
    private record Findings(
            Map<String, List<FrameRange>> parts, Map<String, Long> tracksByClass, LinkedHashSet<String> warnings) {}

    /** The next entry to write: a video, a track or a segment. */
    private record Place(int pass, int video, long before, int entry) {}

    private record Reached(
            Place place,
            YouTubeVisWriter.Counts counts,
            List<ArtifactRef> annotations,
            List<ArtifactRef> segments,
            Findings findings) {

        static Reached start() {
            Findings none = new Findings(new HashMap<>(), new HashMap<>(), new LinkedHashSet<>());
            return new Reached(new Place(0, 0, 0, 0), new YouTubeVisWriter.Counts(0, 0), List.of(), List.of(), none);
        }
    }

    private record Resumable(String key, JsonPieces annotations, JsonPieces segments) {}

    /** Writes the entries of a video from {@link #entry} on, and returns how many videos of the file stand for it. */
    private interface Entries {
        long write(VideoResult result, YouTubeVisWriter writer) throws IOException;
    }

    JsonAssembly(
            ArtifactStore store,
            FrameNames names,
            CheckedTracks checked,
            Iterable<VideoResult> videos,
            Sizes sizes,
            StepProgress progress) {
        this.store = store;
        this.names = names;
        this.checked = checked;
        this.videos = videos;
        this.sizes = sizes;
        this.progress = progress;
        written = progress.tally("entries written");
    }

    /**
     * @param retried names a task whose first attempt was lost
     * @param totals is told the tracks of each class, and warnings
     * @return the digest of both files
     */
    String write(LabelHeader header, OutputFolder output, Optional<String> retried, DatasetTotals totals)
            throws IOException {
        MessageDigest digest = Sha256.begin();
        try (FileSystem.Draft annotations = output.stage(OutputNames.ANNOTATIONS);
                FileSystem.Draft segments = output.stage(OutputNames.SEGMENTS)) {
            OutputStream first = new DigestOutputStream(annotations.stream(), digest);
            OutputStream second = new DigestOutputStream(segments.stream(), digest);
            if (retried.isPresent()) {
                writeInPieces(header, key(retried.get(), header), first, second);
            } else {
                writeBoth(header, first, second);
            }
            String labels = Sha256.finish(digest);
            output.deleteSummaryOfOtherLabels(labels);
            segments.commit();
            annotations.commit();
            from.findings().tracksByClass().forEach(totals::countTracks);
            from.findings().warnings().forEach(totals::warnFirst);
            return labels;
        }
    }

    /** A correction may come between two attempts. */
    private String key(String task, LabelHeader header) {
        Sha256 content = new Sha256().text("json").text(task).text(Json.text(header));
        for (VideoResult result : videos) {
            content.text(result.tracks().sha256())
                    .text(result.segments().sha256())
                    .text(checked.checkedTracks(result.info()).toString());
        }
        return content.hex();
    }

    private void writeInPieces(LabelHeader header, String key, OutputStream annotations, OutputStream segments)
            throws IOException {
        from = StoredJson.find(store, key, Reached.class).orElse(from);
        Resumable pieces =
                new Resumable(key, new JsonPieces(store, from.annotations()), new JsonPieces(store, from.segments()));
        resumable = pieces;
        try (annotations;
                segments) {
            writeBoth(header, pieces.annotations(), pieces.segments());
            StepProgress copied = progress.tally("pieces of JSON copied");
            pieces.annotations().copyTo(annotations, () -> copied.finished(0));
            pieces.segments().copyTo(segments, () -> copied.finished(0));
        } finally {
            pieces.annotations().discard();
            pieces.segments().discard();
        }
    }

    private void writeBoth(LabelHeader header, OutputStream annotations, OutputStream segments) throws IOException {
        try (YouTubeVisWriter writer = header.begin("labels", annotations)) {
            pass(writer, result -> List.of(result.info().index()), this::writeVideo);
            pass(writer, result -> List.of(result.tracks()), this::writeTracks);
        }
        try (YouTubeVisWriter writer = header.begin("segments", segments)) {
            pass(writer, result -> List.of(result.info().index(), result.segments()), this::writeSegments);
            pass(writer, result -> List.of(result.segments()), this::writeObjects);
        }
    }

    /** @param read what the entries of a video are made of */
    private void pass(YouTubeVisWriter writer, Function<VideoResult, List<ArtifactRef>> read, Entries entries)
            throws IOException {
        Place first = from.place();
        if (pass >= first.pass()) {
            video = pass == first.pass() ? first.video() : 0;
            before = pass == first.pass() ? first.before() : 0;
            for (VideoResult result : Outcomes.prefetched(store, Iterables.skip(videos, video), read)) {
                entry = pass == first.pass() && video == first.video() ? first.entry() : 0;
                before += entries.write(result, writer);
                video++;
                written.finished(0);
            }
        }
        pass++;
    }

    /** Called before each entry. */
    private void beginEntry(YouTubeVisWriter writer) throws IOException {
        int next = entry++;
        written.finished(0);
        if (resumable == null) {
            return;
        }
        JsonPieces file = pass < 2 ? resumable.annotations() : resumable.segments();
        if (file.isDropping()) {
            writer.skip(from.counts());
            file.goOn();
        } else if (file.openBytes() >= sizes.piece()) {
            Reached reached = new Reached(
                    new Place(pass, video, before, next),
                    writer.flush(),
                    resumable.annotations().cut(),
                    resumable.segments().cut(),
                    from.findings());
            StoredJson.keep(store, resumable.key(), reached);
            progress.stored();
        }
    }

    private long writeVideo(VideoResult result, YouTubeVisWriter writer) throws IOException {
        beginEntry(writer);
        VideoInfo info = result.info();
        List<String> files = ComputedList.of(names.of(info), name -> file(result, name));
        if (info.frames() <= VideoParts.LONGEST) {
            writer.video(info.width(), info.height(), files);
        } else {
            from.findings().parts().put(result.videoId(), divide(result));
            for (FrameRange part : parts(result)) {
                writer.part(info.width(), info.height(), files.subList(part.first(), part.end()), part.first());
            }
        }
        return parts(result).size();
    }

    private List<FrameRange> parts(VideoResult result) {
        List<FrameRange> whole = List.of(new FrameRange(0, result.info().frames()));
        return from.findings().parts().getOrDefault(result.videoId(), whole);
    }

    /** When the tracks of a video are seen, and the memory that their masks take. */
    private static final class Extent {
        private final List<FrameRange> spans = new ArrayList<>();
        private long bytes;

        void add(Track track) {
            spans.add(track.span());
            track.masks().forEach(mask -> bytes += VideoParts.bytes(mask.mask()));
        }
    }

    private List<FrameRange> divide(VideoResult result) {
        Extent extent = Checkpoint.onceInTask(
                store,
                "extent of " + result.tracks().sha256(),
                progress,
                checkpoint -> VideoTracks.summarise(store, result.tracks(), checkpoint, Extent::new, Extent::add));
        List<FrameRange> spans = extent.spans;
        List<FrameRange> parts = VideoParts.of(result.info().frames(), spans, extent.bytes > sizes.whole());
        long cut = spans.stream()
                .filter(span -> span.end()
                        > parts.get(VideoParts.partOf(span.first(), parts)).end())
                .count();
        if (cut > 0) {
            warn(
                    result,
                    cut + " tracks are in several parts of " + OutputNames.ANNOTATIONS
                            + "; count only annotations that are not marked \"continued\"");
        }
        return parts;
    }

    private void warn(VideoResult result, String warning) {
        from.findings().warnings().add(result.videoId() + ": " + warning);
    }

    private long writeTracks(VideoResult result, YouTubeVisWriter writer) throws IOException {
        try (Stream<Track> tracks = VideoTracks.from(entry, store, result.tracks(), progress)) {
            for (Iterator<Track> rest = tracks.iterator(); rest.hasNext(); ) {
                beginEntry(writer);
                writeTrack(result, rest.next(), writer);
            }
        }
        return parts(result).size();
    }

    private void writeTrack(VideoResult result, Track track, YouTubeVisWriter writer) throws IOException {
        VideoInfo info = result.info();
        if (info.source().prompts().isPresent() && track.id() > MaskExport.MAX_ID) {
            warn(
                    result,
                    "tracks keep the ids of their prompts, and masks/ has no room for those above "
                            + MaskExport.MAX_ID);
        }
        boolean byPerson = checked.isChecked(info, track.id()) || VideoTracks.isGiven(info, track);
        List<FrameRange> parts = parts(result);
        for (int next = 0; next < track.masks().size(); ) {
            int part = VideoParts.partOf(track.masks().get(next).frame(), parts);
            writer.annotation(before + part + 1, parts.get(part), track, byPerson);
            next = TrackMask.before(track.masks(), parts.get(part).end());
        }
        from.findings().tracksByClass().merge(track.className(), 1L, Long::sum);
    }

    /** A stored {@link Segment} without its masks, which take long to read. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    private record Frames(List<Integer> frames) {}

    private long writeSegments(VideoResult result, YouTubeVisWriter writer) throws IOException {
        VideoInfo info = result.info();
        List<String> frameNames = names.of(info);
        try (JsonLines.Reader<Frames> segments = remainingSegments(result, Frames.class)) {
            while (segments.hasNext()) {
                List<Integer> frames = segments.next().frames();
                beginEntry(writer);
                List<String> files = ComputedList.of(frames, frame -> file(result, frameNames.get(frame)));
                writer.segment(info.width(), info.height(), files, result.videoId(), frames);
            }
        }
        return entry;
    }

    private long writeObjects(VideoResult result, YouTubeVisWriter writer) throws IOException {
        RecentMasks masks = new RecentMasks(result.info().width(), result.info().height());
        try (JsonLines.Reader<UnparsedSegment> segments = remainingSegments(result, UnparsedSegment.class)) {
            while (segments.hasNext()) {
                UnparsedSegment segment = segments.next();
                beginEntry(writer);
                writer.objects(before + entry, segment.parse(masks));
            }
        }
        return entry;
    }

    private <T> JsonLines.Reader<T> remainingSegments(VideoResult result, Class<T> type) {
        return JsonLines.open(store, result.segments(), Json.COMPACT.readerFor(type), entry);
    }

    /** As in YouTube-VIS, where every frame is a JPEG in its video's folder. */
    private static String file(VideoResult result, String frameName) {
        return result.videoId() + "/" + frameName + ".jpg";
    }
}
