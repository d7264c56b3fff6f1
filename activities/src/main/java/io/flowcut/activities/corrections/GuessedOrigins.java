package io.flowcut.activities.corrections;

import io.flowcut.activities.corrections.Corrections.CheckedTrack;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Scores;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Releases up to 0.5.0 did not record what an edit was made of. This guesses it from the masks, most of which an edit keeps. */
final class GuessedOrigins {
    private GuessedOrigins() {}

    /** A record for each removed track that has none. */
    static List<Removal> of(Corrections corrections, List<Track> found) {
        Set<String> recorded =
                corrections.removals().stream().map(Removal::masks).collect(Collectors.toSet());
        Map<String, List<TrackMask>> removed = new LinkedHashMap<>();
        corrections.removed().forEach(masks -> removed.put(Corrections.digest(masks), masks));
        // What may have been made of a removed track, with its origins.
        IdentityHashMap<List<TrackMask>, Set<String>> later = new IdentityHashMap<>();
        corrections.tracks().forEach(one -> later.put(one.masks(), one.origins()));
        corrections.removals().stream()
                .filter(one -> removed.containsKey(one.masks()))
                .forEach(one -> later.put(removed.get(one.masks()), one.madeOf()));
        later.values().removeIf(origins -> !EditOrigins.areUncertain(origins));
        removed.keySet().removeAll(recorded);
        List<Removal> guessed = new ArrayList<>();
        for (List<TrackMask> masks : List.copyOf(removed.values()).reversed()) {
            Set<String> madeOf = new HashSet<>();
            later.forEach((track, origins) -> {
                if (isMadeOf(track, masks)) {
                    madeOf.addAll(origins);
                }
            });
            boolean deleted = madeOf.isEmpty();
            madeOf.addAll(EditOrigins.unrecorded(masks));
            boolean drawn = deleted
                    && masks.stream().allMatch(mask -> Scores.isChecked(mask.score()))
                    && found.stream().noneMatch(track -> Pieces.areEqual(track.masks(), Pieces.byFrame(masks)));
            CheckedTrack track = drawn ? new CheckedTrack(new Track(1, 1, masks), Corrections.OBJECT, Map.of()) : null;
            guessed.add(new Removal(Corrections.digest(masks), madeOf, deleted, track));
            later.put(masks, madeOf);
        }
        return guessed;
    }

    /** It is if it has one of the very same masks, or covers half of them, as after a join or a fix. */
    private static boolean isMadeOf(List<TrackMask> track, List<TrackMask> origin) {
        int covered = 0;
        for (TrackMask earlier : origin) {
            Optional<Rle> now = TrackMask.at(track, earlier.frame()).map(TrackMask::mask);
            if (now.filter(earlier.mask()::equals).isPresent()) {
                return true;
            }
            if (now.filter(mask -> continues(mask, earlier.mask())).isPresent()) {
                covered++;
            }
        }
        return 2 * covered >= origin.size();
    }

    /** A join enlarges a mask, and taking an object out of it leaves more than a sliver. */
    private static boolean continues(Rle mask, Rle earlier) {
        return earlier.liesMostlyIn(mask)
                || (mask.liesMostlyIn(earlier) && mask.area() >= TrackEdits.SLIVER * earlier.area());
    }
}
