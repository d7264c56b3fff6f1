package io.flowcut.workflows.training;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.upgrade.Added;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A model to be trained.
 *
 * @param dataset URI of the folder of a training dataset
 * @param output URI of the folder that receives the model
 * @param registerAs name of the model in MLflow's registry; empty: it is not registered
 * @param searchAttributes whether the service knows our search attributes
 * @param resumeFrom where an earlier run of this workflow stopped; empty for the first
 * @param contest with the champion of {@code registerAs}; empty where there is none, or no registry
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record TrainingRequest(
        String name,
        String dataset,
        String output,
        TrainingConfig config,
        Optional<String> registerAs,
        boolean searchAttributes,
        Optional<TrainingState> resumeFrom,
        @Added Optional<Contest> contest) {

    public TrainingRequest {
        contest = contest == null ? Optional.empty() : contest;
    }

    public TrainingRequest with(Optional<Contest> other) {
        return new TrainingRequest(name, dataset, output, config, registerAs, searchAttributes, resumeFrom, other);
    }

    /** This request with one round, for a caller that makes the rounds itself. */
    public TrainingRequest inOneRound() {
        TrainingConfig once =
                Settings.with(config, Map.of("rounds", Settings.with(config.rounds(), Map.of("count", 1))));
        return new TrainingRequest(name, dataset, output, once, registerAs, searchAttributes, resumeFrom, contest);
    }

    /** This request without what earlier runs have done; the store has its checkpoints. */
    public TrainingRequest fromTheStart() {
        return new TrainingRequest(
                name, dataset, output, config, registerAs, searchAttributes, Optional.empty(), contest);
    }

    public TrainingRequest resumingFrom(TrainingState state) {
        return new TrainingRequest(
                name, dataset, output, config, registerAs, searchAttributes, Optional.of(state), contest);
    }

    /**
     * What a run of the workflow hands to the next one.
     *
     * @param startedMillis start of the training, pauses left out
     * @param begunMillis start of the training, in milliseconds since 1970
     * @param first the dataset of the first round
     * @param data the dataset of the round at work
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record TrainingState(
            long startedMillis,
            long begunMillis,
            TrainingData first,
            TrainingData data,
            RoundState round,
            List<RoundResult> finished) {
        public TrainingState {
            finished = List.copyOf(finished);
        }

        public TrainingState with(RoundState later) {
            return new TrainingState(startedMillis, begunMillis, first, data, later, finished);
        }
    }

    /** The URI of a folder in the output. The output's own URI ends with a slash only on a disk. */
    public String folder(String path) {
        return output + (output.endsWith("/") ? "" : "/") + path + "/";
    }
}
