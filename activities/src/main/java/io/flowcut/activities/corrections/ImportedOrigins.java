package io.flowcut.activities.corrections;

import io.flowcut.activities.corrections.Corrections.CheckedTrack;
import io.flowcut.activities.corrections.CvatMatching.Match;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What the tracks of a CVAT task were made of. A polygon that nobody touched has its very mask, so a split or a join shows in the masks that have changed their track. */
final class ImportedOrigins {
    private final Map<Integer, CheckedTrack> checked;

    /** The origins of the tracks that were changed, by their frames and masks. */
    private final Map<Map.Entry<Integer, Rle>, Set<String>> before = new HashMap<>();

    private final Set<Map.Entry<Integer, Rle>> after = new HashSet<>();

    /** @param checked the checked tracks before the import, by number */
    ImportedOrigins(List<Match> matches, Map<Integer, CheckedTrack> checked) {
        this.checked = checked;
        for (Match match : matches) {
            if (match.before()
                    .filter(track -> Pieces.areEqual(track.masks(), match.masks()))
                    .isEmpty()) {
                after.addAll(match.masks().entrySet());
                match.before().ifPresent(track -> {
                    Set<String> origins = of(track);
                    track.masks().forEach(mask -> before.put(Map.entry(mask.frame(), mask.mask()), origins));
                });
            }
        }
    }

    private Set<String> of(Track track) {
        return Optional.ofNullable(checked.get(track.id()))
                .map(CheckedTrack::origins)
                .orElseGet(() -> EditOrigins.found(track.masks()));
    }

    /** A track of the task with its origins. */
    CheckedTrack recorded(CheckedTrack track, Match match) {
        Set<String> origins = new HashSet<>(match.before().map(this::of).orElse(Set.of()));
        match.masks().entrySet().forEach(mask -> origins.addAll(before.getOrDefault(mask, Set.of())));
        return track.from(origins.isEmpty() ? EditOrigins.drawn(track.masks()) : origins);
    }

    /** Why a track is not in the task as it was. */
    Removal removal(Track track, Match match) {
        boolean deleted = match.masks().isEmpty()
                && Collections.disjoint(after, Pieces.byFrame(track.masks()).entrySet());
        return new Removal(
                Corrections.digest(track.masks()), of(track), deleted, deleted ? checked.get(track.id()) : null);
    }
}
