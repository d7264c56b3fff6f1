package io.flowcut.activities.output;

import com.google.common.collect.Iterables;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.dataset.DatasetActivities.OutcomesRequest;
import io.flowcut.workflows.dataset.VideoOutcome;
import io.flowcut.workflows.video.VideoResult;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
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

    /** Begins to change some outcomes, or to write new ones. */
    public Writer writer(Optional<ArtifactRef> recorded) {
        return new Writer(recorded);
    }

    /** Takes outcomes in any order, and stores them a page at a time. Not thread-safe. */
    public final class Writer {
        private final List<VideoOutcome> unwritten = new ArrayList<>();
        private Optional<ArtifactRef> recorded;

        private Writer(Optional<ArtifactRef> recorded) {
            this.recorded = recorded;
        }

        public void put(int position, VideoResult video) {
            put(new VideoOutcome(position, Optional.of(video), Optional.empty()));
        }

        public void put(VideoOutcome outcome) {
            unwritten.add(outcome);
            if (unwritten.size() == StoredPages.SIZE) {
                flush();
            }
        }

        /** Stores what it was given, and returns the reference to all outcomes. */
        public ArtifactRef flush() {
            if (recorded.isEmpty() || !unwritten.isEmpty()) {
                recorded = Optional.of(append(new OutcomesRequest(recorded, unwritten)));
                unwritten.clear();
            }
            return recorded.orElseThrow();
        }
    }

    /** Stores the outcomes again, with another result for each video that the function gives one for. */
    public ArtifactRef replace(ArtifactRef recorded, Function<VideoResult, Optional<VideoResult>> change) {
        return replace(recorded, change, StepProgress.UNSHOWN);
    }

    /** @param outcomes have the changes of all videos before the position {@code next} */
    private record Cursor(ArtifactRef outcomes, int next) {}

    /** Replaces results as the work of an activity, whose next attempt goes on after the last stored page. */
    public ArtifactRef replace(
            ArtifactRef recorded, Function<VideoResult, Optional<VideoResult>> change, StepProgress progress) {
        Cursor start = progress.cursor()
                .map(text -> Json.own(text.getBytes(StandardCharsets.UTF_8), Cursor.class))
                .orElse(new Cursor(recorded, 0));
        StepProgress updated = progress.counting("videos updated", 0);
        ArtifactRef present = start.outcomes();
        List<VideoOutcome> changed = new ArrayList<>();
        for (Iterator<VideoOutcome> all = from(start.next(), recorded).iterator(); all.hasNext(); ) {
            VideoOutcome outcome = all.next();
            Optional<VideoResult> video = outcome.result().flatMap(change);
            if (video.isPresent()) {
                changed.add(new VideoOutcome(outcome.position(), video, Optional.empty()));
            }
            if (changed.size() == StoredPages.SIZE || (!all.hasNext() && !changed.isEmpty())) {
                present = append(new OutcomesRequest(Optional.of(present), changed));
                changed.clear();
                progress.storedUpTo(Json.text(new Cursor(present, outcome.position() + 1)));
            }
            updated.finished(outcome.position() + 1);
        }
        return present;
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

    /** The videos for a reader of their index, tracks and segments, which are fetched for several videos at once. */
    public static Iterable<VideoResult> prefetched(ArtifactStore store, Iterable<VideoResult> videos) {
        return prefetched(store, videos, video -> List.of(video.info().index(), video.tracks(), video.segments()));
    }

    /** The videos for a reader of only some artifacts of each, which are fetched for several videos at once. */
    public static Iterable<VideoResult> prefetched(
            ArtifactStore store, Iterable<VideoResult> videos, Function<VideoResult, List<ArtifactRef>> read) {
        return Iterables.concat(Iterables.transform(Iterables.partition(videos, Parallel.REQUESTS), some -> {
            store.prefetch(some.stream().map(read).flatMap(List::stream).toList());
            return some;
        }));
    }

    /** The results of the labelled videos in memory, by the ids of the videos. */
    public Map<String, VideoResult> byId(ArtifactRef outcomes) {
        Map<String, VideoResult> videos = new LinkedHashMap<>();
        labelled(outcomes).forEach(video -> videos.put(video.videoId(), video));
        return videos;
    }
}
