package io.flowcut.workflows.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.training.ContestScores;
import io.flowcut.workflows.upgrade.Added;
import java.util.List;
import java.util.Optional;

/**
 * A model that is in its place.
 *
 * @param state {@code done}
 * @param model URI of its folder
 * @param round number of the round that it comes from
 * @param ap50 its average precision at an overlap of a half; empty when the dataset keeps nothing for validation
 * @param runUrl page of the run on the tracking server
 * @param contest its score and that of the champion of the registered model; empty where the two were not compared
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record TrainResult(
        String state,
        String model,
        int round,
        Optional<Double> ap50,
        Optional<String> runUrl,
        List<String> warnings,
        @Added Optional<ContestScores> contest) {
    public TrainResult {
        warnings = List.copyOf(warnings);
        contest = contest == null ? Optional.empty() : contest;
    }

    /** Without a contest. */
    public TrainResult(
            String state,
            String model,
            int round,
            Optional<Double> ap50,
            Optional<String> runUrl,
            List<String> warnings) {
        this(state, model, round, ap50, runUrl, warnings, Optional.empty());
    }
}
