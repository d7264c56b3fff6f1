package io.flowcut.activities.evaluation.mot;

import io.flowcut.activities.objects.HungarianAssignment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** All that the metrics know of a sequence: which objects and tracks each frame has, and the IoU of those that overlap. */
final class Overlaps {
    /** Keeps an IoU that equals a threshold from failing it by a rounding error. */
    static final double EPSILON = Math.ulp(1.0);

    /** The IoU from which CLEAR, IDF1 and the benchmarks' preprocessing take two detections for the same. */
    static final double SAME = 0.5;

    /** A ground-truth object and a predicted track, by their ids. */
    record Pair(long object, long track) {}

    record Overlap(Pair pair, double iou) {}

    private final List<List<Overlap>> frames = new ArrayList<>();
    private final Map<Long, Integer> objects = new HashMap<>();
    private final Map<Long, Integer> tracks = new HashMap<>();

    /** Takes the next frame. */
    void add(List<Long> seenObjects, List<Long> seenTracks, List<Overlap> overlaps) {
        seenObjects.forEach(id -> objects.merge(id, 1, Integer::sum));
        seenTracks.forEach(id -> tracks.merge(id, 1, Integer::sum));
        if (!seenObjects.isEmpty() && !seenTracks.isEmpty()) {
            frames.add(overlaps);
        }
    }

    /** The frames that have both an object and a track. In TrackEval, no other frame interrupts a match. */
    List<List<Overlap>> frames() {
        return frames;
    }

    /** The number of frames of each object. */
    Map<Long, Integer> objects() {
        return objects;
    }

    /** The number of frames of each track. */
    Map<Long, Integer> tracks() {
        return tracks;
    }

    /** The frames of a pair's object plus those of its track. */
    int lengths(Pair pair) {
        return objects.getOrDefault(pair.object(), 0) + tracks.getOrDefault(pair.track(), 0);
    }

    /** The one-to-one matching with the highest total gain. Candidates without gain are never matched. */
    static List<Overlap> match(List<Overlap> candidates, ToDoubleFunction<Overlap> gain) {
        List<Overlap> useful =
                candidates.stream().filter(one -> gain.applyAsDouble(one) > 0).toList();
        Map<Long, Integer> rows = new HashMap<>();
        Map<Long, Integer> columns = new HashMap<>();
        int[] row = new int[useful.size()];
        int[] column = new int[useful.size()];
        for (int i = 0; i < row.length; i++) {
            row[i] = rows.computeIfAbsent(useful.get(i).pair().object(), id -> rows.size());
            column[i] = columns.computeIfAbsent(useful.get(i).pair().track(), id -> columns.size());
        }
        double[][] cost = new double[rows.size()][columns.size()];
        for (int i = 0; i < row.length; i++) {
            cost[row[i]][column[i]] = -gain.applyAsDouble(useful.get(i));
        }
        int[] partner = HungarianAssignment.solve(cost);
        return IntStream.range(0, row.length)
                .filter(i -> partner[row[i]] == column[i])
                .mapToObj(useful::get)
                .toList();
    }
}
