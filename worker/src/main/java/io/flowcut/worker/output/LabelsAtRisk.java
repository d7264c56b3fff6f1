package io.flowcut.worker.output;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.collection.OutputSnapshot;
import io.flowcut.activities.collection.VideoIdentities;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.CollectionChanges;
import io.flowcut.activities.output.Coverage;
import io.flowcut.activities.output.OverwriteGuard;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.activities.video.input.KnownVideos;
import io.flowcut.activities.video.probe.Selection;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoSource;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the labels and the files that a labelling job would destroy in its output folder, and puts them before the {@link OverwriteGuard}. */
public final class LabelsAtRisk {
    /** What a labelling job writes beside its masks, in either layout. */
    public static final List<String> FILES = List.of(
            OutputNames.ANNOTATIONS,
            OutputNames.SEGMENTS,
            OutputNames.PACKED,
            OutputNames.MASK_TABLE,
            OutputNames.FRAME_TABLE,
            OutputNames.SEGMENT_TABLE,
            OutputNames.SUMMARY,
            OutputNames.REPORT,
            OutputNames.PREVIEW);

    private final Storage storage;
    private final OutputSnapshot published;
    private final OverwriteGuard guard;

    private LabelsAtRisk(Storage storage, OutputSnapshot published, OverwriteGuard guard) {
        this.storage = storage;
        this.published = published;
        this.guard = guard;
    }

    /**
     * Refuses a job that may replace nothing. It is called before anything is written to the folder.
     *
     * @param append whether the job keeps the videos that it is not given
     * @param settings those of the labels; empty for a model that the job has yet to train
     */
    public static void check(
            Storage storage,
            Location folder,
            List<VideoSource> videos,
            boolean append,
            Optional<PipelineConfig> settings) {
        OverwriteGuard guard = new OverwriteGuard(storage.files(), folder, /* replace= */ false);
        if (!guard.isFree(
                Stream.concat(FILES.stream(), Stream.of(OutputNames.MASKS)).toList())) {
            new LabelsAtRisk(storage, new OutputSnapshot(storage.files(), storage.artifacts(), folder), guard)
                    .check(videos, append, settings);
        }
    }

    /** Refuses the commit of such a job if videos would lose classes, or if the output has gained videos since the job was opened, as it may have before a workflow was reset. */
    static void checkCommit(Storage storage, Location folder, OutputSnapshot base, Iterable<VideoResult> next) {
        Set<String> removed = base.videos().stream()
                .map(OutputSnapshot.Listed::videoId)
                .collect(Collectors.toCollection(LinkedHashSet::new));
        next.forEach(video -> removed.remove(video.videoId()));
        new OverwriteGuard(storage.files(), folder, /* replace= */ false)
                .requireKept(() -> removal(removed)
                        .or(() -> base.findSummary()
                                .flatMap(summary ->
                                        new Relabelling(base, summary, storage.artifacts()).lossByResults(next))));
    }

    /** The paths of the PNGs of some videos. */
    public static List<String> masksOf(Stream<String> ids) {
        return ids.map(id -> OutputNames.MASKS + "/" + id).toList();
    }

    private void check(List<VideoSource> videos, boolean append, Optional<PipelineConfig> settings) {
        if (!append && !published.isEmpty()) {
            guard.requireKept(() -> removal(new VideoIdentities(published, storage).removedBy(videos)));
        }
        published
                .findSummary()
                .ifPresent(summary -> guard.requireKept(() -> lossWithin(videos, summary)
                        .or(() -> settings.flatMap(config -> new Relabelling(published, summary, storage.artifacts())
                                .lossBySettings(videos, config)))));
        Set<String> own = idsWithOwnMasks();
        List<String> paths = new ArrayList<>(published.isEmpty() ? FILES : List.of());
        if (hasChangedAnnotations()) {
            paths.add(OutputNames.ANNOTATIONS);
        }
        paths.addAll(masksOf(videos.stream().map(VideoSource::videoId).filter(id -> !own.contains(id))));
        guard.requireAbsent(paths);
    }

    /** Whether somebody has edited or replaced annotations.json. It is read only if it is younger than run.json. */
    private boolean hasChangedAnnotations() {
        Location file = guard.folder().resolve(OutputNames.ANNOTATIONS);
        Optional<Instant> written = published.written();
        return written.isPresent()
                && storage.files()
                        .statFile(file)
                        .filter(entry -> entry.modified().isAfter(written.get()))
                        .isPresent()
                && Optional.ofNullable(published.summary().digests().annotations())
                        .filter(digest -> !digest.equals(Sha256.of(storage.files(), file, bytes -> {})))
                        .isPresent();
    }

    /** The first job into S3 writes its PNGs straight to their place, so an interrupted one has left some. */
    private Set<String> idsWithOwnMasks() {
        Set<String> ids = new HashSet<>(published.idsInTheFiles());
        if (guard.folder().path().isEmpty() && published.isEmpty()) {
            KnownVideos.read(storage.files(), guard.folder()).ifPresent(known -> ids.addAll(known.ids()));
        }
        return ids;
    }

    private static Optional<String> removal(Collection<String> ids) {
        return ids.isEmpty()
                ? Optional.empty()
                : Optional.of("the job would remove the labels of " + Markdown.count(ids.size(), "video")
                        + " missing from its inputs (" + CollectionChanges.firstOf(ids)
                        + "), which --append would keep");
    }

    /** The first of the videos that the output has already and that would lose labels. */
    private Optional<String> lossWithin(List<VideoSource> videos, StoredSummary summary) {
        Map<String, SourceVideo> recorded = summary.byId();
        Map<String, VideoSource> askedBefore = new HashMap<>();
        if (videos.stream()
                .anyMatch(video ->
                        recorded.containsKey(video.videoId()) && video.choice().isPresent())) {
            published.forEachStored(
                    video -> askedBefore.put(video.videoId(), video.info().source()));
        }
        for (VideoSource video : videos) {
            SourceVideo earlier = recorded.get(video.videoId());
            if (earlier == null) {
                continue;
            }
            if (summary.labelledBy(earlier).isGroundTruth()) {
                return Optional.of("the job would replace the ground truth of " + video.videoId());
            }
            Optional<VideoSource> before = Optional.ofNullable(askedBefore.get(video.videoId()));
            if (before.filter(same -> same.choice().equals(video.choice())).isEmpty()
                    && (isOtherPlane(video, before) || isNarrower(video, earlier))) {
                return Optional.of("the job would remove the labels of " + video.videoId()
                        + " in the frames or regions that it leaves out");
            }
        }
        return Optional.empty();
    }

    private static boolean isOtherPlane(VideoSource video, Optional<VideoSource> before) {
        FootageConfig now = video.settings();
        return before.map(VideoSource::settings)
                .filter(then -> then.channel() != now.channel() || then.slice() != now.slice())
                .isPresent();
    }

    private boolean isNarrower(VideoSource video, SourceVideo earlier) {
        if (!video.settings().restricts()) {
            return false;
        }
        Coverage before = earlier.coverage();
        try {
            Rle leftOut =
                    new Selection(video, storage.artifacts()).leftOut(new FrameSize(earlier.width(), earlier.height()));
            if (leftOut.without(Stream.ofNullable(before.ignored()).toList()).area() > 0) {
                return true;
            }
            LabelledFrames frames = new VideoProber(storage).length(video).labelled();
            return !before.frames().frames().allMatch(frames::contains);
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_INPUT);
            // The job skips this video and says why, and a skipped video keeps its labels.
            return false;
        }
    }
}
