package io.flowcut.activities.evaluation.mot;

import io.flowcut.activities.evaluation.mot.Overlaps.Overlap;
import io.flowcut.activities.evaluation.mot.Overlaps.Pair;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/** Higher order tracking accuracy (J. Luiten et al., IJCV 2021), as a mean over the IoU thresholds 0.05, 0.1, ... 0.95. */
final class Hota {
    private static final int THRESHOLDS = 19;
    private static final double STEP = 0.05;

    private final long[] matches = new long[THRESHOLDS];

    /** The sum over all matches of how well their object and track agree throughout the sequence. */
    private final double[] association = new double[THRESHOLDS];

    static Hota of(Overlaps sequence) {
        Map<Pair, Double> alignment = alignment(sequence);
        Map<Pair, int[]> matched = new LinkedHashMap<>();
        for (List<Overlap> frame : sequence.frames()) {
            for (Overlap match : Overlaps.match(frame, one -> alignment.getOrDefault(one.pair(), 0.0) * one.iou())) {
                int[] frames = matched.computeIfAbsent(match.pair(), pair -> new int[THRESHOLDS]);
                for (int t = 0; t < THRESHOLDS && match.iou() >= STEP + t * STEP - Overlaps.EPSILON; t++) {
                    frames[t]++;
                }
            }
        }
        Hota hota = new Hota();
        matched.forEach((pair, frames) -> {
            for (int t = 0; t < THRESHOLDS; t++) {
                hota.matches[t] += frames[t];
                hota.association[t] += (double) frames[t] * frames[t] / (sequence.lengths(pair) - frames[t]);
            }
        });
        return hota;
    }

    /** How well each object and track would agree, estimated before any frame is matched. */
    private static Map<Pair, Double> alignment(Overlaps sequence) {
        Map<Pair, Double> shared = new HashMap<>();
        for (List<Overlap> frame : sequence.frames()) {
            Map<Long, Double> ofObject = new HashMap<>();
            Map<Long, Double> ofTrack = new HashMap<>();
            for (Overlap one : frame) {
                ofObject.merge(one.pair().object(), one.iou(), Double::sum);
                ofTrack.merge(one.pair().track(), one.iou(), Double::sum);
            }
            for (Overlap one : frame) {
                double rivals = ofObject.getOrDefault(one.pair().object(), 0.0)
                        + ofTrack.getOrDefault(one.pair().track(), 0.0);
                shared.merge(one.pair(), one.iou() / (rivals - one.iou()), Double::sum);
            }
        }
        shared.replaceAll((pair, frames) -> frames / (sequence.lengths(pair) - frames));
        return shared;
    }

    void add(Hota other) {
        for (int t = 0; t < THRESHOLDS; t++) {
            matches[t] += other.matches[t];
            association[t] += other.association[t];
        }
    }

    /** @param detections the true and the predicted ones together */
    void putMetrics(Map<String, Number> metrics, long detections) {
        IntToDoubleFunction detA = t -> (double) matches[t] / Math.max(1, detections - matches[t]);
        IntToDoubleFunction assA = t -> association[t] / Math.max(1, matches[t]);
        metrics.put("HOTA", mean(t -> Math.sqrt(detA.applyAsDouble(t) * assA.applyAsDouble(t))));
        metrics.put("DetA", mean(detA));
        metrics.put("AssA", mean(assA));
    }

    private static double mean(IntToDoubleFunction atThreshold) {
        return IntStream.range(0, THRESHOLDS).mapToDouble(atThreshold).sum() / THRESHOLDS;
    }
}
