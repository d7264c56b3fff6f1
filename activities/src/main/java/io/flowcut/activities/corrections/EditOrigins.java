package io.flowcut.activities.corrections;

import io.flowcut.activities.corrections.Corrections.CheckedTrack;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.TrackMask;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Tells which checked tracks were made of which removed ones. Corrections have no history, but an edit keeps most masks as they were. */
record EditOrigins(Corrections corrections) {

    /** The corrections without some checked tracks, what these were made of, and what else was made of that. */
    Corrections without(Set<Integer> ids) {
        List<CheckedTrack> kept = new ArrayList<>(corrections.tracks());
        List<List<TrackMask>> back = new ArrayList<>();
        List<CheckedTrack> undone =
                kept.stream().filter(one -> ids.contains(one.id())).toList();
        while (!undone.isEmpty()) {
            kept.removeAll(undone);
            List<List<TrackMask>> origins = originsOf(undone);
            back.addAll(origins);
            undone = kept.stream()
                    .filter(one -> origins.stream().anyMatch(origin -> isMadeOf(one, origin)))
                    .toList();
        }
        return bringingBack(back, kept);
    }

    Corrections withoutDeletions() {
        List<List<TrackMask>> deleted = new ArrayList<>(corrections.removed());
        deleted.removeAll(originsOf(corrections.tracks()));
        return bringingBack(deleted, corrections.tracks());
    }

    private List<List<TrackMask>> originsOf(List<CheckedTrack> tracks) {
        return corrections.removed().stream()
                .filter(origin -> tracks.stream().anyMatch(one -> isMadeOf(one, origin)))
                .toList();
    }

    /** It is if it has one of the very same masks, or covers half of them, as after a join or a mend. */
    private static boolean isMadeOf(CheckedTrack track, List<TrackMask> origin) {
        int covered = 0;
        for (TrackMask earlier : origin) {
            Optional<Rle> now = TrackMask.at(track.masks(), earlier.frame()).map(TrackMask::mask);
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

    private Corrections bringingBack(List<List<TrackMask>> back, List<CheckedTrack> checked) {
        List<List<TrackMask>> removed = new ArrayList<>(corrections.removed());
        removed.removeAll(back);
        Set<String> left = new HashSet<>(corrections.left());
        back.stream().map(Corrections::digest).forEach(left::add);
        return new Corrections(checked, removed, left, corrections.edges());
    }
}
