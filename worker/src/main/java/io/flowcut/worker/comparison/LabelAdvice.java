package io.flowcut.worker.comparison;

import io.flowcut.workflows.api.Comparison.Advice;
import java.util.Optional;

/**
 * Says which labels of a video to use, from what can be measured without ground truth.
 *
 * @param agreement of the model with the video's held-back tracks; empty where it has none
 * @param steadiness of the model's tracks
 * @param steadinessOfLabels empty where the video has no first labels
 */
record LabelAdvice(Optional<Double> agreement, double steadiness, Optional<Double> steadinessOfLabels) {

    /** The agreement from which the model has learned what the labels know. Two labellings that are both right differ in their outlines. */
    private static final double AGREEING = 0.7;

    /** Below this agreement, its masks are probably coarser. It then has to find so many times as many to be the better choice. */
    private static final double EXACT = 0.9;

    private static final double MORE = 1.03;

    /** Differences of steadiness below this mean nothing. */
    private static final double MARGIN = 0.02;

    /** Without labels to compare with, less steady tracks than this say that the model does not know the scene. */
    private static final double STEADY = 0.7;

    /**
     * For a video that both stages have labelled whole.
     *
     * @param growth the number of the model's masks over that of the first labels
     */
    Advice ofLabelled(double growth, boolean byAPerson) {
        if (byAPerson) {
            return advice(Advice.LABELS, "they include manual work that the model's labels lack");
        }
        if (agreement.isEmpty()) {
            return advice(Advice.LABELS, "no confirmed track was held back to evaluate the model on");
        }
        if (disagrees()) {
            return advice(Advice.LABELS, "the model does not reproduce the held-back tracks");
        }
        if (steadiness < steadinessOfLabels.orElse(0.0) - MARGIN) {
            return advice(Advice.LABELS, "the model's tracks are less steady");
        }
        if (growth >= MORE) {
            return advice(Advice.PREDICTED, "the model finds more, and its tracks are as steady");
        }
        if (growth < 1 / MORE) {
            return advice(Advice.LABELS, "the model finds less");
        }
        return agreement.get() >= EXACT
                ? advice(Advice.PREDICTED, "the model reproduces the held-back tracks, and its own are as steady")
                : advice(Advice.LABELS, "the model finds no more, and its masks differ from the confirmed ones");
    }

    /** For a video of which a sample has at most some parts. */
    Advice ofUnlabelled(boolean unlike, boolean modelPassed) {
        if (unlike) {
            return advice(Advice.NEITHER, "it differs from the model's training data");
        }
        if (disagrees() || !modelPassed) {
            return advice(Advice.NEITHER, "the model does not reproduce the held-back tracks");
        }
        if (steadiness < STEADY) {
            return advice(
                    Advice.NEITHER,
                    steadiness == 0 ? "the model finds nothing in it" : "the model's tracks are unsteady");
        }
        return advice(Advice.PREDICTED, "it is similar to the model's training data, and its tracks are steady");
    }

    private boolean disagrees() {
        return agreement.filter(value -> value < AGREEING).isPresent();
    }

    private Advice advice(String use, String reason) {
        return new Advice(
                use,
                reason,
                agreement.map(LabelAdvice::rounded),
                rounded(steadiness),
                steadinessOfLabels.map(LabelAdvice::rounded));
    }

    static double rounded(double value) {
        return Math.round(1000 * value) / 1000.0;
    }
}
