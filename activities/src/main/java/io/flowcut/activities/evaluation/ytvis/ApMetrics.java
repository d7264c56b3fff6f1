package io.flowcut.activities.evaluation.ytvis;

import com.google.common.collect.ImmutableMap;
import io.flowcut.activities.evaluation.ytvis.VideoMatches.Area;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/**
 * Average precision and recall under their official names. A metric that has no true object is -1.
 *
 * @param summary AP, AP50, AP75, APs, APm, APl, AR1, AR10, AR100, ARs, ARm, ARl
 * @param precisionByThreshold the mean at each IoU threshold, as is {@code recallByThreshold}
 */
public record ApMetrics(
        Map<String, Double> summary, List<Double> precisionByThreshold, List<Double> recallByThreshold) {
    private static final double NONE = -1;
    private static final int AT_50 = 0;
    private static final int AT_75 = 5;

    private static final Map<String, Area> SIZES = ImmutableMap.of("s", Area.SMALL, "m", Area.MEDIUM, "l", Area.LARGE);

    /** @param curves gives those of the categories that are averaged, in a range of areas with a number of results of each video */
    static ApMetrics of(BiFunction<Area, Integer, List<PrecisionCurve>> curves) {
        List<PrecisionCurve> all = curves.apply(Area.ALL, VideoMatches.MOST_RESULTS);
        List<Double> precisions = new ArrayList<>();
        List<Double> recalls = new ArrayList<>();
        for (int t = 0; t < VideoMatches.IOU.length; t++) {
            int threshold = t;
            precisions.add(mean(all, curve -> DoubleStream.of(curve.precision()[threshold])));
            recalls.add(mean(all, curve -> DoubleStream.of(curve.recall()[threshold])));
        }
        Function<PrecisionCurve, DoubleStream> precision =
                curve -> Stream.of(curve.precision()).flatMapToDouble(DoubleStream::of);
        Function<PrecisionCurve, DoubleStream> recall = curve -> DoubleStream.of(curve.recall());
        Map<String, Double> summary = new LinkedHashMap<>();
        summary.put("AP", mean(all, precision));
        summary.put("AP50", precisions.get(AT_50));
        summary.put("AP75", precisions.get(AT_75));
        SIZES.forEach((size, range) ->
                summary.put("AP" + size, mean(curves.apply(range, VideoMatches.MOST_RESULTS), precision)));
        for (int results : List.of(1, 10, VideoMatches.MOST_RESULTS)) {
            summary.put("AR" + results, mean(curves.apply(Area.ALL, results), recall));
        }
        SIZES.forEach((size, range) ->
                summary.put("AR" + size, mean(curves.apply(range, VideoMatches.MOST_RESULTS), recall)));
        return new ApMetrics(summary, precisions, recalls);
    }

    private static double mean(List<PrecisionCurve> curves, Function<PrecisionCurve, DoubleStream> values) {
        double[] all = curves.stream().flatMapToDouble(values).toArray();
        return all.length == 0 ? NONE : DoubleStream.of(all).reduce(0, Double::sum) / all.length;
    }
}
