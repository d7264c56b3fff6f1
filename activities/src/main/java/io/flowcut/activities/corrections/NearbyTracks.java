package io.flowcut.activities.corrections;

import io.flowcut.activities.objects.TrackMask;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Finds the tracks that may show the same object as another one, since most tracks of a video never meet in time or place. Not thread-safe. */
final class NearbyTracks<T> {
    /** Frames that share a list of tracks. */
    private static final int BLOCK = 64;

    private final List<SampledTrack<T>> tracks = new ArrayList<>();

    /** The indices of the tracks in each block of frames. */
    private final Map<Integer, List<Integer>> blocks = new HashMap<>();

    /** @param masksOf gives the masks of a track in the order of their frames */
    NearbyTracks(List<T> all, Function<T, List<TrackMask>> masksOf) {
        for (T track : all) {
            List<TrackMask> masks = masksOf.apply(track);
            if (!masks.isEmpty()) {
                blocks(masks)
                        .forEach(block -> blocks.computeIfAbsent(block, none -> new ArrayList<>())
                                .add(tracks.size()));
                tracks.add(new SampledTrack<>(track, masks));
            }
        }
    }

    private static IntStream blocks(List<TrackMask> masks) {
        return IntStream.rangeClosed(
                masks.get(0).frame() / BLOCK, masks.getLast().frame() / BLOCK);
    }

    /** The tracks that share some time and place with these masks, in their order. */
    List<SampledTrack<T>> of(List<TrackMask> masks) {
        if (masks.isEmpty()) {
            return List.of();
        }
        Set<Integer> indices = new TreeSet<>();
        blocks(masks).forEach(block -> indices.addAll(blocks.getOrDefault(block, List.of())));
        SampledTrack<?> own = new SampledTrack<>(masks, masks);
        return indices.stream().map(tracks::get).filter(own::meets).toList();
    }

    /** Those of them that are the same object. */
    List<SampledTrack<T>> sameAs(List<TrackMask> masks) {
        return of(masks).stream().filter(one -> one.isSame(masks)).toList();
    }

    /** A copy of some masks without those whose object one of the tracks shows. */
    List<TrackMask> without(List<TrackMask> masks) {
        List<TrackMask> rest = new ArrayList<>(masks);
        of(masks).forEach(one -> rest.removeIf(one::shows));
        return rest;
    }
}
