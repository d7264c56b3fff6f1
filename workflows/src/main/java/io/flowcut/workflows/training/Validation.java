package io.flowcut.workflows.training;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.upgrade.Added;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * How good a model is on the validation side of a dataset.
 *
 * @param step steps that the model was trained for
 * @param timeMillis when it was validated first, in milliseconds since 1970; the same for a metric that was found in the
 *     store
 * @param ap50 average precision in single frames at an IoU of 0.5, in [0, 1]
 * @param ap average precision over the IoUs 0.5 to 0.95, in [0, 1]
 * @param segments segments of validation videos that it was validated on
 * @param samples image of some predictions
 * @param score on the confirmed tracks that the dataset holds back, in [0, 1]; empty where it holds none back
 * @param classes the AP50 of each class that was validated; empty for a model without classes
 * @param leftOut a digest of the validation videos that were left out; empty where none was
 * @param warnings what was left out, and what makes the metrics doubtful
 * @param ofBoxes whether the model gives no masks, so that the metrics compare boxes
 * @param parts the AP50 of each class and group in which a later model must not be clearly worse
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record Validation(
        long step,
        long timeMillis,
        double ap50,
        double ap,
        int segments,
        Optional<ArtifactRef> samples,
        @Added Optional<Double> score,
        @Added Map<String, Double> classes,
        @Added String leftOut,
        @Added List<String> warnings,
        @Added boolean ofBoxes,
        @Added Map<String, Double> parts) {

    public Validation {
        score = score == null ? Optional.empty() : score;
        classes = classes == null ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(classes));
        leftOut = leftOut == null ? "" : leftOut;
        parts = parts == null ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(parts));
        warnings = warnings == null ? List.of() : List.copyOf(warnings);
    }

    /** Of masks, and without parts. */
    public Validation(
            long step,
            long timeMillis,
            double ap50,
            double ap,
            int segments,
            Optional<ArtifactRef> samples,
            Optional<Double> score,
            Map<String, Double> classes,
            String leftOut,
            List<String> warnings) {
        this(
                step,
                timeMillis,
                ap50,
                ap,
                segments,
                samples,
                score,
                classes,
                leftOut,
                warnings,
                /* ofBoxes= */ false,
                Map.of());
    }

    /** With nothing left out. */
    public Validation(
            long step,
            long timeMillis,
            double ap50,
            double ap,
            int segments,
            Optional<ArtifactRef> samples,
            Optional<Double> score,
            Map<String, Double> classes) {
        this(step, timeMillis, ap50, ap, segments, samples, score, classes, "", List.of());
    }

    /** Without classes. */
    public Validation(
            long step,
            long timeMillis,
            double ap50,
            double ap,
            int segments,
            Optional<ArtifactRef> samples,
            Optional<Double> score) {
        this(step, timeMillis, ap50, ap, segments, samples, score, Map.of());
    }

    /** On a dataset that holds no tracks back. */
    public Validation(long step, long timeMillis, double ap50, double ap, int segments, Optional<ArtifactRef> samples) {
        this(step, timeMillis, ap50, ap, segments, samples, Optional.empty(), Map.of());
    }

    /** This validation with a score on held-back tracks. */
    public Validation scored(double heldBack) {
        return new Validation(
                step,
                timeMillis,
                ap50,
                ap,
                segments,
                samples,
                Optional.of(heldBack),
                classes,
                leftOut,
                warnings,
                ofBoxes,
                parts);
    }

    /** This validation for the model of a step, at a time. */
    public Validation at(long modelStep, long millis) {
        return new Validation(
                modelStep, millis, ap50, ap, segments, samples, score, classes, leftOut, warnings, ofBoxes, parts);
    }

    /** False where nothing was left to validate on; the warnings then say why. */
    public boolean hasMetrics() {
        return segments > 0 || score.isPresent();
    }

    /** What the models of a training are compared by. */
    double measure() {
        return score.orElse(ap);
    }
}
