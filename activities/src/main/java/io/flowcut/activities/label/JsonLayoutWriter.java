package io.flowcut.activities.label;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.formats.export.YouTubeVisWriter;
import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.objects.FrameRanges;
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
import io.flowcut.workflows.video.Warning;
import java.io.IOException;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.apache.commons.lang3.function.Failable;

/** Writes annotations.json and segments.json. Each lists its videos first and then their objects, so these are four passes over the videos. For one use. */
final class JsonLayoutWriter {
    private final ArtifactStore store;
    private final FrameNames names;
    private final CheckedTracks checked;
    private final Iterable<VideoResult> videos;
    private final long wholeBytes;
    private final DatasetTotals totals;
    private final StepProgress progress;
    private final StepProgress written;

    /** Of long videos and clips alone; there may be millions of others. */
    private final Map<String, List<FrameRange>> partsByVideo = new HashMap<>();

    private final Set<Warning> warnings = new LinkedHashSet<>();

    /**
     * @param wholeBytes the tracks of a video stay whole as long as its masks take no more bytes of memory
     * @param totals is told the tracks of each class, and warnings
     */
    JsonLayoutWriter(
            ArtifactStore store,
            FrameNames names,
            CheckedTracks checked,
            Iterable<VideoResult> videos,
            long wholeBytes,
            DatasetTotals totals,
            StepProgress progress) {
        this.store = store;
        this.names = names;
        this.checked = checked;
        this.videos = videos;
        this.wholeBytes = wholeBytes;
        this.totals = totals;
        this.progress = progress;
        written = progress.tally("entries written");
    }

    /** Returns the digest of both files. */
    String write(LabelHeader header, OutputFolder output) throws IOException {
        MessageDigest digest = Sha256.begin();
        try (FileSystem.Draft annotations = output.stage(OutputNames.ANNOTATIONS);
                FileSystem.Draft segments = output.stage(OutputNames.SEGMENTS)) {
            try (YouTubeVisWriter writer =
                    header.begin("labels", new DigestOutputStream(annotations.stream(), digest))) {
                if (Provenance.of(header.labelledBy()).hasConfidences()) {
                    writer.keepConfidences();
                }
                writeVideos(writer);
                writeTracks(writer);
            }
            try (YouTubeVisWriter writer =
                    header.begin("segments", new DigestOutputStream(segments.stream(), digest))) {
                writeSegments(writer);
                writeObjects(writer);
            }
            String labels = Sha256.finish(digest);
            segments.commit();
            annotations.commit();
            warnings.forEach(totals::warnFirst);
            return labels;
        }
    }

    /** @param read the artifacts of each video that a pass needs */
    private Iterable<VideoResult> videosWith(Function<VideoResult, List<ArtifactRef>> read) {
        return Outcomes.prefetched(store, videos, read);
    }

    private void writeVideos(YouTubeVisWriter writer) throws IOException {
        for (VideoResult video : videosWith(one -> List.of(one.info().index()))) {
            VideoInfo info = video.info();
            List<String> files = ComputedList.of(names.of(info), name -> file(video, name));
            FrameRange listed = VideoParts.listed(info, store);
            if (info.frames() <= VideoParts.LONGEST && listed.size() == info.frames()) {
                writer.video(info.width(), info.height(), files);
            } else {
                partsByVideo.put(video.videoId(), divide(video, listed));
                Integer wholeLength = listed.size() < info.frames() ? info.frames() : null;
                for (FrameRange part : parts(video)) {
                    writer.part(
                            info.width(),
                            info.height(),
                            files.subList(part.first(), part.end()),
                            part.first(),
                            wholeLength);
                }
            }
            written.finished(0);
        }
    }

    private List<FrameRange> parts(VideoResult video) {
        List<FrameRange> whole = List.of(new FrameRange(0, video.info().frames()));
        return partsByVideo.getOrDefault(video.videoId(), whole);
    }

    private List<FrameRange> divide(VideoResult video, FrameRange listed) {
        LongAdder bytes = new LongAdder();
        List<FrameRange> spans = new ArrayList<>();
        StepProgress read = progress.counting("tracks read", video.trackCount());
        VideoTracks.forEach(store, video, progress, track -> {
            spans.add(track.span());
            track.masks().forEach(mask -> bytes.add(VideoParts.bytes(mask.mask())));
            read.finished(spans.size());
        });
        // A track that a person drew may reach beyond a clip.
        FrameRange all = spans.stream().reduce(listed, FrameRanges::around);
        List<FrameRange> parts =
                all.size() <= VideoParts.LONGEST ? List.of(all) : VideoParts.of(all, spans, bytes.sum() > wholeBytes);
        long cut = spans.stream()
                .filter(span -> span.end()
                        > parts.get(VideoParts.partOf(span.first(), parts)).end())
                .count();
        if (cut > 0) {
            warn(
                    Warning.DIVIDED_TRACKS,
                    video,
                    cut + " tracks are in several parts of " + OutputNames.ANNOTATIONS
                            + "; count only annotations that are not marked \"continued\"");
        }
        return parts;
    }

    private void warn(String kind, VideoResult video, String text) {
        warnings.add(Warning.ofVideo(kind, video.videoId(), text));
    }

    private void writeTracks(YouTubeVisWriter writer) {
        long nextId = 1;
        for (VideoResult video : videosWith(one -> List.of(one.tracks()))) {
            long firstId = nextId;
            VideoTracks.forEach(
                    store, video, progress, Failable.asConsumer(track -> writeTrack(video, firstId, track, writer)));
            nextId += parts(video).size();
            written.finished(0);
        }
    }

    /** @param firstId the id that the first part of its video has in the file */
    private void writeTrack(VideoResult video, long firstId, Track track, YouTubeVisWriter writer) throws IOException {
        VideoInfo info = video.info();
        if (info.source().prompts().isPresent() && track.id() > MaskExport.MAX_ID) {
            warn(
                    Warning.HIDDEN_TRACKS,
                    video,
                    "tracks keep the ids of their prompts, and masks/ has no room for those above "
                            + MaskExport.MAX_ID);
        }
        boolean byPerson = checked.isChecked(info, track.id()) || VideoTracks.isGiven(info, track);
        List<FrameRange> parts = parts(video);
        for (int next = 0; next < track.masks().size(); ) {
            int part = VideoParts.partOf(track.masks().get(next).frame(), parts);
            writer.annotation(firstId + part, parts.get(part), track, byPerson);
            next = TrackMask.before(track.masks(), parts.get(part).end());
        }
        totals.countTracks(track.className(), 1);
        written.finished(0);
    }

    /** A stored {@link Segment} without its masks, which take long to read. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    private record Frames(List<Integer> frames) {}

    private void writeSegments(YouTubeVisWriter writer) throws IOException {
        for (VideoResult video : videosWith(one -> List.of(one.info().index(), one.segments()))) {
            VideoInfo info = video.info();
            List<String> frameNames = names.of(info);
            try (JsonLines.Reader<Frames> segments = JsonLines.open(store, video.segments(), Frames.class)) {
                while (segments.hasNext()) {
                    List<Integer> frames = segments.next().frames();
                    List<String> files = ComputedList.of(frames, frame -> file(video, frameNames.get(frame)));
                    writer.segment(info.width(), info.height(), files, video.videoId(), frames);
                    written.finished(0);
                }
            }
            written.finished(0);
        }
    }

    private void writeObjects(YouTubeVisWriter writer) throws IOException {
        long id = 0;
        for (VideoResult video : videosWith(one -> List.of(one.segments()))) {
            RecentMasks masks =
                    new RecentMasks(video.info().width(), video.info().height());
            try (JsonLines.Reader<UnparsedSegment> segments =
                    JsonLines.open(store, video.segments(), UnparsedSegment.class)) {
                while (segments.hasNext()) {
                    writer.objects(++id, segments.next().parse(masks));
                    written.finished(0);
                }
            }
            written.finished(0);
        }
    }

    /** As in YouTube-VIS, where every frame is a JPEG in its video's folder. */
    private static String file(VideoResult result, String frameName) {
        return result.videoId() + "/" + frameName + ".jpg";
    }
}
