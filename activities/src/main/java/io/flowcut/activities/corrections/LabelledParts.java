package io.flowcut.activities.corrections;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.Coverage;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the videos of an output that have the same content: copies, and other ranges, regions or rates of one file. Not thread-safe. */
final class LabelledParts {
    private final ArtifactStore store;
    private final Iterable<VideoResult> videos;
    private final Map<String, Coverage> coverages = new HashMap<>();

    /** By digest, where several videos have it; most outputs have no corrections and never ask. */
    private @Nullable Map<String, List<VideoInfo>> repeated;

    LabelledParts(ArtifactStore store, Iterable<VideoResult> videos) {
        this.store = store;
        this.videos = videos;
    }

    /** All that have the content of a video, itself too. */
    List<VideoInfo> of(VideoInfo video) {
        if (repeated == null) {
            Set<String> seen = new HashSet<>();
            Map<String, List<VideoInfo>> found = new HashMap<>();
            for (VideoResult one : videos) {
                if (!seen.add(one.info().digest())) {
                    found.put(one.info().digest(), new ArrayList<>());
                }
            }
            if (!found.isEmpty()) {
                videos.forEach(one ->
                        Optional.ofNullable(found.get(one.info().digest())).ifPresent(same -> same.add(one.info())));
            }
            repeated = found;
        }
        return repeated.getOrDefault(video.digest(), List.of(video));
    }

    /** Those of them that have the same frames and pixels labelled. */
    List<VideoInfo> copiesOf(VideoInfo video) {
        return of(video).stream()
                .filter(other -> other.view().digest().equals(video.view().digest()))
                .toList();
    }

    /** Whether some masks come into what is labelled of a video. */
    boolean meets(VideoInfo video, List<TrackMask> masks) {
        Coverage coverage = coverages.computeIfAbsent(video.source().videoId(), id -> Coverage.of(video, store));
        return coverage.meets(masks);
    }
}
