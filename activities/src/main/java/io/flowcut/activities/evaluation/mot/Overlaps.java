package io.flowcut.activities.evaluation.mot;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.flowcut.activities.objects.HungarianAssignment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * All that the metrics know of a sequence: which objects and tracks each frame has, and the IoU of those that overlap.
 *
 * @param frames those that have both an object and a track. In TrackEval, no other frame interrupts a match
 * @param objects the id of each object, once for each of its frames; {@code tracks} has the same of the tracks
 */
record Overlaps(List<List<Overlap>> frames, Multiset<Long> objects, Multiset<Long> tracks) {
    /** Keeps an IoU that equals a threshold from failing it by a rounding error. */
    static final double EPSILON = Math.ulp(1.0);

    /** The IoU from which CLEAR, IDF1 and the benchmarks' preprocessing take two detections for the same. */
    static final double SAME = 0.5;

    /** A ground-truth object and a predicted track, by their ids. */
    record Pair(long object, long track) {}

    record Overlap(Pair pair, double iou) {}

    Overlaps() {
        this(new ArrayList<>(), HashMultiset.create(), HashMultiset.create());
    }

    /** Takes the next frame. */
    void add(List<Long> seenObjects, List<Long> seenTracks, List<Overlap> overlaps) {
        objects.addAll(seenObjects);
        tracks.addAll(seenTracks);
        if (!seenObjects.isEmpty() && !seenTracks.isEmpty()) {
            frames.add(overlaps);
        }
    }

    /** The frames of a pair's object plus those of its track. */
    int lengths(Pair pair) {
        return objects.count(pair.object()) + tracks.count(pair.track());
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
