package io.flowcut.activities.evaluation.davis;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** J and F of a whole dataset. Global metrics are means over the objects of all sequences. */
public record DavisResult(DavisEvaluator.Task task, List<Sequence> sequences) {
    /**
     * One true object.
     *
     * @param truth its label in the truth
     * @param found label of the found object that was given to it; above {@link Sequence#proposals} when none was left
     * @param region J over the frames
     * @param contour F over the frames
     * @param regionPerFrame J of each frame that counts
     * @param contourPerFrame F of each frame that counts
     */
    public record Subject(
            int truth,
            int found,
            Statistics region,
            Statistics contour,
            List<Double> regionPerFrame,
            List<Double> contourPerFrame) {}

    /**
     * One sequence.
     *
     * @param proposals highest label found
     * @param objects the true objects, by the label of the found object; empty when the first frame shows none
     */
    public record Sequence(
            String name, int frames, int framesEvaluated, int width, int height, int proposals, List<Subject> objects) {
        /** Means over the objects, under their official names. */
        public Map<String, Double> metrics() {
            return DavisResult.metrics(objects);
        }
    }

    /** Means over the objects of all sequences, under their official names. */
    public Map<String, Double> metrics() {
        return metrics(sequences.stream().flatMap(one -> one.objects().stream()).toList());
    }

    /** Means over objects, under their official names. */
    public static Map<String, Double> metrics(List<Subject> objects) {
        Statistics region =
                Statistics.mean(objects.stream().map(Subject::region).toList());
        Statistics contour =
                Statistics.mean(objects.stream().map(Subject::contour).toList());
        Map<String, Double> metrics = new LinkedHashMap<>();
        metrics.put("J&F-Mean", (region.mean() + contour.mean()) / 2);
        metrics.put("J-Mean", region.mean());
        metrics.put("J-Recall", region.recall());
        metrics.put("J-Decay", region.decay());
        metrics.put("F-Mean", contour.mean());
        metrics.put("F-Recall", contour.recall());
        metrics.put("F-Decay", contour.decay());
        return metrics;
    }

    /**
     * What DAVIS reports of a measure over the frames of an object (Perazzi et al., CVPR 2016, section 4).
     *
     * @param mean mean over the frames, in [0, 1]
     * @param recall share of the frames above 0.5, in [0, 1]
     * @param decay mean over the first quarter of the frames less that over the last, in [-1, 1]
     */
    public record Statistics(double mean, double recall, double decay) {
        private static final double RECALL_THRESHOLD = 0.5;
        private static final int QUARTERS = 4;

        /** The statistics of one object, from the measure in each frame, at least one. */
        static Statistics of(List<Double> values) {
            long above =
                    values.stream().filter(value -> value > RECALL_THRESHOLD).count();
            double decay = mean(values, 0, border(1, values.size()))
                    - mean(values, border(3, values.size()), values.size() - 1);
            return new Statistics(mean(values, 0, values.size() - 1), (double) above / values.size(), decay);
        }

        /** Index of the frame where a quarter ends and the next begins; it belongs to both, and halves are rounded up. */
        private static int border(int quarter, int frames) {
            double position = 1 + quarter * (frames - 1) / (double) QUARTERS;
            return (int) Math.rint(position + 1e-10) - 1;
        }

        private static double mean(List<Double> values, int first, int last) {
            double sum = 0;
            for (int i = first; i <= last; i++) {
                sum += values.get(i);
            }
            return sum / (last - first + 1);
        }

        /** The mean of each figure; NaN over nothing. */
        static Statistics mean(List<Statistics> all) {
            double mean = 0;
            double recall = 0;
            double decay = 0;
            for (Statistics one : all) {
                mean += one.mean;
                recall += one.recall;
                decay += one.decay;
            }
            return new Statistics(mean / all.size(), recall / all.size(), decay / all.size());
        }
    }
}
