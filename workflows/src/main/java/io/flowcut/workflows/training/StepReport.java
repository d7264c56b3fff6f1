package io.flowcut.workflows.training;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.upgrade.Added;
import java.util.Map;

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
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record StepReport(
        long step,
        double loss,
        Map<String, Double> terms,
        double learningRate,
        double gradientNorm,
        double seconds,
        @Added int reducedBatch) {

    public StepReport(
            long step,
            double loss,
            Map<String, Double> terms,
            double learningRate,
            double gradientNorm,
            double seconds) {
        this(step, loss, terms, learningRate, gradientNorm, seconds, 0);
    }
}
