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
 * @param stale validations in a row that brought nothing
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

    /** The change of a score on held-back tracks that counts as none, and the loss that a later model may have against an earlier one. */
    private static final double UNCHANGED = 0.005;

    private static final double TOLERATED = 0.03;

    public static RoundState start(int round, long startedMillis) {
        return new RoundState(round, startedMillis, 0, empty(), 1, 0, empty(), empty(), 0, empty());
    }

    /** This state after more steps. */
    public RoundState advanced(long toStep, Optional<ArtifactRef> newCheckpoint, Optional<StepReport> lastReport) {
        return new RoundState(
                round, startedMillis, toStep, newCheckpoint, rateScale, setbacks, last, best, stale, lastReport);
    }

    /** This state after a loss that was not finite: half the rate. */
    public RoundState setBack() {
        return new RoundState(
                round, startedMillis, step, checkpoint, rateScale / 2, setbacks + 1, last, best, stale, report);
    }

    /** This state with the model of the present step. One without metrics takes the place of all before it. */
    public RoundState judged(ArtifactRef files, Optional<Validation> validation) {
        TrainedModel model = new TrainedModel(step, files, validation.filter(Validation::hasMetrics));
        // A trainer's model is kept before it is validated, and does not compete with itself.
        boolean better = model.validation().isEmpty()
                || model.betterThan(best.filter(kept -> !kept.files().sha256().equals(files.sha256())));
        int since = better ? 0 : stale + 1;
        Optional<Double> score = model.validation().flatMap(Validation::score);
        Optional<Double> before = last.flatMap(Validation::score);
        if (score.isPresent() && before.isPresent()) {
            // The score swings while the learning rate is high, and falls a little where a model outgrows its
            // pseudo-labels.
            better = score.get()
                    > best.flatMap(TrainedModel::validation)
                                    .flatMap(Validation::score)
                                    .orElse(0.0)
                            - TOLERATED;
            since = Math.abs(score.get() - before.get()) < UNCHANGED ? stale + 1 : 0;
        }
        Optional<TrainedModel> kept = better ? Optional.of(model) : best;
        return new RoundState(
                round, startedMillis, step, checkpoint, rateScale, setbacks, validation, kept, since, report);
    }
}
