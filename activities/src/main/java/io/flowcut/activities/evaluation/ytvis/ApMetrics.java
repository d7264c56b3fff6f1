package io.flowcut.activities.evaluation.ytvis;

import com.google.common.collect.ImmutableMap;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * Average precision and recall under their official names. A figure that has no true object is -1.
 *
 * @param summary AP, AP50, AP75, APs, APm, APl, AR1, AR10, AR100, ARs, ARm, ARl
 * @param precisionByThreshold mean precision at each IoU threshold
 * @param recallByThreshold mean recall at each IoU threshold
 */
public record ApMetrics(
        Map<String, Double> summary, List<Double> precisionByThreshold, List<Double> recallByThreshold) {
    private static final double NONE = -1;
    private static final int AT_50 = 0;
    private static final int AT_75 = 5;

    private static final Map<String, Thresholds.Area> SIZES =
            ImmutableMap.of("s", Thresholds.Area.SMALL, "m", Thresholds.Area.MEDIUM, "l", Thresholds.Area.LARGE);

    /** @param curves gives those of the categories that are averaged, in a range of areas with a number of results of each video */
    static ApMetrics of(BiFunction<Thresholds.Area, Integer, List<PrecisionCurve>> curves) {
        int most = Thresholds.MOST_RESULTS;
        List<PrecisionCurve> all = curves.apply(Thresholds.Area.ALL, most);
        int thresholds = Thresholds.IOU.size();
        Map<String, Double> summary = new LinkedHashMap<>();
        summary.put("AP", precision(all, 0, thresholds));
        summary.put("AP50", precision(all, AT_50, AT_50 + 1));
        summary.put("AP75", precision(all, AT_75, AT_75 + 1));
        SIZES.forEach((size, range) -> summary.put("AP" + size, precision(curves.apply(range, most), 0, thresholds)));
        for (int maxResults : Thresholds.MAX_RESULTS) {
            summary.put("AR" + maxResults, recall(curves.apply(Thresholds.Area.ALL, maxResults), 0, thresholds));
        }
        SIZES.forEach((size, range) -> summary.put("AR" + size, recall(curves.apply(range, most), 0, thresholds)));
        List<Double> precisions = new ArrayList<>();
        List<Double> recalls = new ArrayList<>();
        for (int t = 0; t < thresholds; t++) {
            precisions.add(precision(all, t, t + 1));
            recalls.add(recall(all, t, t + 1));
        }
        return new ApMetrics(summary, precisions, recalls);
    }

    private static double precision(List<PrecisionCurve> curves, int from, int to) {
        double sum = 0;
        long count = 0;
        for (PrecisionCurve curve : curves) {
            for (int t = from; t < to; t++) {
                for (double value : curve.precision()[t]) {
                    sum += value;
                    count++;
                }
            }
        }
        return count == 0 ? NONE : sum / count;
    }

    private static double recall(List<PrecisionCurve> curves, int from, int to) {
        double sum = 0;
        for (PrecisionCurve curve : curves) {
            for (int t = from; t < to; t++) {
                sum += curve.recall()[t];
            }
        }
        return curves.isEmpty() ? NONE : sum / (curves.size() * (long) (to - from));
    }
}
