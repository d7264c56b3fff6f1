package io.flowcut.activities.corrections;

import io.flowcut.activities.corrections.Corrections.CheckedTrack;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.MasksByFrame.Seen;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Scores;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Gives each pixel of a checked mask to one track, so that all outputs show the same. A higher layer is in front. Within a layer, a person's
 * mask is in front of FlowCut's, and of two such the smaller one, as a rider is on a motorbike. FlowCut's masks do not hide each other.
 * Pixels that a detector has given to several objects, such as a person and a helmet, stay shared within a layer.
 */
final class Occlusion {
    /** The layers of each checked track, by its number. */
    private final Map<Integer, Map<Integer, Integer>> layers = new HashMap<>();

    private final MasksByFrame<Track> found;
    private final BitSet frames = new BitSet();

    /** By track and frame, what is left of the masks that lose pixels. */
    private final Map<Integer, Map<Integer, Rle>> cut = new HashMap<>();

    /** @param found the tracks before any correction */
    Occlusion(List<CheckedTrack> checked, List<Track> found) {
        this.found = new MasksByFrame<>(found, Track::masks);
        for (CheckedTrack one : checked) {
            layers.put(one.id(), one.layers());
            one.masks().forEach(mask -> frames.set(mask.frame()));
        }
    }

    /** What is seen of tracks, the checked ones among them; one that is hidden in all its frames is left out. Called once. */
    List<Track> process(List<Track> tracks) {
        MasksByFrame<Track> masks = new MasksByFrame<>(tracks, Track::masks);
        frames.stream().forEach(frame -> hide(masks.at(frame), shared(frame)));
        return tracks.stream().flatMap(track -> visible(track).stream()).toList();
    }

    /** The parts that two of the found masks of a frame have in common. */
    private List<Rle> shared(int frame) {
        List<Rle> masks = found.at(frame).stream().map(Seen::pixels).toList();
        List<Rle> shared = new ArrayList<>();
        for (int i = 0; i < masks.size(); i++) {
            Rle mask = masks.get(i);
            masks.subList(0, i).stream()
                    .filter(other -> other.box().meets(mask.box()) && Rle.intersection(other, mask) > 0)
                    .forEach(other -> shared.add(other.and(mask)));
        }
        return shared;
    }

    private void hide(List<Seen<Track>> frame, List<Rle> shared) {
        List<Seen<Track>> frontToBack = frame.stream()
                .sorted(Comparator.comparing((Seen<Track> seen) -> -layer(seen))
                        .thenComparing(seen -> !isChecked(seen))
                        .thenComparing(seen -> seen.pixels().area())
                        .thenComparing(seen -> seen.track().id()))
                .toList();
        // A checked mask is hidden by all before it, and any other by those up to the last checked one.
        int hiding = 0;
        for (int i = 0; i < frontToBack.size(); i++) {
            Seen<Track> seen = frontToBack.get(i);
            Rle mask = seen.pixels();
            List<Rle> over = frontToBack.subList(0, isChecked(seen) ? i : hiding).stream()
                    .filter(other -> other.pixels().box().meets(mask.box()))
                    .map(other -> layer(other) == layer(seen) ? other.pixels().without(shared) : other.pixels())
                    .toList();
            Rle rest = over.isEmpty() ? mask : mask.without(over);
            if (rest.area() < mask.area()) {
                cut.computeIfAbsent(seen.track().id(), id -> new HashMap<>()).put(seen.frame(), rest);
            }
            hiding = isChecked(seen) ? i + 1 : hiding;
        }
    }

    private boolean isChecked(Seen<Track> seen) {
        return layers.containsKey(seen.track().id())
                && Scores.isChecked(seen.mask().score());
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
