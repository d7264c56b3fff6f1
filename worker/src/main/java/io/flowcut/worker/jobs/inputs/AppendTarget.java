package io.flowcut.worker.jobs.inputs;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.classes.ClassDefinitions;
import io.flowcut.activities.classes.TrackClusters;
import io.flowcut.activities.collection.OutputSnapshot;
import io.flowcut.activities.collection.VideoIdentities;
import io.flowcut.activities.output.OutputManifest;
import io.flowcut.activities.video.input.KnownVideos;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Membership;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** What the collection that a job appends to means for the request of that job. */
final class AppendTarget {
    private final Storage storage;
    private final Location folder;
    private final OutputSnapshot published;
    private final VideoIdentities identities;

    /** @throws FlowCutException of type BadInput where the folder holds labels that nothing can be added to, and of type Config where they are of another store */
    AppendTarget(Storage storage, Location folder) {
        this.storage = storage;
        this.folder = folder;
        published = new OutputSnapshot(storage.files(), storage.artifacts(), folder);
        published.requireKnown();
        published.manifest().map(OutputManifest::found).ifPresent(this::requireThisStore);
        identities = new VideoIdentities(published, storage, /* appends= */ true);
    }

    /** Reading the videos back from their labels would lose what another store still has. */
    private void requireThisStore(ArtifactRef outcomes) {
        Location recorded = Location.of(outcomes.uri());
        // A command on a disk may have no access to S3.
        boolean reachable = recorded.path().isPresent() || folder.path().isEmpty();
        if (reachable
                && storage.artifacts().present(outcomes).isEmpty()
                && storage.files().isFile(recorded)) {
            throw FlowCutException.config(
                    "storage.uri: the results of the videos in " + folder + " are in another store; set it to "
                            + recorded.parent().parent().parent());
        }
    }

    /** Lets the collection's videos keep their ids wherever they lie, and keeps these from other videos of the same name, such as the next day's of the same camera. */
    void reserveIds(KnownVideos known) {
        known.recogniseBy(identities);
    }

    /**
     * The settings with the layout of the collection, and with the centres of its clusters.
     *
     * @param config with the definitions of its classes
     * @throws FlowCutException of type Config where the collection has another number of clusters
     */
    PipelineConfig fit(PipelineConfig config) {
        PipelineConfig clustered = config.classes().clusters() > 0 ? withCentres(config) : config;
        return published.isPacked()
                ? Settings.with(
                        clustered, Map.of("dataset", Settings.with(config.dataset(), Map.of("layout", "packed"))))
                : clustered;
    }

    private PipelineConfig withCentres(PipelineConfig config) {
        AtomicReference<@Nullable VideoResult> last = new AtomicReference<>();
        published.forEachStored(video -> {
            if (video.origin().orElseThrow().clustered()) {
                last.set(video);
            }
        });
        VideoResult video = last.get();
        if (video == null) {
            return config;
        }
        int count = config.classes().clusters();
        Object earlier = video.origin().orElseThrow().settings().get("classes.clusters");
        if (!Integer.valueOf(count).equals(earlier)) {
            throw FlowCutException.config(
                    "classes.clusters: " + folder + " has " + earlier
                            + " clusters, which new tracks are sorted into; give that number, or label all videos again without --append");
        }
        ArtifactStore store = storage.artifacts();
        return TrackClusters.centresOf(store, video)
                .map(centres ->
                        new ClassDefinitions(ClassDefinitions.clusters(count).classes(), List.of(), centres))
                .map(classes -> config.with(config.classes().with(classes.store(store))))
                .orElse(config);
    }

    /** The inputs that the collection does not have already, or has in another split or group. An input without these keeps the ones that it had. */
    List<VideoSource> lacking(List<VideoSource> inputs, PipelineConfig config) {
        Map<String, Membership> recorded = new HashMap<>();
        published
                .findSummary()
                .ifPresent(run -> run.videos().forEach(video -> recorded.put(video.videoId(), video.membership())));
        Set<VideoSource> lacking = new HashSet<>(identities.lacking(inputs, config));
        List<VideoSource> wanted = new ArrayList<>();
        for (VideoSource input : inputs) {
            Membership earlier = recorded.getOrDefault(input.videoId(), Membership.DEFAULT);
            Membership now = input.membership().or(earlier);
            if (lacking.contains(input) || !now.equals(earlier)) {
                wanted.add(input.with(now));
            }
        }
        return wanted;
    }
}
