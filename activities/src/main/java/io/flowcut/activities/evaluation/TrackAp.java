package io.flowcut.activities.evaluation;

import io.flowcut.activities.formats.benchmark.LabelledDataset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** The class-agnostic average precision of tracks, over the IoU thresholds 0.5 to 0.95, as the whole area under the precision-recall curve. */
public final class TrackAp {
    private TrackAp() {}

    private record Hit(double score, double iou) {}

    /**
     * @param results by the names of the videos
     * @param labels has the scores of their tracks; one that lies in no frame with ground truth counts as wrong
     */
    public static double of(Map<String, TrackEvaluation.Result> results, LabelledDataset labels) {
        List<Hit> hits = new ArrayList<>();
        for (LabelledDataset.LabelledVideo video : labels.videos()) {
            TrackEvaluation.Result result = results.get(video.name());
            if (result != null) {
                Map<Long, Double> ious = result.tracks().stream()
                        .collect(Collectors.toMap(one -> (long) one.track(), TrackEvaluation.TrackScore::iou));
                labels.tracks(video, track -> hits.add(new Hit(track.score(), ious.getOrDefault(track.id(), 0.0))));
            }
        }
        hits.sort(Comparator.comparingDouble(Hit::score).reversed());
        int objects = results.values().stream()
                .mapToInt(result -> result.objects().size())
                .sum();
        DoubleStream sums = IntStream.range(10, 20).mapToDouble(step -> precisions(hits, step / 20.0));
        return sums.average().orElseThrow() / Math.max(1, objects);
    }

    /** The sum of the interpolated precision at each hit. Masks are disjoint, so above an IoU of 0.5 an object has one hit at most. */
    private static double precisions(List<Hit> ranked, double threshold) {
        long right = ranked.stream().filter(hit -> hit.iou() > threshold).count();
        double best = 0;
        double sum = 0;
        for (int rank = ranked.size(); rank > 0; rank--) {
            if (ranked.get(rank - 1).iou() > threshold) {
                best = Math.max(best, (double) right-- / rank);
                sum += best;
            }
        }
        return sum;
    }
}
