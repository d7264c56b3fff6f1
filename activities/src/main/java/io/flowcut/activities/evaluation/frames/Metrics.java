package io.flowcut.activities.evaluation.frames;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * How good a model is in some videos and classes. Scores are shares of 1, and null where they are not defined. AP is that of single frames, as a mean over the
 * classes that have objects. Recall and precision are taken at an IoU of 0.5.
 *
 * @param objects labelled objects, counted in each of their frames
 * @param precision null unless some frames are completely labelled
 * @param hota null for single images
 */
public record Metrics(
        long frames,
        long objects,
        long falseNegatives,
        long falsePositives,
        @Nullable Double boxAP,
        @Nullable Double boxAP50,
        @Nullable Double maskAP,
        @Nullable Double maskAP50,
        @Nullable Double recall,
        @Nullable Double precision,
        @JsonProperty("HOTA") @Nullable Double hota) {
    /** The AP that models are ranked by: of masks where these were scored, and 0 without objects. */
    public double ap() {
        return maskAP != null ? maskAP : Objects.requireNonNullElse(boxAP, 0.0);
    }

    /** Like {@link #ap}, at an IoU of 0.5. */
    public double ap50() {
        return maskAP50 != null ? maskAP50 : Objects.requireNonNullElse(boxAP50, 0.0);
    }
}
