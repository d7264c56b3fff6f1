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
import io.flowcut.workflows.video.VideoOrigin;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/** Tells a job that tunes the labels of an output's videos from one that would replace them with another kind: those of another method, or with fewer classes. */
final class Relabelling {
    private static final int NAMED = 3;

    private final OutputSnapshot published;
    private final StoredSummary summary;
    private final Map<String, SourceVideo> recorded;
    private final Map<String, List<String>> searched = new HashMap<>();
    private final boolean usuallyClustered;
    private final Supplier<Map<String, Provenance>> storedMethods = Suppliers.memoize(this::readMethods);

    Relabelling(OutputSnapshot published, StoredSummary summary) {
        this.published = published;
        this.summary = summary;
        recorded = summary.byId();
        usuallyClustered = isClustered(summary.usualOrigin());
        summary.searchedClasses().stream()
                .filter(group -> !group.uncertain())
                .forEach(group -> group.videos().forEach(id -> searched.put(id, group.classes())));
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
                    && !now.isSameMethod(storedMethods.get().getOrDefault(video.videoId(), before))) {
                return Optional.of(video.videoId() + " was labelled by " + before
                        + ", and the job would replace those labels with another method's (" + now + ")");
            }
            boolean namesTracks =
                    config.classes().enabled() || now.hasConfidences() || now.has(Provenance.Source.PROMPTS);
            Optional<String> loss =
                    namesTracks ? Optional.empty() : lostClasses(earlier, List.of(), /* clustered= */ false);
            if (loss.isPresent()) {
                return loss;
            }
        }
        return Optional.empty();
    }

    /** The classes that labelled videos would lose. Those of a detector or a model are known only once it has run. */
    Optional<String> lossByResults(Iterable<VideoResult> videos, ArtifactStore store) {
        Map<ArtifactRef, List<String>> lists = new HashMap<>();
        return Streams.stream(videos)
                .filter(video -> video.kept().isEmpty() && recorded.containsKey(video.videoId()))
                .flatMap(video -> lostClasses(
                        Objects.requireNonNull(recorded.get(video.videoId())),
                        video.naming()
                                .map(naming -> lists.computeIfAbsent(
                                        naming.classes(),
                                        list -> ClassDefinitions.read(store, list)
                                                .names()))
                                .orElse(List.of()),
                        video.origin().filter(VideoOrigin::clustered).isPresent())
                        .stream())
                .findFirst();
    }

    private Optional<String> lostClasses(SourceVideo earlier, List<String> classes, boolean clustered) {
        if (!clustered && (earlier.origin() == null ? usuallyClustered : isClustered(earlier.origin()))) {
            return Optional.of("the job would remove the clusters of " + earlier.videoId());
        }
        List<String> lost = searched.getOrDefault(earlier.videoId(), List.of()).stream()
                .filter(name -> !classes.contains(name))
                .toList();
        return lost.isEmpty()
                ? Optional.empty()
                : Optional.of("the job would remove classes that " + earlier.videoId() + " was labelled with ("
                        + FolderListing.some(lost, NAMED) + ")");
    }

    private static boolean isClustered(RecordedOrigin origin) {
        return origin.settings().containsKey("classes.clusters");
    }

    private static Provenance withPromptsOf(VideoSource video, Provenance ofJob) {
        return video.prompts().isPresent() ? ofJob.withPrompts() : ofJob;
    }

    private Map<String, Provenance> readMethods() {
        Map<String, Provenance> methods = new HashMap<>();
        published.forEachStored(video -> video.origin()
                .ifPresent(origin -> methods.put(
                        video.videoId(), withPromptsOf(video.info().source(), Provenance.of(origin.labelledBy())))));
        return methods;
    }
}
