package io.flowcut.workflows.training;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.RoundsConfig;
import io.flowcut.workflows.upgrade.VersionMarkers;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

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
    public boolean betterThan(Optional<TrainedModel> other) {
        if (other.isEmpty()) {
            return true;
        }
        boolean better = exceeds(other.get(), Validation::measure);
        if (better != exceeds(other.get(), metrics -> metrics.score().orElse(metrics.ap50()))) {
            VersionMarkers.record("ranks by AP");
        }
        return better;
    }

    private boolean exceeds(TrainedModel other, Function<Validation, Double> measure) {
        return validation.map(measure).orElse(0.0)
                > other.validation.map(measure).orElse(0.0);
    }
}
