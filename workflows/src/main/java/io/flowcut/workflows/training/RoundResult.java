package io.flowcut.workflows.training;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.ArtifactRef;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A finished round.
 *
 * @param round number of the round, from 1
 * @param startedMillis when it began, in milliseconds since 1970
 * @param early whether it ended before its last step, for validation did not get better
 * @param setbacks how often the loss was not finite
 * @param curve the last checkpoint, which leads to the curve of the losses
 * @param counts whether it is better than every round before
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record RoundResult(
        int round,
        TrainingData data,
        long startedMillis,
        long endedMillis,
        long steps,
        boolean early,
        int setbacks,
        TrainedModel model,
        Optional<Validation> last,
        ArtifactRef curve,
        Optional<StepReport> report,
        boolean counts) {

    /** What its steps and its last validation have left out, and what makes its metrics doubtful. */
    public List<String> warnings() {
        return Stream.concat(
                        report.stream().flatMap(step -> step.warnings().stream()),
                        last.stream().flatMap(validation -> validation.warnings().stream()))
                .toList();
    }
}
