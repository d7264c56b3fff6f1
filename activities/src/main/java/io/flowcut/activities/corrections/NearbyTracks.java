package io.flowcut.activities.corrections;

import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Finds the tracks that may show the same object as another one, since most tracks of a video never meet in time or place. Not thread-safe. */
final class NearbyTracks<T> {
    /** Frames that share a list of tracks. */
    private static final int BLOCK = 64;

    private final Map<Integer, List<Near<T>>> blocks = new HashMap<>();

    /** A track, whose masks are read only if another one is in some of the same time. */
    static final class Near<T> {
        private final int index;
        private final T track;
        private final List<TrackMask> masks;
        private final int first;
        private final int last;
        private @Nullable Box box;
        private @Nullable SampledTrack sampled;

        private Near(int index, T track, List<TrackMask> masks) {
            this.index = index;
            this.track = track;
            this.masks = masks;
            first = masks.get(0).frame();
            last = masks.get(masks.size() - 1).frame();
        }

        T track() {
            return track;
        }

        SampledTrack sampled() {
            if (sampled == null) {
                sampled = new SampledTrack(masks);
            }
            return sampled;
        }

        private Box box() {
            if (box == null) {
                box = masks.stream()
                        .map(mask -> mask.mask().box())
                        .reduce(Box::with)
                        .orElseThrow();
            }
            return box;
        }

        private IntStream blocks() {
            return IntStream.rangeClosed(first / BLOCK, last / BLOCK);
        }

        private boolean meets(Near<?> other) {
            return first <= other.last && other.first <= last && box().meets(other.box());
        }
    }

    /** @param masksOf gives the masks of a track in the order of their frames */
    NearbyTracks(List<T> tracks, Function<T, List<TrackMask>> masksOf) {
        for (int i = 0; i < tracks.size(); i++) {
            List<TrackMask> masks = masksOf.apply(tracks.get(i));
            if (!masks.isEmpty()) {
                Near<T> near = new Near<>(i, tracks.get(i), masks);
                near.blocks()
                        .forEach(block -> blocks.computeIfAbsent(block, none -> new ArrayList<>())
                                .add(near));
            }
        }
    }

    /** The tracks that share some time and place with these masks, in their order. */
    List<Near<T>> of(List<TrackMask> masks) {
        if (masks.isEmpty()) {
            return List.of();
        }
        Near<?> own = new Near<>(0, masks, masks);
        return own.blocks()
                .mapToObj(block -> blocks.getOrDefault(block, List.of()))
                .flatMap(List::stream)
                .filter(own::meets)
                .distinct()
                .sorted(Comparator.comparingInt(near -> near.index))
                .toList();
    }
}
