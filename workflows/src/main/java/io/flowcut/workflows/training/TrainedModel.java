package io.flowcut.workflows.training;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.ArtifactRef;
import java.util.Optional;

/**
 * A model that training made.
 *
 * @param files list of the model's files in the store
 * @param validation its metrics; empty when the dataset keeps nothing for validation
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record TrainedModel(long step, ArtifactRef files, Optional<Validation> validation) {

    /** Whether this model is known to be better than another. */
    boolean betterThan(Optional<TrainedModel> other) {
        double metric = validation.map(Validation::ap50).orElse(0.0);
        return other.isEmpty()
                || metric > other.get().validation().map(Validation::ap50).orElse(0.0);
    }
}
