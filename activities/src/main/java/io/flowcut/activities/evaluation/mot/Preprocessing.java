package io.flowcut.activities.evaluation.mot;

import io.flowcut.activities.evaluation.mot.Overlaps.Overlap;
import io.flowcut.activities.evaluation.mot.Overlaps.Pair;
import io.flowcut.activities.formats.labels.MotLabels;
import io.flowcut.activities.objects.Rle;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Takes out of a frame what is not scored: distractors with the boxes that match them, and unmatched masks that lie mostly in an ignore region.
 *
 * @param benchmark whether the classes of MOTChallenge say what a distractor is, as in TrackEval. Without them, every box with the
 *     confidence 0 is one
 * @param scored the numbers of the ground truth's classes that count; empty for all
 */
record Preprocessing(String sequence, boolean masks, boolean centres, boolean benchmark, Optional<Set<String>> scored) {
    /** A person on a vehicle, a static person, a distractor and a reflection, by their numbers in {@link MotLabels#CLASSES}. */
    private static final Set<String> DISTRACTORS = Set.of("2", "7", "8", "12");

    /** A non-motorized vehicle. */
    private static final String DISTRACTOR_OF_MOT20 = "6";

    void add(List<MotDetection> truth, List<MotDetection> predicted, Overlaps sequence) {
        List<MotDetection> candidates =
                masks ? truth.stream().filter(this::counts).toList() : truth;
        // By their places in the lists, since a distractor need not have an identity of its own.
        List<Overlap> overlaps = new ArrayList<>();
        for (int i = 0; i < candidates.size(); i++) {
            for (int j = 0; j < predicted.size(); j++) {
                double iou = similarity(candidates.get(i), predicted.get(j));
                if (iou > 0) {
                    overlaps.add(new Overlap(new Pair(i, j), iou));
                }
            }
        }
        BitSet excused = masks ? inIgnoreRegion(truth, predicted) : new BitSet();
        for (Overlap match :
                Overlaps.match(overlaps, one -> one.iou() < Overlaps.SAME - Overlaps.EPSILON ? 0 : one.iou())) {
            Pair pair = match.pair();
            excused.set((int) pair.track(), distracts(candidates.get((int) pair.object())));
        }
        List<Overlap> kept = new ArrayList<>();
        for (Overlap one : overlaps) {
            MotDetection object = candidates.get((int) one.pair().object());
            int track = (int) one.pair().track();
            if (counts(object) && !excused.get(track)) {
                kept.add(new Overlap(new Pair(object.id(), predicted.get(track).id()), one.iou()));
            }
        }
        List<Long> objects =
                candidates.stream().filter(this::counts).map(MotDetection::id).toList();
        IntStream tracks = IntStream.range(0, predicted.size()).filter(j -> !excused.get(j));
        sequence.add(objects, tracks.mapToObj(j -> predicted.get(j).id()).toList(), kept);
    }

    private double similarity(MotDetection truth, MotDetection predicted) {
        if (centres) {
            return truth.nearness(predicted);
        }
        return masks ? truth.maskIou(predicted) : truth.boxIou(predicted);
    }

    /** MOT15 has no classes. */
    private boolean counts(MotDetection object) {
        String category = object.category();
        return !object.ignored()
                && (category == null
                        || scored.map(some -> some.contains(category)).orElse(true));
    }

    private boolean distracts(MotDetection object) {
        if (!benchmark) {
            return object.ignored();
        }
        String category = object.category();
        boolean vehicle = sequence.startsWith("MOT20") && DISTRACTOR_OF_MOT20.equals(category);
        return category != null && !counts(object) && (DISTRACTORS.contains(category) || vehicle);
    }

    private static BitSet inIgnoreRegion(List<MotDetection> truth, List<MotDetection> predicted) {
        Optional<Rle> region = truth.stream()
                .filter(MotDetection::ignored)
                .map(MotDetection::pixels)
                .reduce(Rle::or);
        BitSet inside = new BitSet();
        for (int j = 0; region.isPresent() && j < predicted.size(); j++) {
            Rle mask = predicted.get(j).pixels();
            inside.set(j, 2 * Rle.intersection(mask, region.get()) > mask.area());
        }
        return inside;
    }
}
