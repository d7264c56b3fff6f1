package io.flowcut.activities.corrections;

import com.google.common.collect.Sets;
import io.flowcut.activities.corrections.Corrections.CheckedTrack;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Takes corrections back by their record. Each checked or removed track names its origins, and those that share one are restored together. */
final class EditOrigins {
    private static final String DRAWN = "drawn-";
    private static final String UNRECORDED = "unrecorded-";

    private final Corrections corrections;
    private final List<Removal> removals;

    /** @param found the tracks of the labelling, without corrections */
    EditOrigins(Corrections corrections, List<Track> found) {
        this.corrections = corrections;
        removals = Stream.concat(corrections.removals().stream(), GuessedOrigins.of(corrections, found).stream())
                .toList();
    }

    static Set<String> found(List<TrackMask> masks) {
        return Set.of(Corrections.digest(masks));
    }

    static Set<String> drawn(List<TrackMask> masks) {
        return Set.of(DRAWN + Corrections.digest(masks));
    }

    static Set<String> unrecorded(List<TrackMask> masks) {
        return Set.of(UNRECORDED + Corrections.digest(masks));
    }

    static boolean areUncertain(Set<String> origins) {
        return origins.stream().anyMatch(origin -> origin.startsWith(UNRECORDED));
    }

    /** The origins of some checked tracks, and all that edits have mixed with them. */
    Set<String> of(Collection<Integer> ids) {
        Set<String> origins = new HashSet<>();
        corrections.tracks().stream()
                .filter(one -> ids.contains(one.id()))
                .forEach(one -> origins.addAll(one.origins()));
        List<Set<String>> all = Stream.concat(
                        corrections.tracks().stream().map(CheckedTrack::origins),
                        removals.stream().map(Removal::madeOf))
                .toList();
        for (int known = 0; known < origins.size(); ) {
            known = origins.size();
            all.stream().filter(other -> !Collections.disjoint(origins, other)).forEach(origins::addAll);
        }
        return origins;
    }

    /** The checked tracks that were made of some origins. */
    List<CheckedTrack> madeOf(Set<String> origins) {
        return corrections.tracks().stream()
                .filter(one -> !Collections.disjoint(origins, one.origins()))
                .toList();
    }

    /** The corrections without all that was done to some origins. */
    Corrections without(Set<String> origins) {
        List<CheckedTrack> kept = new ArrayList<>(corrections.tracks());
        kept.removeAll(madeOf(origins));
        List<Removal> back = removals.stream()
                .filter(one -> !Collections.disjoint(origins, one.madeOf()))
                .toList();
        Set<String> seen = new HashSet<>(origins);
        back.forEach(one -> seen.add(one.masks()));
        return bringingBack(back, kept, seen);
    }

    /** @param numbers those that tracks have now */
    Corrections withoutDeletions(Set<Integer> numbers) {
        List<Removal> back = removals.stream().filter(Removal::deleted).toList();
        List<CheckedTrack> checked = new ArrayList<>(corrections.tracks());
        Set<Integer> taken = new HashSet<>(numbers);
        Set<String> seen = new HashSet<>();
        for (Removal deletion : back) {
            CheckedTrack track = deletion.track();
            if (track == null) {
                seen.add(deletion.masks());
            } else {
                checked.add(track.with(
                        track.track().numbered(taken.add(track.id()) ? track.id() : Corrections.free(taken))));
            }
        }
        return bringingBack(back, checked, seen);
    }

    /** @param seen the digests of found tracks that return, and must not give way to a checked track that they overlap */
    private Corrections bringingBack(List<Removal> back, List<CheckedTrack> checked, Set<String> seen) {
        Set<String> staying = removals.stream()
                .filter(one -> !back.contains(one))
                .map(Removal::masks)
                .collect(Collectors.toSet());
        List<List<TrackMask>> removed = corrections.removed().stream()
                .filter(masks -> staying.contains(Corrections.digest(masks)))
                .toList();
        List<Removal> recorded = new ArrayList<>(corrections.removals());
        recorded.removeAll(back);
        return new Corrections(checked, removed, Sets.union(corrections.left(), seen), corrections.edges(), recorded);
    }
}
