package io.flowcut.activities.evaluation.mot;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import java.util.List;
import java.util.Optional;

/** The number that each side gives the first frame of a video, 0 or 1, in all sequences of a set. Only text can count from 0. */
record FirstFrames(int truth, int predicted) {
    static final String TRUTH_OPTION = "--gt-first-frame";
    static final String PREDICTED_OPTION = "--pred-first-frame";

    /** A sequence whose two sides are text with rows. */
    record Texts(Sequence truth, Sequence predicted) {
        /** By how many frames the predictions end after the ground truth. */
        int overhang() {
            return predicted.last() - truth.last();
        }
    }

    /** An unknown side counts from 1, as the format has it. Beside a side that counts from 0, its first and last frames must show that. */
    static FirstFrames decide(Optional<Integer> truth, Optional<Integer> predicted, List<Texts> texts) {
        if (texts.isEmpty()) {
            return new FirstFrames(truth.orElse(1), predicted.orElse(1));
        }
        if (predicted.isEmpty() && truth.orElse(1) == 0) {
            // Trackers often report nothing in the first frame, so only their end tells.
            if (texts.stream().mapToInt(Texts::overhang).max().orElseThrow() != 1) {
                throw open(texts.get(0).predicted(), "the ground truth", PREDICTED_OPTION);
            }
        } else if (truth.isEmpty() && predicted.orElse(1) == 0) {
            boolean beginsAtOne = texts.stream().anyMatch(one -> one.truth.first() == 1);
            if (!beginsAtOne || texts.stream().allMatch(one -> one.overhang() == 0)) {
                throw open(texts.get(0).truth(), "the predictions", TRUTH_OPTION);
            }
        }
        return new FirstFrames(truth.orElse(1), predicted.orElse(1));
    }

    private static RuntimeException open(Sequence side, String other, String option) {
        String cause = "its frames may count from 1, or from 0 like those of %s; specify which with %s 0 or %s 1";
        return badInput(side.source(), cause.formatted(other, option, option));
    }

    /** What is added to the number of a frame in the ground truth to get that in the predictions. */
    int shift() {
        return predicted - truth;
    }
}
