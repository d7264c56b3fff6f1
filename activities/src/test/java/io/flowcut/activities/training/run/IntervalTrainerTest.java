package io.flowcut.activities.training.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Uninterruptibles;
import io.flowcut.activities.base.step.StepStoppedException;
import io.flowcut.activities.base.storage.FileArtifactStore;
import io.flowcut.activities.testing.FakeTraining;
import io.flowcut.activities.training.run.IntervalTrainer.IntervalLength;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.config.TrainingLoopConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.training.RoundState;
import io.flowcut.workflows.training.TrainingActivities.IntervalRequest;
import io.flowcut.workflows.training.TrainingActivities.IntervalResult;
import io.flowcut.workflows.training.TrainingActivities.RoundRequest;
import io.flowcut.workflows.training.TrainingData;
import io.flowcut.workflows.training.Validation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IntervalTrainerTest {
    private static final IntervalLength ENDLESS =
            new IntervalLength(Duration.ofDays(1), Duration.ofDays(1), Duration.ofDays(1), 1);
    private static final TrainingData DATA =
            new TrainingData("file:/data/", "d".repeat(64), "set", 7, 3, "v".repeat(64));

    /** As a killed process: nothing is kept, no finally block counts. */
    private static final class Killed extends Error {}

    @TempDir
    Path folder;

    private final FakeTraining backend = new FakeTraining();

    private FileArtifactStore store;

    @BeforeEach
    void openStore() {
        store = new FileArtifactStore(folder.resolve("store"));
    }

    private IntervalTrainer trainer(IntervalLength length) {
        return new IntervalTrainer(store, backend, length);
    }

    private List<Curve.Point> curve(RoundState state) {
        return Curve.of(store, state.checkpoint(), state.last());
    }

    private static TrainingConfig config(int steps) {
        TrainingConfig d = TrainingConfig.DEFAULT;
        TrainingLoopConfig l = d.loop();
        TrainingLoopConfig loop = new TrainingLoopConfig(
                steps,
                2,
                1,
                l.learningRate(),
                l.backboneRate(),
                l.weightDecay(),
                0,
                l.schedule(),
                l.clipNorm(),
                l.precision(),
                l.device(),
                l.seed(),
                l.clipFrames(),
                10,
                0,
                0,
                3,
                l.lossPoints(),
                0);
        return new TrainingConfig(d.network(), loop, d.augmentation(), d.rounds());
    }

    private static IntervalRequest interval(RoundState from, int steps, long until) {
        return new IntervalRequest(DATA, config(steps), from, until);
    }

    private RoundState prepared(int steps) {
        return trainer(ENDLESS).prepare(new RoundRequest(DATA, config(steps), RoundState.start(1, 1), ""));
    }

    private byte[] weights(IntervalResult result) {
        return weights(store, result);
    }

    private static byte[] weights(FileArtifactStore store, IntervalResult result) {
        return new StoredFolder(store)
                .files(result.model().orElseThrow()).stream()
                        .filter(file -> file.name().equals("model.safetensors"))
                        .map(file -> store.read(file.artifact()))
                        .findFirst()
                        .orElseThrow();
    }

    private byte[] undisturbed(int steps) {
        FileArtifactStore another = new FileArtifactStore(folder.resolve("undisturbed"));
        return weights(
                another,
                new IntervalTrainer(another, backend, ENDLESS)
                        .run(interval(RoundState.start(1, 1), steps, steps), heartbeat -> {}));
    }

    @Test
    void theTimeOfTheStartOutlastsAKillBeforeTheFirstCheckpointAndBelongsToTheWeights() {
        RoundRequest later = new RoundRequest(DATA, config(10), RoundState.start(1, 2), "");
        prepared(10);
        RoundState resumed = trainer(ENDLESS).prepare(later);
        assertThat(resumed.startedMillis()).isEqualTo(1);
        trainer(ENDLESS).run(interval(resumed, 10, 10), heartbeat -> {});
        assertThat(trainer(ENDLESS).prepare(later).startedMillis()).isEqualTo(1);

        backend.weights = () -> Optional.of("w".repeat(64));
        assertThat(trainer(ENDLESS).prepare(later).startedMillis()).isEqualTo(2);
    }

    @Test
    void aCheckpointOfOtherInitialWeightsIsNotContinuedEvenBesideOneOfThePresentWeights() {
        RoundState before = trainer(ENDLESS)
                .run(interval(prepared(30), 30, 20), heartbeat -> {})
                .state();
        backend.weights = () -> Optional.of("w".repeat(64));
        trainer(ENDLESS).run(interval(prepared(30), 30, 10), heartbeat -> {});

        assertThatThrownBy(() -> trainer(ENDLESS).run(interval(before, 30, 30), heartbeat -> {}))
                .isInstanceOfSatisfying(
                        FlowCutException.class, e -> assertThat(e.type()).isEqualTo(ErrorType.LOST_ARTIFACT))
                .hasMessageContaining("other initial weights");
    }

    @Test
    void theCurveTellsHowLongAllIntervalsHaveWaitedForData() {
        backend.realClips = Optional.of(() -> {
            Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(50));
            return new FakeTraining().clips("", config(20));
        });
        RoundState first = trainer(ENDLESS)
                .run(interval(prepared(20), 20, 10), heartbeat -> {})
                .state();
        List<Curve.Point> curve = curve(
                trainer(ENDLESS).run(interval(first, 20, 20), heartbeat -> {}).state());

        assertThat(curve).extracting(point -> point.values().get(Curve.SECONDS)).isSorted();
        Map<String, Double> last = curve.getLast().values();
        assertThat(last.get(Curve.DATA_WAIT)).isStrictlyBetween(0.0, 1.0);
        assertThat(last.get(Curve.DATA_WAIT) * last.get(Curve.SECONDS)).isGreaterThanOrEqualTo(2 * 0.05);
    }

    @Test
    void killedFiveTimesItEndsWithTheSameWeightsAndEveryStepOnceInTheCurve() {
        byte[] expected = undisturbed(200);
        Random random = new Random(3);
        IntervalResult result = null;
        int kills = 0;
        while (result == null) {
            long dies = kills < 5 ? 20 + random.nextInt(15) : Long.MAX_VALUE;
            long[] taken = new long[1];
            try {
                result = trainer(ENDLESS).run(interval(prepared(200), 200, 200), heartbeat -> {
                    if (++taken[0] >= dies) {
                        throw new Killed();
                    }
                });
            } catch (Killed e) {
                kills++;
            }
        }
        assertThat(kills).isEqualTo(5);
        assertThat(weights(result)).isEqualTo(expected);
        assertThat(curve(result.state()).stream().mapToLong(Curve.Point::step))
                .containsExactlyElementsOf(LongStream.rangeClosed(1, 200)
                        .filter(s -> s == 1 || s % 3 == 0)
                        .boxed()
                        .toList());
    }

    @Test
    void whenItShallStopItKeepsTheLastStep() {
        StepStoppedException drained = new StepStoppedException(StepStoppedException.Reason.DRAINING, "drained");
        assertThatThrownBy(() -> trainer(ENDLESS).run(interval(prepared(100), 100, 100), heartbeat -> {
                    if (heartbeat.step() == 34) {
                        throw drained;
                    }
                }))
                .isSameAs(drained);
        assertThat(prepared(100).step()).isEqualTo(34);
        long before = backend.steps.get();
        IntervalResult cancelled = trainer(ENDLESS).run(interval(prepared(100), 100, 100), heartbeat -> {
            if (heartbeat.step() == 57) {
                throw new StepStoppedException(StepStoppedException.Reason.CANCELLED, "cancelled");
            }
        });
        assertThat(cancelled.state().step()).isEqualTo(57);
        assertThat(cancelled.model()).isEmpty();
        IntervalResult end = trainer(ENDLESS).run(interval(cancelled.state(), 100, 100), heartbeat -> {});
        assertThat(backend.steps.get() - before).isEqualTo(66);
        assertThat(weights(end)).isEqualTo(undisturbed(100));
    }

    @Test
    void aLossThatIsNotFiniteGoesBackToTheCheckpoint() {
        backend.bad = step -> step == 28;
        IntervalResult bad = trainer(ENDLESS).run(interval(prepared(50), 50, 50), heartbeat -> {});
        assertThat(bad.trouble()).contains("step 28: the loss is NaN");
        assertThat(bad.state().step()).isEqualTo(20);
        assertThat(bad.model()).isEmpty();
        RoundState half = new RoundState(
                1, 1, 20, bad.state().checkpoint(), 0.5, 1, Optional.empty(), Optional.empty(), 0, Optional.empty());
        IntervalResult good = trainer(ENDLESS).run(interval(half, 50, 50), heartbeat -> {});
        assertThat(good.state().step()).isEqualTo(50);
        // The halved rate belongs to what a new process finds.
        assertThat(prepared(50).rateScale()).isEqualTo(0.5);
        assertThat(curve(good.state()).stream().mapToLong(Curve.Point::step)).doesNotHaveDuplicates();
    }

    @Test
    void anIntervalEndsByItselfAtACheckpoint() {
        IntervalResult first = trainer(new IntervalLength(Duration.ofDays(1), Duration.ZERO, Duration.ofDays(1), 0))
                .run(interval(prepared(100), 100, 100), heartbeat -> {});
        assertThat(first.state().step()).isEqualTo(10);
        assertThat(first.model()).isEmpty();
    }

    @Test
    void metricsBetweenTwoIntervalsAppearInTheCurve() {
        IntervalResult first = trainer(ENDLESS).run(interval(prepared(100), 100, 20), heartbeat -> {});
        Validation figures = new Validation(20, 77, 0.5, 0.25, 3, Optional.empty());
        RoundState s = first.state();
        RoundState judged =
                new RoundState(1, 1, 20, s.checkpoint(), 1, 0, Optional.of(figures), Optional.empty(), 0, s.report());
        assertFigureOnce(judged);
        assertFigureOnce(
                trainer(ENDLESS).run(interval(judged, 100, 40), heartbeat -> {}).state());
    }

    private void assertFigureOnce(RoundState state) {
        assertThat(curve(state))
                .filteredOn(point -> point.values().containsKey("val/AP50"))
                .singleElement()
                .satisfies(point -> {
                    assertThat(point.step()).isEqualTo(20);
                    assertThat(point.timeMillis()).isEqualTo(77);
                });
    }

    @Test
    void aProcessThatWasTakenForDeadDoesNotGoOn() {
        IntervalTrainer slow = trainer(ENDLESS);
        RoundState start = prepared(100);
        assertThatThrownBy(() -> slow.run(interval(start, 100, 100), heartbeat -> {
                    if (heartbeat.step() == 15) {
                        // Another process takes over and comes further.
                        new IntervalTrainer(store, backend, ENDLESS).run(interval(prepared(100), 100, 50), alive -> {});
                    }
                }))
                .isInstanceOf(StepStoppedException.class)
                .hasMessageContaining("another process");
        assertThat(prepared(100).step()).isEqualTo(50);
    }

    @Test
    void onlyTheLastCheckpointStays() throws IOException {
        IntervalResult result = trainer(ENDLESS).run(interval(prepared(100), 100, 100), heartbeat -> {});
        try (Stream<Path> objects = Files.walk(folder.resolve("store").resolve("objects"))) {
            // Checkpoint, its state, its curve; the model, in two files and their list.
            assertThat(objects.filter(Files::isRegularFile)).hasSize(6);
        }
        assertThat(result.state().checkpoint().map(ArtifactRef::sha256)).isPresent();
    }

    @Test
    void aDamagedCheckpointIsLeftOut() throws IOException {
        trainer(ENDLESS).run(interval(prepared(100), 100, 50), heartbeat -> {});
        ArtifactRef checkpoint = prepared(100).checkpoint().orElseThrow();
        Path object = store.file(checkpoint);
        Files.delete(object);
        openStore();
        assertThat(prepared(100).step()).isZero();
    }

    @Test
    void otherWeightsUnderTheSameNameAreTrainedFromTheStart() {
        backend.weights = () -> Optional.of("monday");
        trainer(ENDLESS).run(interval(prepared(20), 20, 20), beat -> {});
        assertThat(prepared(20).step()).isEqualTo(20);

        backend.weights = () -> Optional.of("tuesday");
        assertThat(prepared(20).step()).isZero();
    }

    @Test
    void aWorkerWithoutTheWeightsLeavesItToTheFirstIntervalToFindTheCheckpoint() {
        backend.weights = () -> Optional.of("monday");
        trainer(ENDLESS).run(interval(prepared(20), 20, 10), beat -> {});

        backend.weights = () -> {
            throw new FlowCutException(ErrorType.MISSING_MODEL, "not here");
        };
        RoundState start = prepared(20);
        backend.weights = () -> Optional.of("monday");
        trainer(ENDLESS).run(interval(start, 20, 20), beat -> {});

        assertThat(backend.steps).hasValue(20);
    }

    @Test
    void outOfMemoryItGoesOnFromItsCheckpointWithHalfTheBatchAndTheSameClips() {
        byte[] expected = undisturbed(40);
        RoundState half = trainer(ENDLESS)
                .run(interval(prepared(40), 40, 20), heartbeat -> {})
                .state();
        backend.largestBatch = 0;
        assertThatThrownBy(() -> trainer(ENDLESS).run(interval(half, 40, 40), heartbeat -> {}))
                .hasMessage("not enough memory");

        backend.largestBatch = 1;
        IntervalResult result = trainer(ENDLESS).run(interval(half, 40, 40), heartbeat -> {});

        assertThat(weights(result)).isEqualTo(expected);
        assertThat(curve(result.state()))
                .allSatisfy(point -> assertThat(point.values().get("train/reducedBatch"))
                        .isEqualTo(point.step() > 20 ? Double.valueOf(1) : null));
    }

    @Test
    void aLongerTrainingKeepsTheFilesThatItSharesWithAnotherOne() {
        IntervalResult shorter = trainer(ENDLESS).run(interval(prepared(20), 20, 10), heartbeat -> {});
        IntervalResult longer = trainer(ENDLESS).run(interval(prepared(30), 30, 10), heartbeat -> {});
        assertThat(weights(longer)).isEqualTo(weights(shorter));
        trainer(ENDLESS).run(interval(longer.state(), 30, 30), heartbeat -> {});
        assertThat(prepared(20).step()).isEqualTo(10);
        assertThat(weights(trainer(ENDLESS).run(interval(shorter.state(), 20, 20), heartbeat -> {})))
                .isEqualTo(undisturbed(20));
    }

    @Test
    void aRoundWhoseCheckpointHasLostAFileBeginsAgain() {
        RoundState half = trainer(ENDLESS)
                .run(interval(prepared(20), 20, 10), heartbeat -> {})
                .state();
        store.delete(Checkpoints.read(store, half.checkpoint().orElseThrow())
                .files()
                .get(0)
                .artifact());
        assertThat(prepared(20).step()).isZero();
        assertThat(weights(trainer(ENDLESS).run(interval(prepared(20), 20, 20), heartbeat -> {})))
                .isEqualTo(undisturbed(20));
    }

    @Test
    void theNextIntervalDoesNotTryTheBatchAgainThatDidNotFit() {
        backend.largestBatch = 1;
        RoundState half = trainer(ENDLESS)
                .run(interval(prepared(40), 40, 20), heartbeat -> {})
                .state();
        backend.largestBatch = 2;

        IntervalResult result = trainer(ENDLESS).run(interval(half, 40, 40), heartbeat -> {});

        assertThat(curve(result.state()))
                .allSatisfy(point -> assertThat(point.values()).containsEntry("train/reducedBatch", 1.0));
    }
}
