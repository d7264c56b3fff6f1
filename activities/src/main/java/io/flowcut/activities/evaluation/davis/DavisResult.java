package io.flowcut.activities.evaluation.davis;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** J and F of a whole dataset. Global metrics are means over the objects of all sequences. */
public record DavisResult(DavisEvaluator.Task task, List<Sequence> sequences) {
    /**
     * One true object.
     *
     * @param truth its label in the truth
     * @param found label of the found object that was given to it; above {@link Sequence#proposals} when none was left
     * @param region J over the frames
     * @param contour F over the frames
     * @param regionPerFrame J of each frame that counts, and {@code contourPerFrame} F
     */
    public record Subject(
            int truth,
            int found,
            Statistics region,
            Statistics contour,
            List<Double> regionPerFrame,
            List<Double> contourPerFrame) {
        /** A true object with a found one, both counted from 0. */
        static Subject of(List<FrameScores> frames, int object, int found) {
            List<Double> region =
                    frames.stream().map(one -> one.region(object, found)).toList();
            List<Double> contour =
                    frames.stream().map(one -> one.contour(object, found)).toList();
            return new Subject(object + 1, found + 1, Statistics.of(region), Statistics.of(contour), region, contour);
        }
    }

    /**
     * @param proposals highest label found
     * @param objects the true objects, by the label of the found object; empty when the first frame shows none
     */
    public record Sequence(
            String name, int frames, int framesEvaluated, int width, int height, int proposals, List<Subject> objects) {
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
        double region = mean(objects, one -> one.region.mean);
        double contour = mean(objects, one -> one.contour.mean);
        Map<String, Double> metrics = new LinkedHashMap<>();
        metrics.put("J&F-Mean", (region + contour) / 2);
        metrics.put("J-Mean", region);
        metrics.put("J-Recall", mean(objects, one -> one.region.recall));
        metrics.put("J-Decay", mean(objects, one -> one.region.decay));
        metrics.put("F-Mean", contour);
        metrics.put("F-Recall", mean(objects, one -> one.contour.recall));
        metrics.put("F-Decay", mean(objects, one -> one.contour.decay));
        return metrics;
    }

    /** NaN over nothing. */
    private static <T> double mean(List<T> all, ToDoubleFunction<T> value) {
        return all.stream().mapToDouble(value).reduce(0, Double::sum) / all.size();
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
            int frames = values.size();
            double first = DavisResult.mean(values.subList(0, border(1, frames) + 1), value -> value);
            double last = DavisResult.mean(values.subList(border(3, frames), frames), value -> value);
            double recall = DavisResult.mean(values, value -> value > RECALL_THRESHOLD ? 1 : 0);
            return new Statistics(DavisResult.mean(values, value -> value), recall, first - last);
        }

        /** Index of the frame where a quarter ends and the next begins; it belongs to both, and halves are rounded up. */
        private static int border(int quarter, int frames) {
            double position = 1 + quarter * (frames - 1) / (double) QUARTERS;
            return (int) Math.rint(position + 1e-10) - 1;
        }
    }
}
