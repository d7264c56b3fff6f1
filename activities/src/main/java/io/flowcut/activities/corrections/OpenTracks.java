package io.flowcut.activities.corrections;

import io.flowcut.activities.corrections.Corrections.CheckedTrack;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.track.IdentityAnchors;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Continues open tracks with those of a new labelling. A person's masks stay exact, each in the track that was found of its object. They bind the
 * identity only where their classes differ or nothing else gives a number: people mark one object again in each frame, and check the masks of a
 * complete frame but not their numbers.
 */
final class OpenTracks {
    private OpenTracks() {}

    /** @param first whether it is the first of a person's masks in its track */
    private record Mark(int id, String category, boolean first, Set<String> madeOf) {}

    static List<CheckedTrack> continued(List<CheckedTrack> open, List<Track> found, String labelling) {
        Map<TrackMask, Mark> marks = new HashMap<>();
        for (CheckedTrack one : open) {
            List<TrackMask> own = one.own();
            Set<String> origins = one.origins();
            own.forEach(mask -> marks.put(mask, new Mark(one.id(), one.category(), mask.equals(own.get(0)), origins)));
        }
        // The numbers of the tracks all of whose masks are one object.
        Set<Integer> bound = new HashSet<>();
        while (true) {
            int before = bound.size();
            List<CheckedTrack> continued = new ArrayList<>();
            try (MaskSpill spill = MaskSpill.temporary()) {
                IdentityAnchors anchors = new IdentityAnchors(given(open, bound), found, bound::contains);
                for (Track track : anchors.process(spill, () -> {})) {
                    List<Mark> held = track.masks().stream()
                            .flatMap(mask -> Stream.ofNullable(marks.get(mask)))
                            .toList();
                    List<String> classes = held.stream()
                            .map(Mark::category)
                            .filter(name -> !name.equals(Corrections.OBJECT))
                            .distinct()
                            .toList();
                    OptionalInt id =
                            held.stream().filter(Mark::first).mapToInt(Mark::id).min();
                    if (id.isEmpty() || classes.size() > 1) {
                        held.forEach(mark -> bound.add(mark.id()));
                    }
                    List<TrackMask> masks = track.masks().stream()
                            .map(mask -> marks.containsKey(mask) ? mask : MaskMarks.found(mask))
                            .toList();
                    String category = classes.isEmpty() ? Corrections.OBJECT : classes.get(0);
                    Set<String> madeOf = held.stream()
                            .flatMap(mark -> mark.madeOf().stream())
                            .collect(Collectors.toSet());
                    id.ifPresent(number -> continued.add(
                            new CheckedTrack(new Track(number, 1, masks), category, Map.of(), labelling, madeOf)));
                }
            }
            if (bound.size() == before) {
                return continued;
            }
        }
    }

    /** The bound tracks, and then a track for each other mask. */
    private static List<Track> given(List<CheckedTrack> open, Set<Integer> bound) {
        List<Track> given = new ArrayList<>();
        int free = Collections.max(Corrections.numbers(open));
        for (CheckedTrack one : open) {
            Track named = one.named();
            if (bound.contains(one.id())) {
                given.add(0, named.with(one.own()));
            } else {
                for (TrackMask mask : one.own()) {
                    given.add(named.with(List.of(mask)).numbered(++free));
                }
            }
        }
        return given;
    }
}
