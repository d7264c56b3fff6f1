package io.flowcut.activities.instances.sam;

import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.matching.Track;
import io.flowcut.activities.matching.TrackMask;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The prompt for an object: a track of FlowCut's own, or what the objects that SAM follows have left of it.
 *
 * @param masks by frame, none empty
 * @param track the masks of the whole track
 */
record PromptTrack(NavigableMap<Integer, TrackMask> masks, Map<Integer, TrackMask> track) {
    /** Share of a mask that has to be left for it to be more than a rim. */
    private static final double LEAST_LEFT = 0.3;

    static PromptTrack of(Track track) {
        NavigableMap<Integer, TrackMask> masks = new TreeMap<>();
        track.masks().forEach(mask -> masks.put(mask.frame(), mask));
        return new PromptTrack(masks, masks);
    }

    PromptTrack in(Set<Integer> frames) {
        NavigableMap<Integer, TrackMask> some = new TreeMap<>(masks);
        some.keySet().retainAll(frames);
        return new PromptTrack(some, track);
    }

    /** What an object leaves; the score of a mask shrinks with it. */
    PromptTrack without(TrackedObject object) {
        NavigableMap<Integer, TrackMask> left = new TreeMap<>();
        masks.forEach((frame, mask) -> {
            Rle rest = object.at(frame)
                    .map(drawn -> mask.mask().without(drawn.mask()))
                    .orElse(mask.mask());
            if (rest.area() >= LEAST_LEFT * whole(frame).orElseThrow().area()) {
                left.put(
                        frame,
                        new TrackMask(
                                frame,
                                rest,
                                mask.score()
                                        * Math.sqrt(rest.area()
                                                / (double) mask.mask().area())));
            }
        });
        return new PromptTrack(left, track);
    }

    Optional<Rle> at(int frame) {
        return Optional.ofNullable(masks.get(frame)).map(TrackMask::mask);
    }

    /** The track's mask, with what other objects have of it. */
    Optional<Rle> whole(int frame) {
        return Optional.ofNullable(track.get(frame)).map(TrackMask::mask);
    }

    /** Ranks leads as scores rank tracks. */
    double weight() {
        return masks.values().stream().mapToDouble(TrackMask::score).sum() / Math.sqrt(Math.max(1, masks.size()));
    }
}
