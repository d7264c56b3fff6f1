package io.flowcut.activities.evaluation.frames;

import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import io.flowcut.activities.evaluation.mot.MotScores;
import io.flowcut.activities.evaluation.ytvis.VideoMatches;
import io.flowcut.activities.objects.Rle;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** Matches the predictions of one class in the frames of one video, as pycocotools does, and counts the results. */
final class ClassTally {
    /** The IoU from which an object counts as found. */
    static final double SAME = 0.5;

    private final boolean byMasks;
    private final List<VideoMatches> boxes = new ArrayList<>();
    private final List<VideoMatches> masks = new ArrayList<>();
    private final MotScores.Frames tracks = new MotScores.Frames();
    private long found;
    private long invented;

    /** @param masks without results and objects unless masks are scored */
    record Result(VideoMatches boxes, VideoMatches masks, long found, long invented, MotScores tracks) {
        long objects() {
            return boxes.truths();
        }
    }

    ClassTally(boolean byMasks) {
        this.byMasks = byMasks;
    }

    /** @param labels and the predictions have only this class */
    void add(LabelledFrame labels, List<FrameInstance> predictions, FrameErrors errors) {
        List<FrameInstance> ranked = predictions.stream()
                .sorted(Comparator.comparingDouble(FrameInstance::score).reversed())
                .toList();
        List<FrameInstance> objects = labels.objects();
        // The last column stands for all that is unknown in this frame, and acts as one more crowd.
        boolean[] crowd = new boolean[objects.size() + labels.crowds().size() + 1];
        Arrays.fill(crowd, objects.size(), crowd.length, true);

        double[][] iou = overlaps(labels, ranked, /* ofMasks= */ false);
        boxes.add(match(ranked, iou, crowd));
        if (byMasks) {
            iou = overlaps(labels, ranked, /* ofMasks= */ true);
            masks.add(match(ranked, iou, crowd));
        }
        count(objects, ranked, iou, VideoMatches.partners(iou, SAME, crowd, crowd), errors);
    }

    private static double[][] overlaps(LabelledFrame labels, List<FrameInstance> ranked, boolean ofMasks) {
        Rle ignored = labels.ignored();
        return ranked.stream()
                .map(one -> Streams.concat(
                                labels.objects().stream().mapToDouble(object -> one.overlap(object, false, ofMasks)),
                                labels.crowds().stream().mapToDouble(crowd -> one.overlap(crowd, true, ofMasks)),
                                DoubleStream.of(
                                        !labels.complete() ? 1 : ignored == null ? 0 : one.shareIn(ignored, ofMasks)))
                        .toArray())
                .toArray(double[][]::new);
    }

    private static VideoMatches match(List<FrameInstance> ranked, double[][] iou, boolean[] crowd) {
        double[] scores = ranked.stream()
                .limit(VideoMatches.MOST_RESULTS)
                .mapToDouble(FrameInstance::score)
                .toArray();
        return VideoMatches.match(scores, Arrays.copyOf(iou, scores.length), crowd);
    }

    private void count(
            List<FrameInstance> objects,
            List<FrameInstance> ranked,
            double[][] iou,
            int[] partners,
            FrameErrors errors) {
        BitSet taken = new BitSet();
        List<Integer> judged = new ArrayList<>();
        for (int d = 0; d < partners.length; d++) {
            if (partners[d] >= objects.size()) {
                errors.unjudged().add(ranked.get(d));
                continue;
            }
            judged.add(d);
            if (partners[d] < 0) {
                invented++;
                errors.invented().add(ranked.get(d));
            } else {
                found++;
                taken.set(partners[d]);
                errors.found().add(ranked.get(d));
            }
        }
        IntStream.range(0, objects.size())
                .filter(g -> !taken.get(g))
                .forEach(g -> errors.missed().add(objects.get(g)));
        tracks.add(
                Lists.transform(objects, FrameInstance::track),
                Lists.transform(judged, d -> ranked.get(d).track()),
                (g, j) -> iou[judged.get(j)][g]);
    }

    Result finish() {
        return new Result(VideoMatches.joined(boxes), VideoMatches.joined(masks), found, invented, tracks.scores());
    }
}
