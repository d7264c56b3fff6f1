package io.flowcut.workflows.training;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.ArtifactRef;
import java.util.Optional;

/**
 * How good a model is on the validation side of a dataset.
 *
 * @param step steps that the model was trained for
 * @param timeMillis when it was validated first, in milliseconds since 1970; the same for a metric that was found in the
 *     store
 * @param ap50 average precision of tracks at an IoU of 0.5, in [0, 1]; the metric that models are compared by
 * @param ap average precision over the IoUs 0.5 to 0.95, in [0, 1]
 * @param segments segments that it was validated on
 * @param samples image of some predictions
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record Validation(
        long step, long timeMillis, double ap50, double ap, int segments, Optional<ArtifactRef> samples) {}
