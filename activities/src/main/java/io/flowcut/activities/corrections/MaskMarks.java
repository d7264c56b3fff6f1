package io.flowcut.activities.corrections;

import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Scores;
import io.flowcut.activities.objects.TrackMask;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Carries the score of a mask, and the mark that FlowCut filled it in, through an edit. Edits work on pixels and move them between tracks, so a
 * mask is recognised by its frame and its pixels. Not thread-safe.
 */
final class MaskMarks {
    private final Map<Map.Entry<Integer, Rle>, TrackMask> known = new HashMap<>();

    /** Notes masks that keep their scores. */
    void keep(List<TrackMask> masks) {
        masks.forEach(mask -> known.put(Map.entry(mask.frame(), mask.mask()), mask));
    }

    /** The masks in the order of the map. Those that were not noted are a person's, and have the score 1. */
    List<TrackMask> on(Map<Integer, Rle> pixels) {
        List<TrackMask> masks = new ArrayList<>();
        pixels.forEach(
                (frame, mask) -> masks.add(known.getOrDefault(Map.entry(frame, mask), new TrackMask(frame, mask, 1))));
        return masks;
    }

    /** The found masks of a track that a person edits. */
    static List<TrackMask> edited(List<TrackMask> masks, boolean keepScores) {
        return keepScores
                ? masks.stream().map(mask -> scored(mask, mask.score())).toList()
                : accepted(masks);
    }

    /** A found mask in a checked track, where the score 1 stands for a person's. */
    static TrackMask found(TrackMask mask) {
        return scored(mask, Scores.unchecked(mask.score()));
    }

    /** Masks that a person vouches for. */
    static List<TrackMask> accepted(List<TrackMask> masks) {
        return masks.stream().map(mask -> scored(mask, 1)).toList();
    }

    private static TrackMask scored(TrackMask mask, double score) {
        return new TrackMask(mask.frame(), mask.mask(), score, mask.filled(), /* doubtful= */ false);
    }
}
