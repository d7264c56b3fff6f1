package io.flowcut.activities.evaluation.ytvis;

import io.flowcut.workflows.video.Bisection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Precision over recall of one category in one range of areas (COCO's evaluation: 101 points, precision made to fall).
 *
 * @param precision by IoU threshold, then by recall
 * @param recall the highest recall, by IoU threshold
 */
public record PrecisionCurve(double[][] precision, double[] recall) {
    /** Recall at which precision is read: 0 to 1. */
    private static final double[] RECALL = evenly(0, 1, 101);

    private record Hit(int video, double score, int matched, int ignored) {}

    /**
     * The curve over all videos; empty when there is no true object that counts.
     *
     * @param videos in the order of their ids
     * @param maxResults best results of each video that count
     */
    static Optional<PrecisionCurve> of(List<VideoMatches> videos, int maxResults) {
        return new Ranking(videos, maxResults).curve(_ -> 1);
    }

    /** The results of some videos by falling score. They are sorted once for any number of curves. */
    public static final class Ranking {
        private final List<VideoMatches> videos;
        private final List<Hit> hits = new ArrayList<>();

        public Ranking(List<VideoMatches> videos, int maxResults) {
            this.videos = videos;
            for (int v = 0; v < videos.size(); v++) {
                VideoMatches video = videos.get(v);
                for (int d = 0; d < Math.min(maxResults, video.scores().length); d++) {
                    hits.add(new Hit(v, video.scores()[d], video.matched()[d], video.ignored()[d]));
                }
            }
            // The sort is stable, so that equal scores stay in the order of the videos.
            hits.sort(Comparator.comparingDouble(Hit::score).reversed());
        }

        /** @param copies how often the video with each index counts */
        public Optional<PrecisionCurve> curve(IntUnaryOperator copies) {
            long truths = IntStream.range(0, videos.size())
                    .mapToLong(v -> (long) copies.applyAsInt(v) * videos.get(v).truths())
                    .sum();
            if (truths == 0) {
                return Optional.empty();
            }
            double[][] precision = new double[VideoMatches.IOU.length][];
            double[] recall = new double[precision.length];
            double[] recallAt = new double[hits.size()];
            double[] precisionAt = new double[hits.size()];
            for (int t = 0; t < precision.length; t++) {
                long found = 0;
                long counted = 0;
                for (int i = 0; i < recallAt.length; i++) {
                    Hit hit = hits.get(i);
                    if ((hit.ignored() >> t & 1) == 0) {
                        long weight = copies.applyAsInt(hit.video());
                        counted += weight;
                        found += weight * (hit.matched() >> t & 1);
                    }
                    recallAt[i] = (double) found / truths;
                    precisionAt[i] = found / (counted + Math.ulp(1.0));
                }
                recall[t] = (double) found / truths;
                precision[t] = sampled(recallAt, precisionAt);
            }
            return Optional.of(new PrecisionCurve(precision, recall));
        }
    }

    /** The average precision over all thresholds. */
    public double ap() {
        return Stream.of(precision).flatMapToDouble(DoubleStream::of).average().orElseThrow();
    }

    /** The average precision at an IoU of 0.5. */
    public double ap50() {
        return DoubleStream.of(precision[0]).average().orElseThrow();
    }

    /** Rounded as NumPy's linspace rounds. */
    static double[] evenly(double first, double last, int count) {
        double[] values = new double[count];
        Arrays.setAll(values, i -> i == count - 1 ? last : first + i * ((last - first) / (count - 1)));
        return values;
    }

    /** The highest precision at or beyond each recall; 0 where the recall is not reached. */
    private static double[] sampled(double[] recallAt, double[] precisionAt) {
        for (int i = precisionAt.length - 1; i > 0; i--) {
            precisionAt[i - 1] = Math.max(precisionAt[i - 1], precisionAt[i]);
        }
        double[] sampled = new double[RECALL.length];
        Arrays.setAll(sampled, r -> {
            int first = Bisection.count(recallAt.length, i -> recallAt[i] < RECALL[r]);
            return first < recallAt.length ? precisionAt[first] : 0;
        });
        return sampled;
    }
}
