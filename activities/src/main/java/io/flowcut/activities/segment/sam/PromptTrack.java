package io.flowcut.activities.segment.sam;

import com.google.common.collect.Maps;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/**
 * The prompt for an object: a track of FlowCut's own, or what the objects that SAM follows have left of it.
 *
 * @param masks by frame, none empty
 * @param track the masks of the whole track
 */
record PromptTrack(NavigableMap<Integer, TrackMask> masks, Map<Integer, TrackMask> track) {
    /** Share of a mask that has to be left for it to be more than a rim. */
    private static final double LEAST_LEFT = 0.08;

    /** Half the width of a rim, in units of the root of the mask's area. */
    private static final double RIM = 0.035;

    /** A track in some of its frames. */
    static PromptTrack of(Track track, Set<Integer> frames) {
        Map<Integer, TrackMask> all = new HashMap<>();
        track.masks().forEach(mask -> all.put(mask.frame(), mask));
        return new PromptTrack(new TreeMap<>(Maps.filterKeys(all, frames::contains)), all);
    }

    /** What an object leaves, without the rim around that object. */
    PromptTrack without(TrackedObject object) {
        NavigableMap<Integer, TrackMask> left = new TreeMap<>();
        masks.forEach((frame, mask) -> {
            long whole = whole(frame).orElseThrow().area();
            Rle rest = object.at(frame)
                    .filter(predicted -> Rle.intersection(predicted.mask(), mask.mask()) > 0)
                    .map(predicted ->
                            Specks.opened(mask.mask().without(predicted.mask()), RIM * Math.sqrt((double) whole)))
                    .orElse(mask.mask());
            if (rest.area() >= LEAST_LEFT * whole) {
                left.put(frame, new TrackMask(frame, rest, mask.score()));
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

    /** How much of the track is left, in whole masks. */
    double left() {
        return masks.values().stream().mapToDouble(this::share).sum();
    }

    /** Ranks prompts as scores rank tracks. */
    double weight() {
        ToDoubleFunction<TrackMask> weight = mask -> mask.score() * Math.sqrt(share(mask));
        return masks.values().stream().mapToDouble(weight).sum() / Math.sqrt(Math.max(1, masks.size()));
    }

    private double share(TrackMask mask) {
        return mask.mask().area() / (double) whole(mask.frame()).orElseThrow().area();
    }
}
