package io.flowcut.activities.segment.sam;

import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/**
 * The prompt for an object: a track of FlowCut's own, or what the objects that SAM follows have left of it.
 *
 * @param masks by frame, none empty
 * @param whole the masks with what other objects have of them
 * @param track at the size of the video
 */
record PromptTrack(NavigableMap<Integer, TrackMask> masks, Track track, Map<Integer, TrackMask> whole) {
    /** Share of a mask that has to be left for it to be more than a rim. */
    private static final double LEAST_LEFT = 0.08;

    /** Half the width of a rim, in units of the root of the mask's area. */
    private static final double RIM = 0.035;

    /** A track in some of its frames. */
    static PromptTrack of(Track track, Set<Integer> frames, Shot shot) {
        NavigableMap<Integer, TrackMask> masks = new TreeMap<>();
        track.masks().stream()
                .filter(mask -> frames.contains(mask.frame()))
                .map(mask -> mask.with(shot.reduced(mask.mask())))
                .filter(mask -> mask.mask().area() > 0)
                .forEach(mask -> masks.put(mask.frame(), mask));
        return new PromptTrack(masks, track, masks);
    }

    /** What an object leaves, without the rim around that object. */
    PromptTrack without(TrackedObject object) {
        NavigableMap<Integer, TrackMask> left = new TreeMap<>();
        masks.forEach((frame, mask) -> {
            long area = wholeArea(frame);
            Rle rest = object.at(frame)
                    .filter(predicted -> Rle.intersection(predicted.mask(), mask.mask()) > 0)
                    .map(predicted ->
                            Specks.opened(mask.mask().without(predicted.mask()), RIM * Math.sqrt((double) area)))
                    .orElse(mask.mask());
            if (rest.area() >= LEAST_LEFT * area) {
                left.put(frame, new TrackMask(frame, rest, mask.score()));
            }
        });
        return new PromptTrack(left, track, whole);
    }

    Optional<Rle> at(int frame) {
        return Optional.ofNullable(masks.get(frame)).map(TrackMask::mask);
    }

    private long wholeArea(int frame) {
        return Objects.requireNonNull(whole.get(frame)).mask().area();
    }

    /** How much of the track is left, in whole masks. */
    double left() {
        return masks.values().stream().mapToDouble(this::share).sum();
    }

    /** Ranks prompts as scores rank tracks. */
    double weight() {
        ToDoubleFunction<TrackMask> weight = mask -> Math.sqrt(track.score() * share(mask));
        return masks.values().stream().mapToDouble(weight).sum() / Math.sqrt(Math.max(1, masks.size()));
    }

    private double share(TrackMask mask) {
        return mask.mask().area() / (double) wholeArea(mask.frame());
    }
}
