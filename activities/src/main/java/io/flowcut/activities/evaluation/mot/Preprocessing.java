package io.flowcut.activities.evaluation.mot;

import io.flowcut.activities.evaluation.mot.Overlaps.Overlap;
import io.flowcut.activities.evaluation.mot.Overlaps.Pair;
import io.flowcut.activities.mask.Rle;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Takes out of a frame what is not scored: distractors with the boxes that match them, and unmatched masks that lie mostly in an ignore region.
 *
 * @param benchmark whether the classes of MOTChallenge and MOTS apply, as in TrackEval: pedestrians alone are scored, and only some classes are
 *     distractors. Without them, every box with the confidence 0 is one
 */
record Preprocessing(String sequence, boolean masks, boolean benchmark) {
    static final String PEDESTRIAN = "pedestrian";

    private static final Set<String> DISTRACTORS =
            Set.of("person on vehicle", "static person", "distractor", "reflection");
    private static final String DISTRACTOR_OF_MOT20 = "non motorized vehicle";

    void add(List<MotDetection> truth, List<MotDetection> predicted, Overlaps sequence) {
        List<MotDetection> candidates =
                masks ? truth.stream().filter(this::counts).toList() : truth;
        // By their places in the lists, since a distractor need not have an identity of its own.
        List<Overlap> overlaps = new ArrayList<>();
        for (int i = 0; i < candidates.size(); i++) {
            for (int j = 0; j < predicted.size(); j++) {
                double iou = masks
                        ? candidates.get(i).maskIou(predicted.get(j))
                        : candidates.get(i).boxIou(predicted.get(j));
                if (iou > 0) {
                    overlaps.add(new Overlap(new Pair(i, j), iou));
                }
            }
        }
        BitSet excused = masks ? inIgnoreRegion(truth, predicted) : new BitSet();
        for (Overlap match :
                Overlaps.match(overlaps, one -> one.iou() < Overlaps.SAME - Overlaps.EPSILON ? 0 : one.iou())) {
            excused.set((int) match.pair().track(), distracts(candidates.get((int)
                    match.pair().object())));
        }
        List<Overlap> scored = new ArrayList<>();
        for (Overlap one : overlaps) {
            MotDetection object = candidates.get((int) one.pair().object());
            int track = (int) one.pair().track();
            if (counts(object) && !excused.get(track)) {
                scored.add(
                        new Overlap(new Pair(object.id(), predicted.get(track).id()), one.iou()));
            }
        }
        sequence.add(
                candidates.stream().filter(this::counts).map(MotDetection::id).toList(),
                IntStream.range(0, predicted.size())
                        .filter(j -> !excused.get(j))
                        .mapToObj(j -> predicted.get(j).id())
                        .toList(),
                scored);
    }

    /** MOT15 has no classes. */
    private boolean counts(MotDetection object) {
        return !object.ignored() && (!benchmark || object.category() == null || PEDESTRIAN.equals(object.category()));
    }

    private boolean distracts(MotDetection object) {
        if (!benchmark) {
            return object.ignored();
        }
        String category = Objects.requireNonNullElse(object.category(), PEDESTRIAN);
        return DISTRACTORS.contains(category) || (sequence.startsWith("MOT20") && category.equals(DISTRACTOR_OF_MOT20));
    }

    private static BitSet inIgnoreRegion(List<MotDetection> truth, List<MotDetection> predicted) {
        List<Rle> regions = truth.stream()
                .filter(MotDetection::ignored)
                .map(MotDetection::pixels)
                .toList();
        BitSet inside = new BitSet();
        if (!regions.isEmpty()) {
            Rle region = Rle.merge(regions, false);
            for (int j = 0; j < predicted.size(); j++) {
                Rle mask = predicted.get(j).pixels();
                inside.set(j, 2 * Rle.intersection(mask, region) > mask.area());
            }
        }
        return inside;
    }
}
