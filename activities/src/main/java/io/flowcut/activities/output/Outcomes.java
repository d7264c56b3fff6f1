package io.flowcut.activities.output;

import com.google.common.collect.Iterables;
import io.flowcut.activities.base.step.Checkpoint;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.dataset.DatasetActivities.OutcomesRequest;
import io.flowcut.workflows.dataset.VideoOutcome;
import io.flowcut.workflows.video.VideoResult;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * How the videos of a dataset ended, in the store by their position in the manifest. A later outcome of the same position
 * replaces an earlier one. Nothing that is held in memory grows with the number of videos.
 */
public final class Outcomes {
    private static final int PREFETCHED = 16;

    private final StoredPages<VideoOutcome> pages;

    public Outcomes(ArtifactStore store) {
        pages = new StoredPages<>(store, VideoOutcome.class);
    }

    /** Adds outcomes to the recorded ones and returns the reference to all of them. */
    public ArtifactRef append(OutcomesRequest request) {
        SortedMap<Integer, VideoOutcome> added = new TreeMap<>();
        request.outcomes().forEach(outcome -> added.put(outcome.position(), outcome));
        return pages.put(request.previous(), added);
    }

    /** The same outcomes, with another result for each video that the function gives one for. */
    public ArtifactRef replace(ArtifactRef recorded, Function<VideoResult, Optional<VideoResult>> change) {
        return replace(recorded, change, Checkpoint.none());
    }

    /** The same as a part of a step that resumes. */
    public ArtifactRef replace(
            ArtifactRef recorded, Function<VideoResult, Optional<VideoResult>> change, Checkpoint checkpoint) {
        Iterable<VideoOutcome> all = () -> from(0, recorded).iterator();
        Replacement finished =
                checkpoint.loop("videos updated", all, () -> new Replacement(recorded), (replacement, outcome) -> {
                    Optional<VideoResult> video = outcome.result().flatMap(change);
                    if (video.isPresent()) {
                        replacement.changed.add(new VideoOutcome(outcome.position(), video, Optional.empty()));
                    }
                    if (replacement.changed.size() == StoredPages.SIZE) {
                        flush(replacement);
                    }
                });
        flush(finished);
        return finished.stored;
    }

    private static final class Replacement {
        private ArtifactRef stored;
        private final List<VideoOutcome> changed = new ArrayList<>();

        Replacement(ArtifactRef stored) {
            this.stored = stored;
        }
    }

    private void flush(Replacement replacement) {
        if (!replacement.changed.isEmpty()) {
            replacement.stored = append(new OutcomesRequest(Optional.of(replacement.stored), replacement.changed));
            replacement.changed.clear();
        }
    }

    /** The last outcome of each video, in the order of the manifest, from a position on. */
    public Stream<VideoOutcome> from(int first, ArtifactRef outcomes) {
        return pages.from(first, outcomes).map(Map.Entry::getValue);
    }

    /** The results of the labelled videos, in the order of the manifest, to be gone over as often as needed. */
    public Iterable<VideoResult> labelled(ArtifactRef outcomes) {
        return () ->
                from(0, outcomes).flatMap(outcome -> outcome.result().stream()).iterator();
    }

    /** The same videos for a reader of their index, tracks and segments, which are fetched for several videos at once. */
    public static Iterable<VideoResult> prefetched(ArtifactStore store, Iterable<VideoResult> videos) {
        return prefetched(store, videos, video -> List.of(video.info().index(), video.tracks(), video.segments()));
    }

    /** The same for a reader of only some artifacts of each. */
    public static Iterable<VideoResult> prefetched(
            ArtifactStore store, Iterable<VideoResult> videos, Function<VideoResult, List<ArtifactRef>> read) {
        return Iterables.concat(Iterables.transform(Iterables.partition(videos, PREFETCHED), some -> {
            store.prefetch(some.stream().map(read).flatMap(List::stream).toList());
            return some;
        }));
    }

    /** The same in memory, by the ids of the videos. */
    public Map<String, VideoResult> byId(ArtifactRef outcomes) {
        Map<String, VideoResult> videos = new LinkedHashMap<>();
        labelled(outcomes).forEach(video -> videos.put(video.videoId(), video));
        return videos;
    }
}
