package io.flowcut.activities.evaluation.ytvis;

import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The results of one video and category against its true objects, in one range of areas. Bit t of a mask stands for the
 * t-th IoU threshold.
 *
 * @param scores score of each result, highest first, at most as many as count
 * @param matched per result, at which thresholds it has a true object
 * @param ignored per result, at which thresholds it counts neither as a hit nor as a miss
 * @param truths number of true objects that must be found
 */
record VideoMatches(double[] scores, int[] matched, int[] ignored, int truths) {
    /**
     * A true object or a result.
     *
     * @param masks its mask in each frame
     * @param area mean area in pixels over the frames that it is seen in
     */
    record Instance(double score, boolean crowd, List<Optional<Rle>> masks, double area) {
        static Instance of(VisFile.Entry entry, List<Optional<Rle>> masks) {
            return new Instance(
                    entry.score(), entry.crowd(), masks, entry.area() >= 0 ? entry.area() : meanArea(masks));
        }

        static Instance of(Track track, int frames) {
            List<Optional<Rle>> masks = new ArrayList<>(Collections.nCopies(frames, Optional.empty()));
            track.masks().forEach(mask -> masks.set(mask.frame(), Optional.of(mask.mask())));
            return new Instance(track.score(), /* crowd= */ false, masks, meanArea(masks));
        }

        private static double meanArea(List<Optional<Rle>> masks) {
            return masks.stream()
                    .mapToLong(mask -> mask.map(Rle::area).orElse(0L))
                    .filter(area -> area > 0)
                    .average()
                    .orElse(0);
        }

        /** Pixels that two objects share in all frames together, over those that either has; 0 when neither has any. */
        double iou(Instance other) {
            long shared = 0;
            long sum = 0;
            for (int i = 0; i < masks.size(); i++) {
                Optional<Rle> a = masks.get(i);
                Optional<Rle> b = other.masks.get(i);
                sum += a.map(Rle::area).orElse(0L) + b.map(Rle::area).orElse(0L);
                if (a.isPresent() && b.isPresent()) {
                    shared += Rle.intersection(a.get(), b.get());
                }
            }
            return sum == shared ? 0 : (double) shared / (sum - shared);
        }
    }

    /**
     * Gives results to true objects, for each threshold by itself: results by falling score each take the true object of
     * the highest IoU that is free; one that counts is preferred, and of equal ones the later. A crowd is never used up.
     *
     * @param results by falling score
     * @param iou by result and true object
     * @param range true objects outside do not count, nor do unmatched results outside
     */
    static VideoMatches match(List<Instance> truths, List<Instance> results, double[][] iou, Thresholds.Area range) {
        boolean[] ignore = new boolean[truths.size()];
        int counted = 0;
        for (int g = 0; g < ignore.length; g++) {
            Instance truth = truths.get(g);
            ignore[g] = truth.crowd() || !range.contains(truth.area());
            counted += ignore[g] ? 0 : 1;
        }
        int[] order = IntStream.range(0, ignore.length)
                .boxed()
                .sorted(Comparator.comparing(g -> ignore[g]))
                .mapToInt(Integer::intValue)
                .toArray();
        double[] scores = results.stream().mapToDouble(Instance::score).toArray();
        int[] matched = new int[results.size()];
        int[] ignored = new int[results.size()];
        for (int t = 0; t < Thresholds.IOU.size(); t++) {
            boolean[] taken = new boolean[ignore.length];
            for (int d = 0; d < scores.length; d++) {
                int best = best(truths, order, ignore, taken, iou[d], Thresholds.IOU.get(t));
                if (best >= 0) {
                    taken[best] = true;
                    matched[d] |= 1 << t;
                    ignored[d] |= ignore[best] ? 1 << t : 0;
                } else if (!range.contains(results.get(d).area())) {
                    ignored[d] |= 1 << t;
                }
            }
        }
        return new VideoMatches(scores, matched, ignored, counted);
    }

    private static int best(
            List<Instance> truths, int[] order, boolean[] ignore, boolean[] taken, double[] iou, double least) {
        int best = -1;
        double highest = least;
        for (int g : order) {
            if (taken[g] && !truths.get(g).crowd()) {
                continue;
            }
            if (best >= 0 && !ignore[best] && ignore[g]) {
                break;
            }
            if (iou[g] >= highest) {
                highest = iou[g];
                best = g;
            }
        }
        return best;
    }
}
