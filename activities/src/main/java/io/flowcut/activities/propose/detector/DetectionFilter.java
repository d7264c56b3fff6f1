package io.flowcut.activities.propose.detector;

import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.KeyFrameCodec;
import io.flowcut.activities.objects.Suppression;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;

/**
 * Chooses the detections that are tracked, and puts their scores on one scale for all detectors.
 *
 * @param classes the class of the labels for each of the detector's classes that is wanted
 * @param minScore the detector's score that becomes one half, which a track needs in one frame
 */
public record DetectionFilter(Map<String, String> classes, double minScore) {
    /** To be raised whenever the same detections give other objects. */
    static final int VERSION = 1;

    private static final KeyFrameCodec CODEC = new KeyFrameCodec();

    /** Divides the log-odds, so that a detection with a sixth of the odds of the minimum score has the default of matching.minMaskScore. */
    private static final double TEMPERATURE = 3;

    /** Weaker ones are not worth a mask. */
    private static final double WEAKEST = 0.3;

    private static final double CERTAIN = 1 - 1e-6;

    /** IoU of two boxes that would get the same mask. */
    private static final double SAME_BOX = 0.85;

    /** From a record of {@code DetectStep} to one of the same form. */
    public byte[] process(byte[] record) {
        UnaryOperator<FrameObjects> chosen =
                found -> new FrameObjects(found.frame(), found.width(), found.height(), process(found.objects()));
        return CODEC.encode(CODEC.decode(record).map(chosen));
    }

    /** @param detections the best first */
    List<FrameObject> process(List<FrameObject> detections) {
        List<FrameObject> wanted = new ArrayList<>();
        for (FrameObject one : detections) {
            String name = classes.get(Objects.requireNonNull(one.category()));
            double score = 1 / (1 + Math.exp((logOdds(minScore) - logOdds(one.score())) / TEMPERATURE));

            if (name != null && score >= WEAKEST) {
                wanted.add(new FrameObject(one.mask(), one.boxOnly(), score, one.colours(), null, name, null));
            }
        }
        BiPredicate<FrameObject, FrameObject> repeats = (better, one) ->
                one.boxOnly() && better.mask().box().iou(one.mask().box()) > SAME_BOX;
        return Suppression.greedy(wanted, repeats).toList();
    }

    private static double logOdds(double score) {
        double bounded = Math.max(1 - CERTAIN, Math.min(CERTAIN, score));
        return Math.log(bounded / (1 - bounded));
    }
}
