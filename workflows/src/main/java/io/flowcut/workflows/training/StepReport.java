package io.flowcut.workflows.training;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.upgrade.Added;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What an optimizer step brought.
 *
 * @param step number of the step, from 1
 * @param loss the loss, all terms weighted
 * @param terms its parts by name
 * @param learningRate rate of the step
 * @param gradientNorm norm of all gradients before clipping
 * @param seconds time that a step takes, the mean over the last ones
 * @param reducedBatch the batch that fitted into memory, if that of the settings did not; else 0
 * @param unreadableVideos the first {@value #MOST_NAMED} of the videos that the steps so far have left out
 * @param trainer present where a user's trainer took the steps
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record StepReport(
        long step,
        double loss,
        Map<String, Double> terms,
        double learningRate,
        double gradientNorm,
        double seconds,
        @Added int reducedBatch,
        @Added List<String> unreadableVideos,
        @Added Optional<OfTrainer> trainer) {

    /**
     * What only a user's trainer reports.
     *
     * @param packages the versions of Python and of the trainer's packages
     * @param divergence what it logged when its loss stopped being finite; empty while the loss is finite
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record OfTrainer(String packages, List<String> warnings, Optional<String> divergence) {}

    /** The loss of a trainer that logs none. */
    public static final double NO_LOSS = -1;

    /** Keeps histories and heartbeats small. */
    public static final int MOST_NAMED = 20;

    public StepReport {
        unreadableVideos = unreadableVideos == null ? List.of() : List.copyOf(unreadableVideos);
        trainer = trainer == null ? Optional.empty() : trainer;
    }

    public StepReport(
            long step,
            double loss,
            Map<String, Double> terms,
            double learningRate,
            double gradientNorm,
            double seconds,
            int reducedBatch) {
        this(step, loss, terms, learningRate, gradientNorm, seconds, reducedBatch, List.of(), Optional.empty());
    }

    public StepReport(
            long step,
            double loss,
            Map<String, Double> terms,
            double learningRate,
            double gradientNorm,
            double seconds) {
        this(step, loss, terms, learningRate, gradientNorm, seconds, 0);
    }

    List<String> warnings() {
        return Stream.concat(leftOut().stream(), trainer.stream().flatMap(own -> own.warnings().stream()))
                .toList();
    }

    /** The line that names the unreadable videos; empty where there are none. */
    private Optional<String> leftOut() {
        return Optional.of(unreadableVideos)
                .filter(names -> !names.isEmpty())
                .map(names -> "left out of training, since the videos are gone, have changed or cannot be read: "
                        + String.join(", ", names) + (names.size() < MOST_NAMED ? "" : " and perhaps others"));
    }
}
