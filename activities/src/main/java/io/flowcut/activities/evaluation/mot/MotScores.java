package io.flowcut.activities.evaluation.mot;

import io.flowcut.activities.evaluation.mot.Overlaps.Overlap;
import io.flowcut.activities.evaluation.mot.Overlaps.Pair;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToDoubleBiFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * The metrics of one sequence or of several: HOTA, the CLEAR metrics (K. Bernardin and R. Stiefelhagen, 2008) and IDF1 (E. Ristani et al.,
 * 2016). Sequences are joined by adding their counts, so a long one weighs more.
 */
public final class MotScores {
    /** Outweighs any IoU, so that a match of the frame before goes on while it can. */
    private static final double CONTINUED = 1000;

    private final Hota hota = new Hota();
    private long objects;
    private long tracks;
    private long trueDetections;
    private long predictedDetections;
    private long matches;
    private long switches;
    private long identityMatches;

    private MotScores() {}

    /** Collects a sequence whose frames the caller has compared. */
    public static final class Frames {
        private final Overlaps sequence = new Overlaps();

        /** @param iou of an object and a track, by their indices in the two lists of ids */
        public void add(List<Long> objects, List<Long> tracks, ToDoubleBiFunction<Integer, Integer> iou) {
            List<Overlap> overlaps = new ArrayList<>();
            for (int i = 0; i < objects.size(); i++) {
                for (int j = 0; j < tracks.size(); j++) {
                    double overlap = iou.applyAsDouble(i, j);
                    if (overlap > 0) {
                        overlaps.add(new Overlap(new Pair(objects.get(i), tracks.get(j)), overlap));
                    }
                }
            }
            sequence.add(objects, tracks, overlaps);
        }

        public MotScores scores() {
            return of(sequence);
        }
    }

    static MotScores of(Overlaps sequence) {
        MotScores scores = new MotScores();
        scores.hota.add(Hota.of(sequence));
        scores.objects = sequence.objects().elementSet().size();
        scores.tracks = sequence.tracks().elementSet().size();
        scores.trueDetections = sequence.objects().size();
        scores.predictedDetections = sequence.tracks().size();
        scores.matchFrames(sequence);
        scores.matchIdentities(sequence);
        return scores;
    }

    public static MotScores combined(Collection<MotScores> sequences) {
        MotScores all = new MotScores();
        for (MotScores one : sequences) {
            all.hota.add(one.hota);
            all.objects += one.objects;
            all.tracks += one.tracks;
            all.trueDetections += one.trueDetections;
            all.predictedDetections += one.predictedDetections;
            all.matches += one.matches;
            all.switches += one.switches;
            all.identityMatches += one.identityMatches;
        }
        return all;
    }

    private void matchFrames(Overlaps sequence) {
        Map<Long, Long> lastTrack = new HashMap<>();
        Set<Pair> current = Set.of();
        for (List<Overlap> frame : sequence.frames()) {
            Set<Pair> before = current;
            ToDoubleFunction<Overlap> gain = one -> one.iou() < Overlaps.SAME - Overlaps.EPSILON
                    ? 0
                    : one.iou() + (before.contains(one.pair()) ? CONTINUED : 0);
            current = Overlaps.match(frame, gain).stream().map(Overlap::pair).collect(Collectors.toSet());
            for (Pair pair : current) {
                Long last = lastTrack.put(pair.object(), pair.track());
                switches += last != null && last != pair.track() ? 1 : 0;
                matches++;
            }
        }
    }

    /** Each object gets one track for the whole sequence. */
    private void matchIdentities(Overlaps sequence) {
        Map<Pair, Integer> shared = new HashMap<>();
        List<Overlap> candidates = sequence.frames().stream()
                .flatMap(List::stream)
                .filter(one -> one.iou() >= Overlaps.SAME)
                .filter(one -> shared.merge(one.pair(), 1, Integer::sum) == 1)
                .toList();
        for (Overlap match : Overlaps.match(candidates, one -> shared.getOrDefault(one.pair(), 0))) {
            identityMatches += shared.getOrDefault(match.pair(), 0);
        }
    }

    /** Shares of 1 as doubles and counts as longs, under TrackEval's names. */
    public Map<String, Number> metrics() {
        long falsePositives = predictedDetections - matches;
        Map<String, Number> metrics = new LinkedHashMap<>();
        hota.putMetrics(metrics, trueDetections + predictedDetections);
        metrics.put("IDF1", share(2 * identityMatches, trueDetections + predictedDetections));
        metrics.put("MOTA", trueDetections == 0 ? 0 : share(matches - falsePositives - switches, trueDetections));
        metrics.put("CLR_Re", share(matches, trueDetections));
        metrics.put("CLR_Pr", share(matches, predictedDetections));
        metrics.put("IDSW", switches);
        metrics.put("GT_IDs", objects);
        metrics.put("IDs", tracks);
        return metrics;
    }

    private static double share(long part, long all) {
        return (double) part / Math.max(1, all);
    }
}
