package io.flowcut.activities.training.run;

import io.flowcut.activities.base.step.DataWait;
import io.flowcut.activities.base.step.StepStoppedException;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.training.run.Checkpoints.Checkpoint;
import io.flowcut.activities.training.run.StoredFolder.StoredFile;
import io.flowcut.activities.training.session.TrainingSession;
import io.flowcut.activities.training.session.TrainingSession.NonFiniteLossException;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.config.TrainingLoopConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.training.RoundState;
import io.flowcut.workflows.training.StepReport;
import io.flowcut.workflows.training.TrainingActivities.IntervalHeartbeat;
import io.flowcut.workflows.training.TrainingActivities.IntervalRequest;
import io.flowcut.workflows.training.TrainingActivities.IntervalResult;
import io.flowcut.workflows.training.TrainingActivities.RoundRequest;
import io.flowcut.workflows.training.TrainingData;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes steps of a training. The state of the session goes into the store every {@code training.checkpointSteps}, at the end
 * and when the interval is stopped; a killed process loses the steps since.
 */
public record IntervalTrainer(ArtifactStore store, TrainingBackend backend, IntervalLength length) {
    private static final Logger LOG = LoggerFactory.getLogger(IntervalTrainer.class);

    /**
     * How long an interval of training is: long enough that opening the session costs little of it, short enough that the
     * workflow and MLflow hear of losses now and then.
     *
     * @param first the first interval of a round ends after it, so that losses are seen soon
     * @param shortest no other interval ends by itself before
     * @param longest every interval ends at the first checkpoint after
     * @param openings an interval lasts so many times what opening the session took
     */
    public record IntervalLength(Duration first, Duration shortest, Duration longest, int openings) {
        /** Opening the session takes at most one hundredth of an interval. */
        public static final IntervalLength STANDARD =
                new IntervalLength(Duration.ofSeconds(10), Duration.ofSeconds(30), Duration.ofMinutes(10), 100);
    }

    /** The state of a round: that of its last checkpoint, where there is one, or its start. */
    public RoundState prepare(RoundRequest request) {
        try {
            Checkpoints checkpoints = request.config().trainer().named()
                    ? Checkpoints.ofTrainer(store, request)
                    : checkpoints(request.data(), request.config(), request.start());
            return checkpoints.latest().orElseGet(() -> checkpoints.begin(request.start()));
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.MISSING_MODEL);
            // Only workers that train need the weights. The first interval finds the checkpoint, or names what is
            // missing.
            return request.start();
        }
    }

    private Checkpoints checkpoints(TrainingData data, TrainingConfig config, RoundState round) {
        return Checkpoints.of(store, data, config, backend.digestOfWeights(config.network()), round.round());
    }

    /**
     * @param progress is told of each step; throws a {@link StepStoppedException} when the interval shall end
     * @throws StepStoppedException when this process shall not go on but another one will
     */
    public IntervalResult run(IntervalRequest request, Consumer<IntervalHeartbeat> progress) {
        TrainingConfig fitted = request.config();
        int reduced = request.from().report().map(StepReport::reducedBatch).orElse(0);
        while (reduced > 0 && fitted.loop().batch() > reduced) {
            fitted = withSmallerBatch(fitted);
        }
        while (true) {
            try {
                return run(request, fitted, progress);
            } catch (FlowCutException e) {
                if (e.type() != ErrorType.OUT_OF_MEMORY || fitted.loop().batch() == 1) {
                    throw e;
                }
                fitted = withSmallerBatch(fitted);
                LOG.warn(
                        "{}; resuming from the last checkpoint with training.batch={} and training.accumulation={}",
                        e.getMessage(),
                        fitted.loop().batch(),
                        fitted.loop().accumulation());
            }
        }
    }

    /** Half the batch, or for an odd one its largest divisor, so that a step still takes the same clips. */
    private static TrainingConfig withSmallerBatch(TrainingConfig config) {
        TrainingLoopConfig loop = config.loop();
        int divisor = 2;
        while (loop.batch() % divisor != 0) {
            divisor++;
        }
        Map<String, Integer> smaller =
                Map.of("batch", loop.batch() / divisor, "accumulation", loop.accumulation() * divisor);
        return new TrainingConfig(
                config.network(), Settings.with(loop, smaller), config.augmentation(), config.rounds());
    }

    /** @param fitted the settings of the request with a batch that may fit into memory; the checkpoints stay those of the request */
    private IntervalResult run(IntervalRequest request, TrainingConfig fitted, Consumer<IntervalHeartbeat> progress) {
        Checkpoints checkpoints = checkpoints(request.data(), request.config(), request.from());
        // An attempt before this one may have come further.
        Optional<RoundState> further =
                checkpoints.latest().filter(one -> one.step() > request.from().step());
        if (further.isEmpty()) {
            request.from().checkpoint().ifPresent(checkpoints::requireOwn);
        }
        long start = System.nanoTime();
        WallClock clock = new WallClock();
        try (ClipSource clips =
                        DataWait.during(() -> backend.clips(request.data().uri(), fitted));
                TrainingSession session = backend.session(fitted, clips)) {
            Interval interval = new Interval(
                    request, fitted.loop().batch(), checkpoints, clips, session, clock, further.orElse(request.from()));
            Optional<String> trouble = interval.train(progress, System.nanoTime() - start);
            boolean arrived = trouble.isEmpty() && interval.state.step() == request.until();
            Optional<ArtifactRef> model = arrived ? Optional.of(export(session, request)) : Optional.empty();
            return new IntervalResult(interval.state, model, trouble);
        }
    }

    private ArtifactRef export(TrainingSession session, IntervalRequest request) {
        StoredFolder stored = new StoredFolder(store);
        return stored.put(stored.putFiles(folder -> {
            session.exportModel(folder);
            backend.recordVideos(folder, request.data().uri(), request.config().network());
        }));
    }

    /** An interval at work, and what it has brought since the last checkpoint. */
    private final class Interval {
        /** The mean time of a step is mostly that of this share of the steps so far. It forgets the slow start, and steadies as the training goes on. */
        private static final double RECENT = 0.2;

        private final long until;
        private final int batch;
        private final TrainingLoopConfig loop;
        private final Checkpoints checkpoints;
        private final ClipSource clips;
        private final TrainingSession session;
        private final WallClock clock;
        private final List<Curve.Point> points = new ArrayList<>();
        private List<ArtifactRef> curve = List.of();
        private long validated;
        private Optional<StepReport> report;

        /** The state that is kept. */
        private RoundState state;

        Interval(
                IntervalRequest request,
                int batch,
                Checkpoints checkpoints,
                ClipSource clips,
                TrainingSession session,
                WallClock clock,
                RoundState from) {
            until = request.until();
            this.batch = batch;
            loop = request.config().loop();
            this.checkpoints = checkpoints;
            this.clips = clips;
            this.session = session;
            this.clock = clock;
            state = from;
            report = from.report();
            from.checkpoint().ifPresent(this::restore);
            session.learningRateScale(from.rateScale());
            // Metrics that came between two intervals.
            from.last()
                    .filter(last -> last.hasMetrics() && last.step() > validated)
                    .ifPresent(last -> {
                        validated = last.step();
                        points.add(Curve.Point.of(last));
                    });
        }

        private void restore(ArtifactRef ref) {
            Checkpoint before = Checkpoints.read(store, ref);
            curve = before.curve();
            clock.goOnFrom(Curve.end(store, curve));
            validated = before.validated();
            try (WorkFolder saved = new WorkFolder()) {
                new StoredFolder(store).fetch(before.files(), saved.path());
                session.restore(saved.path());
            }
        }

        /** Returns what was not finite, where something was. */
        Optional<String> train(Consumer<IntervalHeartbeat> progress, long openingNanos) {
            long start = System.nanoTime();
            boolean first = session.step() == 0;
            long wanted = Math.max(length.shortest().toNanos(), openingNanos * length.openings());
            long enough = Math.min(wanted, length.longest().toNanos());
            while (session.step() < until) {
                try {
                    note(session.advance());
                } catch (NonFiniteLossException e) {
                    return Optional.of(String.valueOf(e.getMessage()));
                }
                boolean due = session.step() % loop.checkpointSteps() == 0 || session.step() == until;
                if (due) {
                    keep();
                }
                try {
                    progress.accept(new IntervalHeartbeat(session.step(), state.checkpoint(), report));
                } catch (StepStoppedException e) {
                    if (e.reason() != StepStoppedException.Reason.INTERRUPTED) {
                        keep();
                    }
                    if (e.reason() != StepStoppedException.Reason.CANCELLED) {
                        throw e;
                    }
                    break;
                }
                long nanos = System.nanoTime() - start;
                boolean seen = first && nanos >= length.first().toNanos();
                if (seen || (due && nanos >= enough)) {
                    keep();
                    break;
                }
            }
            return Optional.empty();
        }

        private void note(StepReport step) {
            double newest = 1 / Math.max(1, RECENT * step.step());
            double seconds = report.map(before -> before.seconds() + newest * (step.seconds() - before.seconds()))
                    .orElse(step.seconds());
            report = Optional.of(new StepReport(
                    step.step(),
                    step.loss(),
                    step.terms(),
                    step.learningRate(),
                    step.gradientNorm(),
                    seconds,
                    batch < loop.batch() ? batch : 0,
                    unreadableVideos(),
                    Optional.empty()));
            if (step.step() % loop.logSteps() == 0 || step.step() == 1) {
                Map<String, Double> values = new HashMap<>(clock.values());
                values.put(Curve.LOSS, step.loss());
                step.terms().forEach((term, value) -> values.put(Curve.LOSS + "/" + term, value));
                values.put("train/learningRate", step.learningRate());
                values.put("train/gradientNorm", step.gradientNorm());
                values.put("train/stepSeconds", step.seconds());
                if (batch < loop.batch()) {
                    values.put("train/reducedBatch", (double) batch);
                }
                points.add(new Curve.Point(step.step(), System.currentTimeMillis(), values));
            }
        }

        /** Those of earlier intervals too, since a changed video is noticed only when it is read. */
        private List<String> unreadableVideos() {
            List<String> earlier = report.map(StepReport::unreadableVideos).orElse(List.of());
            return Stream.concat(earlier.stream(), clips.unreadableVideos().stream())
                    .distinct()
                    .limit(StepReport.MOST_NAMED)
                    .toList();
        }

        /** Keeps a checkpoint of the present step, unless there is one. */
        private void keep() {
            if (session.step() == state.step() && state.checkpoint().isPresent()) {
                return;
            }
            checkpoints.requireLast();
            List<StoredFile> files = new StoredFolder(store).putFiles(session::save);
            curve = Curve.append(store, curve, points);
            points.clear();
            RoundState now = state.advanced(session.step(), Optional.empty(), report);
            state = checkpoints.commit(new Checkpoint(now, files, curve, validated));
        }
    }
}
