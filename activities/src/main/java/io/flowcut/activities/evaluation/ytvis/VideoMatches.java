package io.flowcut.activities.evaluation.ytvis;

import com.google.common.primitives.Booleans;
import com.google.common.primitives.Doubles;
import com.google.common.primitives.Ints;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.objects.Rle;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * The results of one video and category against its true objects, in one range of areas. Bit t of a mask stands for the
 * t-th IoU threshold.
 *
 * @param scores score of each result, highest first, at most as many as count
 * @param matched per result, at which thresholds it has a true object
 * @param ignored per result, at which thresholds it counts neither as a hit nor as a miss
 * @param truths number of true objects that must be found
 */
public record VideoMatches(double[] scores, int[] matched, int[] ignored, int truths) {
    /** The most results of a video or an image that count. */
    public static final int MOST_RESULTS = 100;
    /** IoU above which a result is a hit: 0.5 to 0.95. */
    static final double[] IOU = PrecisionCurve.evenly(0.5, 0.95, 10);

    /** Sizes of objects that are told apart, by mean area in pixels over the frames that an object is seen in. */
    enum Area {
        ALL(0, 1e5 * 1e5),
        SMALL(0, 128 * 128),
        MEDIUM(128 * 128, 256 * 256),
        LARGE(256 * 256, 1e5 * 1e5);

        private final double least;
        private final double most;

        Area(double least, double most) {
            this.least = least;
            this.most = most;
        }

        boolean contains(double area) {
            return area >= least && area <= most;
        }
    }

    /**
     * A true object or a result.
     *
     * @param masks its mask in each frame
     * @param area mean area in pixels over the frames that it is seen in
     */
    record Instance(double score, boolean crowd, List<Optional<Rle>> masks, double area) {
        static Instance of(VisFile.Entry entry, List<Optional<Rle>> masks) {
            double area = entry.area() >= 0 ? entry.area() : meanArea(masks);
            return new Instance(entry.score(), entry.crowd(), masks, area);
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
    static VideoMatches match(List<Instance> truths, List<Instance> results, double[][] iou, Area range) {
        boolean[] ignore = new boolean[truths.size()];
        boolean[] crowd = new boolean[truths.size()];
        for (int g = 0; g < ignore.length; g++) {
            Instance truth = truths.get(g);
            ignore[g] = truth.crowd() || !range.contains(truth.area());
            crowd[g] = truth.crowd();
        }
        double[] scores = results.stream().mapToDouble(Instance::score).toArray();
        return match(
                scores, iou, ignore, crowd, d -> !range.contains(results.get(d).area()));
    }

    /** Matches results to true objects of any size, of which only the crowds do not count. */
    public static VideoMatches match(double[] scores, double[][] iou, boolean[] crowd) {
        return match(scores, iou, crowd, crowd, _ -> false);
    }

    private static VideoMatches match(
            double[] scores, double[][] iou, boolean[] ignore, boolean[] crowd, IntPredicate outside) {
        int[] matched = new int[scores.length];
        int[] ignored = new int[scores.length];
        for (int t = 0; t < IOU.length; t++) {
            int[] partners = partners(iou, IOU[t], ignore, crowd);
            for (int d = 0; d < scores.length; d++) {
                matched[d] |= partners[d] >= 0 ? 1 << t : 0;
                ignored[d] |= (partners[d] >= 0 ? ignore[partners[d]] : outside.test(d)) ? 1 << t : 0;
            }
        }
        return new VideoMatches(scores, matched, ignored, ignore.length - Booleans.countTrue(ignore));
    }

    /** The true object that each result takes at one threshold, or -1. */
    public static int[] partners(double[][] iou, double threshold, boolean[] ignore, boolean[] crowd) {
        int[] partners = new int[iou.length];
        boolean[] taken = new boolean[ignore.length];
        IntPredicate counting = g -> !ignore[g] && !taken[g];
        IntPredicate other = g -> ignore[g] && (!taken[g] || crowd[g]);
        for (int d = 0; d < iou.length; d++) {
            int best = best(iou[d], threshold, counting);
            partners[d] = best < 0 ? best(iou[d], threshold, other) : best;
            if (partners[d] >= 0) {
                taken[partners[d]] = true;
            }
        }
        return partners;
    }

    /** The matches of several images in their order, each of which has kept only the results that count. */
    public static VideoMatches joined(List<VideoMatches> images) {
        return new VideoMatches(
                Doubles.concat(images.stream().map(VideoMatches::scores).toArray(double[][]::new)),
                Ints.concat(images.stream().map(VideoMatches::matched).toArray(int[][]::new)),
                Ints.concat(images.stream().map(VideoMatches::ignored).toArray(int[][]::new)),
                images.stream().mapToInt(VideoMatches::truths).sum());
    }

    /** The last of the free objects with the highest IoU; -1 where none has the least. */
    private static int best(double[] iou, double least, IntPredicate free) {
        int best = -1;
        for (int g = 0; g < iou.length; g++) {
            if (free.test(g) && iou[g] >= (best < 0 ? least : iou[best])) {
                best = g;
            }
        }
        return best;
    }
}
