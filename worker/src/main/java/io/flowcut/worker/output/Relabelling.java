package io.flowcut.worker.output;

import com.google.common.base.Suppliers;
import com.google.common.collect.Streams;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.classes.ClassDefinitions;
import io.flowcut.activities.collection.OutputSnapshot;
import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.output.RecordedOrigin;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.activities.video.input.FolderListing;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Tells a job that tunes the labels of an output's videos from one that would replace them with another kind: those of another method, or with fewer classes. */
final class Relabelling {
    private static final int NAMED = 3;

    private final StoredSummary summary;
    private final ArtifactStore store;
    private final Map<String, SourceVideo> recorded;
    private final Map<String, List<String>> searched = new HashMap<>();
    private final Map<ArtifactRef, List<String>> classLists = new HashMap<>();
    private final boolean usuallyClustered;

    /** The results of the published videos. They are more exact than run.json, and are read only where that shows a loss. */
    private final Supplier<Map<String, VideoResult>> stored;

    Relabelling(OutputSnapshot published, StoredSummary summary, ArtifactStore store) {
        this.summary = summary;
        this.store = store;
        recorded = summary.byId();
        usuallyClustered = isClustered(summary.usualOrigin());
        summary.searchedClasses().forEach(group -> group.videos().forEach(id -> searched.put(id, group.classes())));
        stored = Suppliers.memoize(() -> {
            Map<String, VideoResult> byId = new HashMap<>();
            published.forEachStored(video -> byId.put(video.videoId(), video));
            return byId;
        });
    }

    /** What a job with these settings would take from its first video that loses something, as far as that is known before any work. */
    Optional<String> lossBySettings(List<VideoSource> videos, PipelineConfig config) {
        Provenance ofJob = Provenance.of(config);
        for (VideoSource video : videos) {
            SourceVideo earlier = recorded.get(video.videoId());
            if (earlier == null) {
                continue;
            }
            Provenance now = withPromptsOf(video, ofJob);
            Provenance before = summary.labelledBy(earlier);
            // run.json names the prompts for all videos, even if a list gave them only to some.
            if (!now.isSameMethod(before)
                    && storedMethod(video.videoId()).filter(now::isSameMethod).isEmpty()) {
                return Optional.of(video.videoId() + " was labelled by " + before
                        + ", and the job would replace those labels with another method's (" + now + ")");
            }
            boolean namesTracks =
                    config.classes().enabled() || now.hasConfidences() || now.has(Provenance.Source.PROMPTS);
            Optional<String> loss = namesTracks ? Optional.empty() : lostClasses(earlier, List.of());
            if (loss.isPresent()) {
                return loss;
            }
        }
        return Optional.empty();
    }

    /** The classes that labelled videos would lose. Those of a detector or a model are known only once it has run. */
    Optional<String> lossByResults(Iterable<VideoResult> videos) {
        return Streams.stream(videos)
                .filter(video -> video.kept().isEmpty())
                .flatMap(video -> Stream.ofNullable(recorded.get(video.videoId()))
                        .flatMap(
                                earlier -> lostClasses(earlier, classesOf(video).orElse(List.of())).stream()))
                .findFirst();
    }

    /** Clusters have no meaning of their own, so any classes may replace them. */
    private Optional<String> lostClasses(SourceVideo earlier, List<String> classes) {
        String id = earlier.videoId();
        if (classes.isEmpty() && (earlier.origin() == null ? usuallyClustered : isClustered(earlier.origin()))) {
            return Optional.of("the job would remove the clusters of " + id);
        }
        List<String> lost = new ArrayList<>(searched.getOrDefault(id, List.of()));
        lost.removeAll(classes);
        if (!lost.isEmpty()) {
            // run.json may also list classes that a person has added, which stay with their corrections.
            storedResult(id)
                    .filter(this::hasItsClassList)
                    .flatMap(this::classesOf)
                    .ifPresent(lost::retainAll);
        }
        return lost.isEmpty()
                ? Optional.empty()
                : Optional.of("the job would remove classes that " + id + " was labelled with ("
                        + FolderListing.some(lost, NAMED) + ")");
    }

    private Optional<List<String>> classesOf(VideoResult video) {
        return video.naming()
                .map(naming -> classLists.computeIfAbsent(
                        naming.classes(),
                        list -> ClassDefinitions.read(store, list).names()));
    }

    /** The garbage collection may have removed the list. */
    private boolean hasItsClassList(VideoResult video) {
        return video.naming().flatMap(naming -> store.present(naming.classes())).isPresent();
    }

    private Optional<VideoResult> storedResult(String id) {
        return Optional.ofNullable(stored.get().get(id));
    }

    private Optional<Provenance> storedMethod(String id) {
        return storedResult(id)
                .flatMap(video -> video.origin()
                        .map(origin -> withPromptsOf(video.info().source(), Provenance.of(origin.labelledBy()))));
    }

    private static boolean isClustered(RecordedOrigin origin) {
        return origin.settings().containsKey("classes.clusters");
    }

    private static Provenance withPromptsOf(VideoSource video, Provenance ofJob) {
        return video.prompts().isPresent() ? ofJob.withPrompts() : ofJob;
    }
}
