package io.flowcut.activities.objects;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps the parents of tracks that are numbered again, combined or corrected. A division is known by its masks, the parent's last and the child's first, and
 * not by numbers. So it passes to whichever tracks have these masks afterwards, and is dropped where none has them or the two no longer follow each other.
 */
public final class Lineage {
    /** Masks that may be cut off the end of a parent, or the beginning of a child. */
    private static final int REACH = 10;

    private Lineage() {}

    /**
     * Gives tracks the parents of those that they were made of, in place of their own.
     *
     * @param origins lists of tracks in the same frames and pixels, each with numbers of its own; the first that names a parent for a track wins
     */
    public static List<Track> carry(List<Track> tracks, List<List<Track>> origins) {
        MasksByFrame<Track> masks = new MasksByFrame<>(tracks, Track::masks);
        Map<Integer, Integer> parents = new HashMap<>();
        for (List<Track> origin : origins) {
            Map<Integer, Track> byId = new HashMap<>();
            origin.forEach(track -> byId.put(track.id(), track));
            for (Track child : origin) {
                Optional.ofNullable(byId.get(child.parent()))
                        .flatMap(parent -> successor(parent, /* fromEnd= */ true, masks))
                        .ifPresent(parent -> successor(child, /* fromEnd= */ false, masks)
                                .filter(now -> parent.span().end() <= now.span().first())
                                .ifPresent(now -> parents.putIfAbsent(now.id(), parent.id())));
            }
        }
        return tracks.stream()
                .map(track -> track.childOf(parents.getOrDefault(track.id(), 0)))
                .toList();
    }

    /** The track that now has the first or the last masks of an earlier one. */
    private static Optional<Track> successor(Track earlier, boolean fromEnd, MasksByFrame<Track> masks) {
        int count = earlier.masks().size();
        Optional<Track> found = Optional.empty();
        for (int i = 0; found.isEmpty() && i < Math.min(REACH, count); i++) {
            TrackMask own = earlier.masks().get(fromEnd ? count - 1 - i : i);
            found = masks.at(own.frame()).stream()
                    .filter(seen -> own.mask().liesMostlyIn(seen.pixels())
                            || seen.pixels().liesMostlyIn(own.mask()))
                    .max(Comparator.comparingDouble(seen -> seen.pixels().iou(own.mask())))
                    .map(MasksByFrame.Seen::track);
        }
        return found;
    }
}
