package io.flowcut.activities.select;

import io.flowcut.activities.select.ClipChoice.Clip;
import io.flowcut.activities.select.ClipChoice.Reason;
import io.flowcut.workflows.video.Bisection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A candidate in which a model is probably wrong.
 *
 * @param strength the mean over its samples of the sign that is strongest in it
 * @param frame where that sign is strongest
 * @param object what the model has missed there; null for the other signs
 */
record LikelyError(
        Candidate clip,
        Reason reason,
        double strength,
        int frame,
        @Nullable Signature object) {
    /** What is left of a candidate's gain after another clip: of the same event, with the same mistake in the same scene, and with one of the two. */
    private static final double SAME_EVENT = 0.3;

    private static final double SAME_MISTAKE = 0.75;
    private static final double ALIKE = 0.93;

    /** A sign without motion shows the same object at the same place for hours, so its clips repeat each other sooner. */
    private static final double SAME_STILL_MISTAKE = 0.5;

    /** @param signs of its recording, in the order of their frames */
    static Optional<LikelyError> of(Candidate clip, List<ErrorSign> signs) {
        List<ErrorSign> own = signs.subList(before(signs, clip.firstFrame()), before(signs, clip.endFrame()));
        // There is about one sample in each second.
        double samples = Math.max(1, clip.end() - clip.start());
        return own.stream()
                .collect(Collectors.groupingBy(ErrorSign::reason, TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(same -> {
                    ErrorSign best = Collections.max(same, Comparator.comparingDouble(ErrorSign::strength));
                    double sum = same.stream().mapToDouble(ErrorSign::strength).sum();
                    return new LikelyError(
                            clip,
                            best.reason(),
                            sum / samples,
                            best.frame(),
                            best.object().orElse(null));
                })
                .max(Comparator.comparingDouble(LikelyError::strength));
    }

    private static int before(List<ErrorSign> signs, int frame) {
        return Bisection.count(signs.size(), i -> signs.get(i).frame() < frame);
    }

    /** The share of its gain that is left once another clip has been chosen. */
    double noveltyAfter(LikelyError other) {
        if (clip.recording() == other.clip.recording()
                && Math.abs(clip.middle() - other.clip.middle()) < 1.5 * (clip.end() - clip.start())) {
            return SAME_EVENT;
        }
        boolean sameScene = clip.scene().distance(other.clip.scene()) < ClipChooser.OTHER_SCENE;
        if (object == null || other.object == null) {
            return !sameScene ? 1 : reason == other.reason ? SAME_STILL_MISTAKE : ALIKE;
        }
        boolean sameObject = object.distance(other.object) < ClipChooser.OTHER_OBJECT;
        return sameScene && sameObject ? SAME_MISTAKE : sameScene || sameObject ? ALIKE : 1;
    }

    Clip chosen() {
        return clip.chosenFor(reason, frame);
    }
}
