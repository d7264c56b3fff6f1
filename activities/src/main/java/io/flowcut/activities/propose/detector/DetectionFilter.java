package io.flowcut.activities.propose.detector;

import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.KeyFrameCodec;
import io.flowcut.activities.objects.Scores;
import io.flowcut.activities.objects.Suppression;
import io.flowcut.activities.track.TrackingRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;

/**
 * Chooses the detections that are tracked. They keep their confidence.
 *
 * @param classes the class of the labels for each of the detector's classes that is wanted
 * @param minScore the confidence from which a detection reaches the labels
 */
public record DetectionFilter(Map<String, String> classes, double minScore) {
    /** To be raised whenever the same detections give other objects. */
    static final int VERSION = 4;

    private static final KeyFrameCodec CODEC = new KeyFrameCodec();

    /** Detections of a lower {@linkplain TrackingRules#confidence quality} are not worth a mask. */
    private static final double WEAKEST = 0.3;

    /** The IoU of two boxes that would get the same mask. A confident duplicate is left to the tracking, which counts it. */
    private static final double SAME_BOX = 0.85;

    /** From a record of {@code DetectStep} to one of the same form. */
    public byte[] process(byte[] record) {
        UnaryOperator<FrameObjects> chosen =
                found -> new FrameObjects(found.frame(), found.width(), found.height(), process(found.objects()));
        return CODEC.encodeBinary(CODEC.decode(record).map(chosen));
    }

    /** @param detections the best first */
    List<FrameObject> process(List<FrameObject> detections) {
        double weakest = TrackingRules.confidence(WEAKEST, minScore);
        List<FrameObject> wanted = new ArrayList<>();
        for (FrameObject one : detections) {
            String name = classes.get(Objects.requireNonNull(one.category()));
            // A model that tracks has decided itself which weak masks belong to an object.
            if (name != null && (one.score() >= weakest || one.identity() != null)) {
                double score = Scores.unchecked(one.score());
                wanted.add(new FrameObject(
                        one.mask(), one.boxOnly(), score, one.colours(), one.identity(), name, one.embedding()));
            }
        }
        BiPredicate<FrameObject, FrameObject> repeats = (better, one) -> one.boxOnly()
                && one.score() < minScore
                && better.mask().box().iou(one.mask().box()) > SAME_BOX;
        return Suppression.greedy(wanted, repeats).toList();
    }
}
