package io.flowcut.activities.evaluation.frames;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.google.common.math.Quantiles;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * How a model differs from a baseline that was scored in the same frames.
 *
 * @param ap its AP minus that of the baseline
 * @param interval has 95% of the differences when the videos are drawn again with replacement, which is the paired bootstrap. It is empty with a single video
 * @param losses the classes and groups that it clearly loses, the worst first
 */
public record Difference(double ap, List<Double> interval, List<Loss> losses) {
    private static final int RESAMPLES = 400;

    /** A loss is clear if AP50 falls by half, or by the larger of these amounts. A fall by less than the smaller one never is. */
    private static final double SMALLEST_LOSS = 0.05;

    private static final double CLEAR_LOSS = 0.2;

    /** @param part as in {@link Scorecard#parts} */
    public record Loss(String part, double baselineAP50, double modelAP50) {
        /** Such as {@code the class car (AP50 from 80.0 to 3.1)}. */
        public String text() {
            return String.format(Locale.ROOT, "%s (AP50 from %.1f to %.1f)", part, 100 * baselineAP50, 100 * modelAP50);
        }
    }

    public static Difference of(Scorecard baseline, Scorecard model) {
        return new Difference(
                model.total().ap() - baseline.total().ap(), interval(baseline, model), losses(baseline, model));
    }

    /** The AP50 in a class or a group below which a model clearly loses against one that has this AP50. */
    public static double floor(double ap50) {
        return ap50 - Math.clamp(ap50 / 2, SMALLEST_LOSS, CLEAR_LOSS);
    }

    public static List<Loss> losses(Scorecard baseline, Scorecard model) {
        Map<String, Double> now = model.parts();
        return baseline.parts().entrySet().stream()
                .map(part -> new Loss(part.getKey(), part.getValue(), now.getOrDefault(part.getKey(), 0.0)))
                .filter(loss -> loss.modelAP50() < floor(loss.baselineAP50()))
                .sorted(Comparator.comparingDouble(loss -> loss.modelAP50() - loss.baselineAP50()))
                .toList();
    }

    private static List<Double> interval(Scorecard baseline, Scorecard model) {
        int videos = baseline.videos().size();
        if (videos < 2) {
            return List.of();
        }
        ToDoubleFunction<int[]> before = baseline.resampledAp();
        ToDoubleFunction<int[]> after = model.resampledAp();
        double[] differences = IntStream.range(0, RESAMPLES)
                .parallel()
                .mapToObj(seed -> {
                    int[] copies = new int[videos];
                    new SplittableRandom(seed).ints(videos, 0, videos).forEach(video -> copies[video]++);
                    return copies;
                })
                .mapToDouble(copies -> after.applyAsDouble(copies) - before.applyAsDouble(copies))
                .filter(Double::isFinite)
                .toArray();
        return differences.length == 0
                ? List.of()
                : List.copyOf(
                        Quantiles.scale(40).indexes(1, 39).compute(differences).values());
    }

    /** Whether other videos like these could well reverse the difference, as far as that can be told. */
    @JsonProperty
    public boolean withinNoise() {
        return interval.isEmpty() || (interval.getFirst() <= 0 && interval.getLast() >= 0);
    }
}
