package io.flowcut.activities.corrections;

import io.flowcut.activities.corrections.Corrections.CheckedTrack;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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

    /** The removals of the other parts, each with the form in which this one has it. */
    private final Map<Removal, Removal> removals = new LinkedHashMap<>();

    private final Predicate<List<TrackMask>> belongs;

    /** Its own, and the borrowed ones as they are shown. */
    private final List<CheckedTrack> tracks;

    /** @param shown under a number that is free here, and without the masks that a track before it has too */
    private record Borrowed(String file, CheckedTrack stored, CheckedTrack shown) {}

    /**
     * @param others by the name of their file
     * @param belongs whether masks of such a file are shown here
     */
    SharedCorrections(Optional<Corrections> own, Map<String, Corrections> others, Predicate<List<TrackMask>> belongs) {
        this.own = own;
        this.others = others;
        this.belongs = belongs;
        tracks = new ArrayList<>(own.orElse(Corrections.NONE).tracks());
        Set<Integer> ids = Corrections.numbers(tracks);
        others.forEach((file, corrections) -> {
            Set<String> shown = corrections.removed().stream()
                    .filter(masks -> belongs.test(masks))
                    .map(Corrections::digest)
                    .collect(Collectors.toSet());
            corrections
                    .removals()
                    .forEach(one -> removals.put(one, shown.contains(one.masks()) ? one : one.elsewhere()));
            NearbyTracks<CheckedTrack> earlier = new NearbyTracks<>(tracks, CheckedTrack::masks);
            for (CheckedTrack stored : corrections.tracks()) {
                Track track = stored.track();
                // Where parts overlap, people may have checked one object in each.
                List<TrackMask> masks = earlier.without(track.masks());
                if (!masks.isEmpty() && belongs.test(masks)) {
                    int id = ids.add(track.id()) ? track.id() : Corrections.free(ids);
                    CheckedTrack here = stored.with(new Track(id, track.score(), masks));
                    tracks.add(here);
                    borrowed.add(new Borrowed(file, stored, here));
                }
            }
        });
        tracks.sort(Comparator.comparingInt(CheckedTrack::id));
    }

    /** All that applies to this part. */
    Corrections all() {
        if (others.isEmpty()) {
            return own.orElse(Corrections.NONE);
        }
        Set<List<TrackMask>> removed = new LinkedHashSet<>();
        Set<String> left = new HashSet<>();
        Set<Integer> edges = new HashSet<>();
        for (Corrections file :
                Stream.concat(own.stream(), others.values().stream()).toList()) {
            removed.addAll(file.removed());
            left.addAll(file.left());
            edges.addAll(file.edges());
        }
        // What was left as it is in another part may have been deleted in this one.
        return new Corrections(
                tracks,
                List.copyOf(removed),
                own.map(Corrections::left).orElse(left),
                edges,
                Stream.concat(own.orElse(Corrections.NONE).removals().stream(), removals.values().stream())
                        .toList());
    }

    /**
     * What this part stores after an edit.
     *
     * @param edited what was made of {@link #all}
     * @param edges those of its present range
     */
    Corrections ownOf(Corrections edited, Set<Integer> edges) {
        List<CheckedTrack> kept = new ArrayList<>(edited.tracks());
        borrowed.forEach(one -> kept.remove(one.shown()));
        List<List<TrackMask>> removed = new ArrayList<>(edited.removed());
        others.values().forEach(other -> removed.removeAll(other.removed()));
        Set<Integer> allEdges = new HashSet<>(edges);
        own.ifPresent(stored -> allEdges.addAll(stored.edges()));
        List<Removal> recorded = new ArrayList<>(edited.removals());
        recorded.removeAll(removals.values());
        return new Corrections(kept, removed, edited.left(), allEdges, recorded);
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
        List<CheckedTrack> kept = new ArrayList<>(stored.tracks());
        borrowed.stream()
                .filter(one -> one.file().equals(file) && !edited.tracks().contains(one.shown()))
                .forEach(one -> kept.remove(one.stored()));
        List<List<TrackMask>> changed = new ArrayList<>(edited.removed());
        changed.removeAll(all().removed());
        edited.tracks().stream().filter(one -> !tracks.contains(one)).forEach(one -> changed.add(one.masks()));
        Set<String> left = changed.stream().anyMatch(concerns) ? Set.of() : stored.left();
        // What was restored here is no longer removed there.
        List<Removal> recorded = new ArrayList<>(stored.removals());
        recorded.removeIf(one -> removals.containsKey(one) && !edited.removals().contains(removals.get(one)));
        Set<String> before = stored.removals().stream().map(Removal::masks).collect(Collectors.toSet());
        List<List<TrackMask>> restored =
                new ArrayList<>(others.getOrDefault(file, Corrections.NONE).removed());
        restored.removeAll(edited.removed());
        restored.removeIf(masks -> !belongs.test(masks) && !before.contains(Corrections.digest(masks)));
        List<List<TrackMask>> removed = new ArrayList<>(stored.removed());
        removed.removeAll(restored);
        return new Corrections(kept, removed, left, stored.edges(), recorded);
    }
}
