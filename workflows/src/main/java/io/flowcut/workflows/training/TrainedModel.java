package io.flowcut.workflows.training;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.RoundsConfig;
import java.util.Locale;
import java.util.Optional;

/**
 * A model that training made.
 *
 * @param files list of the model's files in the store
 * @param validation its metrics; empty when the dataset keeps nothing for validation
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record TrainedModel(long step, ArtifactRef files, Optional<Validation> validation) {

    /** Why it fails the check on held-back tracks, in one line; empty where it passes, or was not checked. */
    public Optional<String> failure(RoundsConfig rounds) {
        return validation
                .flatMap(Validation::score)
                .filter(score -> score < rounds.minScore())
                .map(score -> String.format(
                        Locale.ROOT,
                        "the model fails its check: it scores %.3f on the confirmed tracks that were held back, and rounds.minScore is %.2f",
                        score,
                        rounds.minScore()));
    }

    /** Whether this model is known to be better than another. */
    boolean betterThan(Optional<TrainedModel> other) {
        double metric = validation.map(Validation::measure).orElse(0.0);
        return other.isEmpty()
                || metric > other.get().validation().map(Validation::measure).orElse(0.0);
    }
}
