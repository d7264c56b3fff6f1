package io.flowcut.workflows.training;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.upgrade.Added;
import java.util.List;
import java.util.Optional;

/**
 * A finished training.
 *
 * @param data the dataset of the first round
 * @param best number of the round whose model was kept, from 1
 * @param modelUri URI of the folder with the model
 * @param runUrl page of the run on the tracking server
 * @param contest empty where the model was not compared with a champion
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record TrainingResult(
        TrainingData data,
        List<RoundResult> rounds,
        int best,
        String modelUri,
        Optional<String> runUrl,
        List<String> warnings,
        @Added Optional<ContestScores> contest) {
    public TrainingResult {
        contest = contest == null ? Optional.empty() : contest;
        rounds = List.copyOf(rounds);
        warnings = List.copyOf(warnings);
    }

    /** The round whose model was kept. */
    public RoundResult bestRound() {
        return rounds.get(best - 1);
    }
}
