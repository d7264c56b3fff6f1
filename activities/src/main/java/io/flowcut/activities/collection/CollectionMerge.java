package io.flowcut.activities.collection;

import com.google.common.base.Suppliers;
import com.google.common.collect.Iterators;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.classes.TrackClusters;
import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.output.AppendedVideos;
import io.flowcut.activities.output.CollectionChanges;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.video.FrameChecksums.Match;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.input.VideoIds;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.dataset.VideoOutcome;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoOrigin;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoSource;
import io.flowcut.workflows.video.Warning;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Joins the videos of a job with those that its output holds. A job that appends keeps all of these, and any job keeps those that it had to skip. A skipped
 * video that is kept has two outcomes: its labels in their place, and its failure at the end. For one use.
 */
public final class CollectionMerge {
    private final ArtifactStore store;
    private final OutputSnapshot published;
    private final PipelineConfig config;
    private final StepProgress progress;
    private final VideoOrigins origins;
    private final Outcomes.Writer merged;
    private final ContinuedVideos continued;

    /** The published videos that the job has not met yet, by their ids. */
    private final Map<String, OutputSnapshot.Listed> unmet = new LinkedHashMap<>();

    /** The published videos that are in the merged outcomes, by their ids. */
    private final Map<String, Kept> kept = new LinkedHashMap<>();

    private final List<FailedVideo> failures = new ArrayList<>();

    /** The videos with the same content that were replaced although it is not recorded whether their request has changed. */
    private final List<String> unrecorded = new ArrayList<>();

    /** The clusters that the job's tracks could not join. */
    private List<String> lostClusters = List.of();

    private int end;
    private int added;
    private int replaced;

    /** @param keepsVideos whether some of the videos are of an earlier job */
    public record Merged(ArtifactRef outcomes, CollectionChanges changes, boolean keepsVideos) {}

    /** As much of a kept video as tells whether a new result is the same; there may be millions. */
    private record Kept(
            int position,
            VideoSource source,
            String digest,
            LabelledFrames frames,
            String labels,
            VideoOrigin origin) {}

    public CollectionMerge(
            ArtifactStore store, OutputSnapshot published, PipelineConfig config, StepProgress progress) {
        this.store = store;
        this.published = published;
        this.config = config;
        this.progress = progress;
        origins = new VideoOrigins(config);
        continued = new ContinuedVideos(published, store);
        merged = new Outcomes(store).writer(Optional.empty());
    }

    /** @param ofTheJob the outcomes of the job's own videos */
    public Merged process(ArtifactRef ofTheJob) {
        published.videos().forEach(video -> unmet.put(video.videoId(), video));
        if (config.dataset().append()) {
            append(ofTheJob);
        } else {
            replace(ofTheJob);
        }
        failures.forEach(failure -> merged.put(new VideoOutcome(end++, Optional.empty(), Optional.of(failure))));
        return new Merged(merged.flush(), changes(), !kept.isEmpty());
    }

    /** The videos of the job that {@link #process} has found to be remuxed or grown. */
    public ContinuedVideos continued() {
        return continued;
    }

    private void replace(ArtifactRef ofTheJob) {
        Map<String, VideoOutcome> skipped = new LinkedHashMap<>();
        forEach(ofTheJob, video -> video, outcome -> {
            merged.put(outcome);
            end = outcome.position() + 1;
            outcome.failure()
                    .filter(failure -> unmet.containsKey(failure.videoId()))
                    .ifPresent(failure -> skipped.put(failure.videoId(), outcome));
            outcome.result().ifPresent(video -> {
                added++;
                // Another video may have taken the id of an earlier one, such as the next day's of the same camera.
                unmet.computeIfPresent(
                        video.videoId(),
                        (id, earlier) -> isAnother(earlier.videoId(), earlier.digest(), video.info())
                                        && !isOtherReading(earlier, video.info())
                                ? earlier
                                : null);
            });
        });
        // A job that has labelled nothing fails, and leaves the output as it is.
        if (added > 0 && !skipped.isEmpty()) {
            published.keep(
                    skipped::containsKey,
                    video -> {
                        VideoOutcome outcome = Objects.requireNonNull(skipped.get(video.videoId()));
                        keep(outcome.position(), video);
                        failures.add(outcome.failure().orElseThrow());
                    },
                    progress);
        }
    }

    /** Whether a video lacks the frames of the published video that has an id and a digest. */
    private boolean isAnother(String id, String digest, VideoInfo now) {
        return !digest.equals(now.digest()) && continued.match(id, now) == Match.OTHER;
    }

    /** The digest of a stack or a folder also depends on which of its images are chosen. */
    private boolean isOtherReading(OutputSnapshot.Listed earlier, VideoInfo now) {
        return earlier.uri().equals(now.source().uri()) && !(VideoIndex.of(now, store) instanceof VideoIndex.File);
    }

    private void append(ArtifactRef ofTheJob) {
        published.requireKnown();
        published.keep(id -> true, video -> keep(end++, video), progress);
        Map<String, UnaryOperator<VideoResult>> confirmed = new HashMap<>();
        Supplier<Set<String>> taken = Suppliers.memoize(() -> idsOf(ofTheJob));
        forEach(ofTheJob, video -> withOwnId(video, taken), outcome -> {
            outcome.failure().ifPresent(failures::add);
            outcome.result().ifPresent(video -> {
                // All videos of a job have the same centres.
                if (added + replaced == 0 && config.classes().clusters() > 0) {
                    lostClusters = TrackClusters.lostClusters(store, video);
                }
                add(video, confirmed);
            });
        });
        if (!confirmed.isEmpty()) {
            for (VideoResult video : new Outcomes(store).labelled(merged.flush())) {
                UnaryOperator<VideoResult> update = confirmed.get(video.videoId());
                if (update != null) {
                    merged.put(Objects.requireNonNull(kept.get(video.videoId())).position(), update.apply(video));
                }
            }
        }
    }

    private Set<String> idsOf(ArtifactRef outcomes) {
        Set<String> ids = new HashSet<>();
        new Outcomes(store).labelled(outcomes).forEach(video -> ids.add(video.videoId()));
        return ids;
    }

    /**
     * Numbers a video that has the id of a kept one without its frames. That happens when its file has changed since the job was opened.
     *
     * @param taken the ids of the job's videos
     */
    private VideoResult withOwnId(VideoResult video, Supplier<Set<String>> taken) {
        VideoSource source = video.info().source();
        String id = source.videoId();
        if (mayHave(id, video.info())) {
            return video;
        }
        for (int number = 2; !mayHave(id, video.info()) || !taken.get().add(id); number++) {
            id = VideoIds.safe(source.videoId()) + "-" + number;
        }
        return video.with(video.info()
                .from(new VideoSource(id, source.uri(), source.frameList(), source.choice(), source.prompts())
                        .with(source.membership())));
    }

    private boolean mayHave(String id, VideoInfo video) {
        Kept earlier = kept.get(id);
        if (earlier == null || !isAnother(id, earlier.digest(), video)) {
            return true;
        }
        // Another channel or slice is another setting of the same video.
        FootageConfig before = earlier.source().settings();
        FootageConfig now = video.source().settings();
        return before.channel() != now.channel() || before.slice() != now.slice();
    }

    /** @param confirmed gets each video that keeps its labels although others were found now, with a function that gives it the present place and state of its file */
    private void add(VideoResult video, Map<String, UnaryOperator<VideoResult>> confirmed) {
        Kept earlier = kept.get(video.videoId());
        if (earlier == null) {
            added++;
            merged.put(end++, video);
            return;
        }
        VideoOrigin now = video.origin().orElseThrow();
        VideoOrigin unchanged = now.with(earlier.origin().kept().orElseThrow());
        boolean sameFile = earlier.digest().equals(video.info().digest());
        boolean sameContent = sameFile
                || (continued.match(video.videoId(), video.info()) == Match.SAME
                        && earlier.frames().equals(video.info().labelled()));
        boolean comparable =
                sameContent && !earlier.origin().kept().orElseThrow().restored();
        if (comparable
                && earlier.labels().equals(labels(video))
                && earlier.origin().settings().equals(now.settings())) {
            // It may lie elsewhere now.
            merged.put(earlier.position(), video.with(unchanged));
        } else if (comparable
                && origins.askForTheSame(
                        earlier.origin(), earlier.source(), video.info().source())
                && !origins.mayHaveOtherWeights(store)) {
            // Another release, or another kind of CPU, is no reason to change labels that people may have seen.
            VideoOrigin origin = new VideoOrigin(
                    earlier.origin().labelledBy(), now.settings(), now.request(), now.file(), unchanged.kept());
            VideoInfo file = video.info();
            confirmed.put(
                    video.videoId(),
                    before -> (sameFile ? listedAs(before, file.source()) : inFile(before, file)).with(origin));
        } else {
            replaced++;
            kept.remove(video.videoId());
            merged.put(earlier.position(), video);
            if (sameContent && (!comparable || earlier.origin().request().isEmpty())) {
                unrecorded.add(video.videoId());
            }
        }
    }

    /** The labels of a video, with the place and the membership that it has now. */
    private static VideoResult listedAs(VideoResult labels, VideoSource now) {
        VideoInfo moved = labels.at(now.uri()).info();
        return labels.with(moved.from(moved.source().with(now.membership())));
    }

    /** The labels of a video for another file with the same frames. */
    private static VideoResult inFile(VideoResult labels, VideoInfo file) {
        return labels.with(file.withFixedCamera(labels.info().fixedCamera())
                .withDoubts(labels.info().doubts()));
    }

    private void keep(int position, VideoResult video) {
        unmet.remove(video.videoId());
        kept.put(
                video.videoId(),
                new Kept(
                        position,
                        video.info().source(),
                        video.info().digest(),
                        video.info().labelled(),
                        labels(video),
                        video.origin().orElseThrow()));
        merged.put(position, video);
        progress.finished(0);
    }

    private static String labels(VideoResult video) {
        return new Sha256()
                .text(OutputSnapshot.masksOf(video))
                .text(video.segments().sha256())
                .text(video.info().view().digest())
                .hex();
    }

    /** Hands over the outcomes of the job, each video with its final id and its origin. */
    private void forEach(ArtifactRef ofTheJob, UnaryOperator<VideoResult> naming, Consumer<VideoOutcome> action) {
        Iterators.partition(new Outcomes(store).from(0, ofTheJob).iterator(), Parallel.REQUESTS)
                .forEachRemaining(some -> {
                    store.prefetch(some.stream()
                            .flatMap(outcome -> outcome.result().stream())
                            .map(video -> video.info().index())
                            .toList());
                    for (VideoOutcome outcome : some) {
                        Optional<VideoResult> video =
                                outcome.result().map(naming).map(one -> origins.recorded(one, store));
                        video.ifPresent(one -> continued.add(one.info()));
                        action.accept(new VideoOutcome(outcome.position(), video, outcome.failure()));
                        progress.finished(0);
                    }
                });
    }

    private CollectionChanges changes() {
        return new CollectionChanges(
                config.dataset().append() ? new AppendedVideos(added, replaced, kept.size()) : null,
                kept.isEmpty() ? "" : labelledBy(),
                warnings());
    }

    private String labelledBy() {
        Stream<String> ofKept =
                kept.values().stream().map(video -> video.origin().labelledBy());
        Stream<String> ofTheJob =
                added + replaced > 0 ? Stream.of(Provenance.of(config).toString()) : Stream.empty();
        return Stream.concat(ofKept, ofTheJob)
                .distinct()
                .map(Provenance::of)
                .reduce(Provenance::and)
                .orElseThrow()
                .toString();
    }

    private List<Warning> warnings() {
        List<Warning> warnings = new ArrayList<>();
        if (!unmet.isEmpty()) {
            String text = "removed the labels of " + Markdown.count(unmet.size(), "video")
                    + " that the inputs lack, which --append would have kept";
            warnings.add(Warning.ofVideos(Warning.REMOVED, text, unmet.keySet()));
        }
        if (!unrecorded.isEmpty()) {
            String text = "replaced the labels of " + Markdown.count(unrecorded.size(), "video")
                    + " whose earlier settings were different or unknown";
            warnings.add(Warning.ofVideos(Warning.REPLACED, text, unrecorded));
        }
        List<String> skipped = failures.stream()
                .map(FailedVideo::videoId)
                .filter(kept::containsKey)
                .toList();
        if (!skipped.isEmpty()) {
            String text = "kept the earlier labels of " + Markdown.count(skipped.size(), "skipped video");
            warnings.add(Warning.ofVideos(Warning.SKIPPED_AND_KEPT, text, skipped));
        }
        if (published.restored() > 0) {
            warnings.add(Warning.ofOutput(
                    Warning.RESTORED,
                    "the store lacked the results of " + Markdown.count(published.restored(), "earlier video")
                            + ", so their tracks were read back from the labels"));
        }
        if (mixesClusters()) {
            warnings.add(Warning.ofOutput(
                    Warning.OTHER_CLUSTERS,
                    "the new tracks were clustered separately, so the cluster names do not match those"
                            + " of the earlier videos"));
        } else if (!lostClusters.isEmpty()) {
            warnings.add(Warning.ofOutput(
                    Warning.OTHER_CLUSTERS,
                    "no video of " + String.join(", ", lostClusters)
                            + " could be read when the network changed, so new tracks of that kind may get other"
                            + " cluster names than the earlier ones"));
        }
        return warnings;
    }

    private boolean mixesClusters() {
        return config.classes().clusters() > 0
                && added + replaced > 0
                && kept.values().stream().anyMatch(video -> video.origin().clustered())
                && TrackClusters.givenCentres(store, config).isEmpty();
    }
}
