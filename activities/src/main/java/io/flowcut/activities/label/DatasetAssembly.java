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
import io.flowcut.activities.objects.RecentMasks;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.RunManifest;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.Provenance;
import io.flowcut.workflows.dataset.DatasetActivities.AssembleRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.Naming;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;

/**
 * Puts the labels together from the artifacts of all videos, one video at a time: annotations.json and segments.json, or the
 * packed layout. They appear only when they are complete; when anything fails, those of an earlier run stay.
 */
public final class DatasetAssembly {
    private final ArtifactStore store;
    private final FrameNames names;
    private final long wholeBytes;
    private final Set<String> finishedParts = new HashSet<>();

    public DatasetAssembly(ArtifactStore store, FrameNames names) {
        this(store, names, VideoParts.EARLIER_HEAP);
    }

    /** @param wholeBytes the tracks of a video stay whole as long as its masks take no more memory */
    DatasetAssembly(ArtifactStore store, FrameNames names, long wholeBytes) {
        this.wholeBytes = wholeBytes;
        this.store = store;
        this.names = names;
    }

    /** Leaves out the parts of the packed layout that have these paths, since they are written already. */
    public DatasetAssembly reusing(Set<String> parts) {
        finishedParts.addAll(parts);
        return this;
    }

    /** Writes a dataset whose labels were made as the configuration says. */
    public DatasetResult process(
            AssembleRequest request, OutputFolder output, CheckedTracks checked, StepProgress progress) {
        return process(request, request.config().labelledBy(), output, checked, progress);
    }

    /**
     * Writes the dataset.
     *
     * @param checked what people corrected, which takes the place of what was found
     * @param progress is told the videos, tracks and segments that were written
     * @throws FlowCutException of type BadInput when no video was labelled
     */
    public DatasetResult process(
            AssembleRequest request,
            String labelledBy,
            OutputFolder output,
            CheckedTracks checked,
            StepProgress progress) {
        ArtifactRef corrected = checked.applyToAll(request.config().matching());
        Outcomes outcomes = new Outcomes(store);
        DatasetTotals totals = new DatasetTotals();
        outcomes.from(0, corrected).forEach(outcome -> {
            totals.add(outcome);
            if (!request.config().dataset().packed()) {
                outcome.result().ifPresent(totals::warnOfHiddenTracks);
            }
        });
        totals.requireLabelled(request.name());
        Iterable<VideoResult> videos = outcomes.labelled(corrected);
        checked.write();
        checked.unapplied().forEach(totals::warnFirst);
        output.tidy("");
        String namedBy = totals.naming().map(Naming::model).orElse(null);
        List<String> classes = totals.naming()
                .map(naming -> checked.classesAfter(
                        totals.classes(store), request.config().classes().keepUnnamed()))
                .orElseGet(checked::classes);
        String method =
                totals.hasPrompts() ? Provenance.of(labelledBy).withPrompts().toString() : labelledBy;
        LabelHeader header = new LabelHeader(request.name(), method, namedBy, classes);
        String labels;
        try {
            labels = request.config().dataset().packed()
                    ? new PackedAssembly(store, names, checked, PackedAssembly.Sizes.STANDARD, progress)
                            .write(header, videos, output, finishedParts, totals)
                    : new Entries(videos, checked, totals, progress).write(header, output);
        } catch (IOException | UncheckedIOException e) {
            Throwable cause = e instanceof IOException ? e : Objects.requireNonNull(e.getCause());
            throw FlowCutException.storage(request.output(), "the dataset cannot be written: " + cause.getMessage(), e);
        }
        // What was found comes first: flowcut import starts from there.
        RunManifest.of(request.output(), request.name(), labels, List.of(request.outcomes(), corrected))
                .write(store);
        return totals.result(corrected, labels, classes);
    }

    /** Writes the entries of both files. Each lists its videos first, and then their objects. */
    private final class Entries {
        private final Iterable<VideoResult> videos;
        private final CheckedTracks checked;
        private final DatasetTotals totals;
        private final StepProgress progress;
        private final StepProgress written;

        Entries(Iterable<VideoResult> videos, CheckedTracks checked, DatasetTotals totals, StepProgress progress) {
            this.videos = videos;
            this.checked = checked;
            this.totals = totals;
            this.progress = progress;
            written = progress.tally("entries written");
        }

        /** Returns the digest of both files. */
        String write(LabelHeader header, OutputFolder output) throws IOException {
            MessageDigest digest = Sha256.begin();
            try (FileSystem.Draft annotations = output.stage(OutputNames.ANNOTATIONS);
                    FileSystem.Draft segments = output.stage(OutputNames.SEGMENTS)) {
                writeAnnotations(header.begin("labels", new DigestOutputStream(annotations.stream(), digest)));
                writeSegments(header.begin("segments", new DigestOutputStream(segments.stream(), digest)));
                String labels = Sha256.finish(digest);
                output.deleteSummaryOfOtherLabels(labels);
                segments.commit();
                annotations.commit();
                return labels;
            }
        }

        void writeAnnotations(YouTubeVisWriter writer) throws IOException {
            // Of long videos alone; there may be millions of others.
            Map<String, List<FrameRange>> parts = new HashMap<>();
            try (writer) {
                for (VideoResult video : videos) {
                    VideoInfo info = video.info();
                    List<String> files = ComputedList.of(names.of(info), name -> file(video, name));
                    if (info.frames() <= VideoParts.LONGEST) {
                        writer.video(info.width(), info.height(), files);
                    } else {
                        parts.put(video.videoId(), parts(video));
                        for (FrameRange part : parts.get(video.videoId())) {
                            writer.part(
                                    info.width(), info.height(), files.subList(part.first(), part.end()), part.first());
                        }
                    }
                    written.finished(0);
                }
                Set<String> hidden = new HashSet<>();
                int number = 0;
                for (VideoResult video : videos) {
                    VideoInfo info = video.info();
                    List<FrameRange> ranges =
                            parts.getOrDefault(video.videoId(), List.of(new FrameRange(0, info.frames())));
                    int before = number;
                    VideoTracks.forEach(store, video, progress, track -> {
                        boolean prompted = info.source().prompts().isPresent();
                        if (prompted && track.id() > MaskExport.MAX_ID && hidden.add(video.videoId())) {
                            totals.warnFirst(video.videoId()
                                    + ": tracks keep the ids of their prompts, and masks/ has no room for those above "
                                    + MaskExport.MAX_ID);
                        }
                        boolean byPerson = checked.isChecked(info, track.id()) || VideoTracks.isGiven(info, track);
                        writeTrack(track, before, ranges, byPerson, writer);
                        totals.countTracks(track.className(), 1);
                        written.finished(0);
                    });
                    number += ranges.size();
                    written.finished(0);
                }
            }
        }

        private List<FrameRange> parts(VideoResult video) {
            LongAdder bytes = new LongAdder();
            List<FrameRange> spans = new ArrayList<>();
            StepProgress read = progress.counting("tracks read", video.trackCount());
            VideoTracks.forEach(store, video, progress, track -> {
                spans.add(track.span());
                track.masks().forEach(mask -> bytes.add(VideoParts.bytes(mask.mask())));
                read.finished(spans.size());
            });
            List<FrameRange> parts = VideoParts.of(video.info().frames(), spans, bytes.sum() > wholeBytes);
            long cut = spans.stream()
                    .filter(span -> span.end()
                            > parts.get(VideoParts.partOf(span.first(), parts)).end())
                    .count();
            if (cut > 0) {
                totals.warnFirst(video.videoId() + ": " + cut + " tracks are in several parts of "
                        + OutputNames.ANNOTATIONS + "; count only annotations that are not marked \"continued\"");
            }
            return parts;
        }

        void writeSegments(YouTubeVisWriter writer) throws IOException {
            try (writer) {
                for (VideoResult video : videos) {
                    VideoInfo info = video.info();
                    List<String> frameNames = names.of(info);
                    try (JsonLines.Reader<Frames> segments = JsonLines.open(store, video.segments(), Frames.class)) {
                        while (segments.hasNext()) {
                            List<Integer> frames = segments.next().frames();
                            List<String> files = frames.stream()
                                    .map(frame -> file(video, frameNames.get(frame)))
                                    .toList();
                            writer.segment(info.width(), info.height(), files, video.videoId(), frames);
                            written.finished(0);
                        }
                    }
                    written.finished(0);
                }
                long segment = 0;
                for (VideoResult video : videos) {
                    RecentMasks masks =
                            new RecentMasks(video.info().width(), video.info().height());
                    try (JsonLines.Reader<UnparsedSegment> segments =
                            JsonLines.open(store, video.segments(), UnparsedSegment.class)) {
                        while (segments.hasNext()) {
                            writer.objects(++segment, segments.next().parse(masks));
                            written.finished(0);
                        }
                    }
                    written.finished(0);
                }
            }
        }
    }

    /** @param before videos of the file before the first part */
    private static void writeTrack(
            Track track, int before, List<FrameRange> parts, boolean checked, YouTubeVisWriter writer) {
        try {
            for (int next = 0; next < track.masks().size(); ) {
                int part = VideoParts.partOf(track.masks().get(next).frame(), parts);
                writer.annotation(before + part + 1L, parts.get(part), track, checked);
                next = TrackMask.before(track.masks(), parts.get(part).end());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A stored {@link Segment} without its masks, which take long to read. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    private record Frames(List<Integer> frames) {}

    /** As in YouTube-VIS, where every frame is a JPEG in its video's folder. */
    private static String file(VideoResult video, String frameName) {
        return video.videoId() + "/" + frameName + ".jpg";
    }
}
