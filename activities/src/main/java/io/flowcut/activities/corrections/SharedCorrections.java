package io.flowcut.activities.corrections;

import io.flowcut.activities.corrections.Corrections.CheckedTrack;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The corrections of a video as one of its labelled parts has them: its own, and those of the other parts as far as they come into it. Each
 * part stores its own, so that no part's edits overwrite another's. A track that is edited here becomes this part's own.
 */
final class SharedCorrections {
    private final Optional<Corrections> own;
    private final Map<String, Corrections> others;
    private final List<Borrowed> borrowed = new ArrayList<>();

    /** @param shown under a number that is free here, and without the masks that a track before it has too */
    private record Borrowed(String file, CheckedTrack stored, CheckedTrack shown) {}

    /**
     * @param others by the name of their file
     * @param belongs whether masks of such a file are shown here
     */
    SharedCorrections(
            Optional<Corrections> own, Map<String, Corrections> others, BiPredicate<String, List<TrackMask>> belongs) {
        this.own = own;
        this.others = others;
        List<CheckedTrack> before = new ArrayList<>(own.orElse(Corrections.NONE).tracks());
        Set<Integer> ids = Corrections.numbers(before);
        others.forEach((file, corrections) -> {
            List<CheckedTrack> shown = new ArrayList<>();
            NearbyTracks<CheckedTrack> earlier =
                    new NearbyTracks<>(before, one -> one.track().masks());
            for (CheckedTrack stored : corrections.tracks()) {
                Track track = stored.track();
                List<TrackMask> masks = withoutThoseOf(earlier, track.masks());
                if (!masks.isEmpty() && belongs.test(file, masks)) {
                    int id = ids.add(track.id()) ? track.id() : Corrections.free(ids);
                    CheckedTrack here = new CheckedTrack(
                            new Track(id, track.score(), masks), stored.category(), stored.layers(), stored.openOn());
                    shown.add(here);
                    borrowed.add(new Borrowed(file, stored, here));
                }
            }
            before.addAll(shown);
        });
    }

    /** Where parts overlap, people may have checked one object in each. */
    private static List<TrackMask> withoutThoseOf(NearbyTracks<CheckedTrack> tracks, List<TrackMask> masks) {
        List<SampledTrack> near =
                tracks.of(masks).stream().map(NearbyTracks.Near::sampled).toList();
        return masks.stream()
                .filter(mask -> near.stream().noneMatch(one -> one.shows(mask)))
                .toList();
    }

    /** All that applies to this part. */
    Corrections all() {
        if (others.isEmpty()) {
            return own.orElse(Corrections.NONE);
        }
        List<Corrections> files =
                Stream.concat(own.stream(), others.values().stream()).toList();
        return new Corrections(
                Stream.concat(
                                own.stream().flatMap(one -> one.tracks().stream()),
                                borrowed.stream().map(Borrowed::shown))
                        .sorted(Comparator.comparing(one -> one.track().id()))
                        .toList(),
                files.stream().flatMap(one -> one.removed().stream()).distinct().toList(),
                // What was left as it is in another part may have been deleted in this one.
                own.map(Corrections::left)
                        .orElseGet(() -> files.stream()
                                .flatMap(one -> one.left().stream())
                                .collect(Collectors.toSet())),
                files.stream().flatMap(one -> one.edges().stream()).collect(Collectors.toSet()));
    }

    /** The numbers here of the tracks of some files. */
    Set<Integer> numbersOf(Predicate<String> files) {
        return borrowed.stream()
                .filter(one -> files.test(one.file()))
                .map(one -> one.shown().track().id())
                .collect(Collectors.toSet());
    }

    /**
     * What this part stores after an edit.
     *
     * @param edited what was made of {@link #all}
     * @param edges those of its present range
     */
    Corrections ownOf(Corrections edited, Set<Integer> edges) {
        List<CheckedTrack> tracks = new ArrayList<>(edited.tracks());
        borrowed.forEach(one -> tracks.remove(one.shown()));
        List<List<TrackMask>> removed = new ArrayList<>(edited.removed());
        others.values().forEach(other -> removed.removeAll(other.removed()));
        Set<Integer> allEdges = new HashSet<>(edges);
        own.ifPresent(stored -> allEdges.addAll(stored.edges()));
        return new Corrections(tracks, removed, edited.left(), allEdges);
    }

    Set<String> otherFiles() {
        return others.keySet();
    }

    /**
     * What another file holds after an edit here: it loses the tracks that were edited. Where the edit concerns its part, its tracks no longer
     * count as left, so that they give way to the edited ones.
     *
     * @param concerns whether some masks come into its part
     */
    Corrections otherOf(String file, Corrections stored, Corrections edited, Predicate<List<TrackMask>> concerns) {
        List<CheckedTrack> tracks = new ArrayList<>(stored.tracks());
        borrowed.stream()
                .filter(one -> one.file().equals(file) && !edited.tracks().contains(one.shown()))
                .forEach(one -> tracks.remove(one.stored()));
        Corrections before = all();
        boolean concerned = Stream.concat(
                        edited.tracks().stream()
                                .filter(one -> !before.tracks().contains(one))
                                .map(one -> one.track().masks()),
                        edited.removed().stream()
                                .filter(masks -> !before.removed().contains(masks)))
                .anyMatch(concerns);
        return new Corrections(tracks, stored.removed(), concerned ? Set.of() : stored.left(), stored.edges());
    }
}
