package io.flowcut.workflows.training;

import static java.util.Optional.empty;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.ArtifactRef;
import java.util.Optional;

/**
 * How far the training of one round is; kept with every checkpoint, so that it goes on from there in another workflow as
 * well.
 *
 * @param round number of the round, from 1
 * @param startedMillis when the round began, in milliseconds since 1970
 * @param step steps that are done and kept
 * @param checkpoint what the next step starts from; empty at the beginning
 * @param rateScale factor of the learning rate, halved each time that the loss was not finite
 * @param setbacks how often that happened
 * @param stale validations since the best one
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record RoundState(
        int round,
        long startedMillis,
        long step,
        Optional<ArtifactRef> checkpoint,
        double rateScale,
        int setbacks,
        Optional<Validation> last,
        Optional<TrainedModel> best,
        int stale,
        Optional<StepReport> report) {

    public static RoundState start(int round, long startedMillis) {
        return new RoundState(round, startedMillis, 0, empty(), 1, 0, empty(), empty(), 0, empty());
    }

    /** The same after more steps. */
    public RoundState advanced(long toStep, Optional<ArtifactRef> newCheckpoint, Optional<StepReport> lastReport) {
        return new RoundState(
                round, startedMillis, toStep, newCheckpoint, rateScale, setbacks, last, best, stale, lastReport);
    }

    /** The same after a loss that was not finite: half the rate. */
    RoundState setBack() {
        return new RoundState(
                round, startedMillis, step, checkpoint, rateScale / 2, setbacks + 1, last, best, stale, report);
    }

    /** The same with a model that was validated, or kept without metrics. */
    RoundState judged(TrainedModel model) {
        boolean better = model.betterThan(best);
        Optional<TrainedModel> kept = better ? Optional.of(model) : best;
        int since = better ? 0 : stale + 1;
        return new RoundState(
                round, startedMillis, step, checkpoint, rateScale, setbacks, model.validation(), kept, since, report);
    }
}
