package io.flowcut.activities.corrections;

import io.flowcut.activities.corrections.Corrections.CheckedTrack;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.MasksByFrame.Seen;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Applies the layers that a person gave in CVAT: a mask loses the pixels of the masks on higher layers. Masks of one layer may overlap, and stay
 * whole.
 */
final class Occlusion {
    /** The layers of each checked track, by its number. */
    private final Map<Integer, Map<Integer, Integer>> layers = new HashMap<>();

    /** The frames in which a mask is not on layer 0. */
    private final BitSet frames = new BitSet();

    /** By track and frame, what is left of the masks that lose pixels. */
    private final Map<Integer, Map<Integer, Rle>> cut = new HashMap<>();

    Occlusion(List<CheckedTrack> checked) {
        for (CheckedTrack one : checked) {
            layers.put(one.id(), one.layers());
            one.layers().keySet().forEach(frames::set);
        }
    }

    /** What is seen of tracks, the checked ones among them; one that is hidden in all its frames is left out. Called once. */
    List<Track> process(List<Track> tracks) {
        MasksByFrame<Track> masks = new MasksByFrame<>(tracks, Track::masks);
        frames.stream().forEach(frame -> hide(masks.at(frame)));
        return tracks.stream().flatMap(track -> visible(track).stream()).toList();
    }

    private void hide(List<Seen<Track>> frame) {
        for (Seen<Track> seen : frame) {
            Rle mask = seen.pixels();
            List<Rle> over = frame.stream()
                    .filter(other -> layer(other) > layer(seen))
                    .map(Seen::pixels)
                    .filter(other -> other.box().meets(mask.box()))
                    .toList();
            Rle rest = over.isEmpty() ? mask : mask.without(over);
            if (rest.area() < mask.area()) {
                cut.computeIfAbsent(seen.track().id(), id -> new HashMap<>()).put(seen.frame(), rest);
            }
        }
    }

    private int layer(Seen<Track> seen) {
        return layers.getOrDefault(seen.track().id(), Map.of()).getOrDefault(seen.frame(), 0);
    }

    private Optional<Track> visible(Track track) {
        Map<Integer, Rle> rests = cut.get(track.id());
        if (rests == null) {
            return Optional.of(track);
        }
        List<TrackMask> masks = track.masks().stream()
                .map(mask -> mask.with(rests.getOrDefault(mask.frame(), mask.mask())))
                .filter(mask -> mask.mask().area() > 0)
                .toList();
        return masks.isEmpty()
                ? Optional.empty()
                : Optional.of(new Track(track.id(), track.score(), masks, track.named()));
    }
}
