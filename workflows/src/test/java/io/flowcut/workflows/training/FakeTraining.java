package io.flowcut.workflows.training;

import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.training.TrackingActivities.Tracked;
import io.flowcut.workflows.training.TrackingActivities.TrackingRequest;
import io.flowcut.workflows.training.TrainingActivities.ContestRequest;
import io.flowcut.workflows.training.TrainingActivities.DataRequest;
import io.flowcut.workflows.training.TrainingActivities.IntervalHeartbeat;
import io.flowcut.workflows.training.TrainingActivities.IntervalRequest;
import io.flowcut.workflows.training.TrainingActivities.IntervalResult;
import io.flowcut.workflows.training.TrainingActivities.LabelsRequest;
import io.flowcut.workflows.training.TrainingActivities.PublishRequest;
import io.flowcut.workflows.training.TrainingActivities.RoundRequest;
import io.flowcut.workflows.training.TrainingActivities.ValidationRequest;
import io.temporal.activity.Activity;
import io.temporal.client.ActivityCompletionException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;

/** Activities of a training that take no time, and note what they were asked for. */
class FakeTraining implements TrainingActivities, TrackingActivities {
    final List<String> calls = new CopyOnWriteArrayList<>();
    final List<Double> rates = new CopyOnWriteArrayList<>();

    /** AP50 of a model by round and step. */
    volatile Function<ValidationRequest, Double> figure = request -> request.step() / 1000.0;

    /** Empty: half of the AP50. */
    volatile Function<ValidationRequest, Optional<Double>> ap = request -> Optional.empty();

    volatile ToIntFunction<ValidationRequest> segments = request -> 3;
    volatile List<String> warnings = List.of();
    volatile UnaryOperator<Contest> contest = UnaryOperator.identity();
    volatile Optional<Contest> trackedContest = Optional.empty();

    volatile Function<ValidationRequest, Optional<Double>> score = request -> Optional.empty();

    /** Steps that an interval takes before it ends by itself. */
    volatile long intervalSteps = Long.MAX_VALUE;

    /** An interval from this step on never gets further by itself, until it is cancelled. */
    volatile long waitsAt = Long.MAX_VALUE;

    /** How often the loss is not finite at step 30. */
    final AtomicInteger bad = new AtomicInteger();

    volatile long validationSegments = 5;
    volatile Optional<RoundState> kept = Optional.empty();

    volatile PublishRequest published;

    /** The round whose model was published. */
    RoundResult bestRound() {
        return published.rounds().get(published.best() - 1);
    }

    static ArtifactRef ref(String name) {
        return new ArtifactRef("file:/store/" + name, "x", String.format("%064x", name.hashCode() & 0xFFFF), 1);
    }

    @Override
    public TrainingData openData(DataRequest request) {
        calls.add("open");
        return data(request.dataset(), validationSegments);
    }

    static TrainingData data(String uri, long validation) {
        return new TrainingData(uri, "d".repeat(64), "set", 10, validation, "v".repeat(64));
    }

    @Override
    public RoundState prepareRound(RoundRequest request) {
        calls.add("prepare " + request.start().round());
        return kept.orElse(request.start());
    }

    @Override
    public IntervalResult trainInterval(IntervalRequest request) {
        RoundState from = request.from();
        calls.add("train " + from.round() + " " + from.step() + "-" + request.until());
        rates.add(from.rateScale());
        if (request.until() >= 30 && from.step() < 30 && bad.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
            RoundState state = from.step() >= 20 ? from : at(from, 20);
            return new IntervalResult(state, Optional.empty(), Optional.of("step 30: the loss is NaN"));
        }
        long to = Math.min(request.until(), from.step() + Math.min(intervalSteps, 1_000_000));
        if (request.until() > waitsAt) {
            waitForCancellation(from);
            return new IntervalResult(at(from, waitsAt), Optional.empty(), Optional.empty());
        }
        Optional<ArtifactRef> model =
                to == request.until() ? Optional.of(ref("model-" + from.round() + "-" + to)) : Optional.empty();
        return new IntervalResult(to == from.step() ? from : at(from, to), model, Optional.empty());
    }

    private static RoundState at(RoundState from, long step) {
        StepReport report = new StepReport(step, 1.0 / step, Map.of("mask", 0.5), 0.001, 1, 0.1);
        return from.advanced(step, Optional.of(ref("checkpoint-" + step)), Optional.of(report));
    }

    private static void waitForCancellation(RoundState from) {
        try {
            while (true) {
                Activity.getExecutionContext()
                        .heartbeat(new IntervalHeartbeat(from.step(), from.checkpoint(), from.report()));
                Thread.sleep(20);
            }
        } catch (ActivityCompletionException e) {
            // What an interval does then: it keeps what it has, and ends.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public IntervalResult runTrainer(TrainingRequest request) {
        throw new UnsupportedOperationException("these activities run no trainers");
    }

    @Override
    public Validation validateModel(ValidationRequest request) {
        calls.add("validate " + request.step());
        double ap50 = figure.apply(request);
        return new Validation(
                request.step(),
                1,
                ap50,
                ap.apply(request).orElse(ap50 / 2),
                segments.applyAsInt(request),
                Optional.empty(),
                score.apply(request),
                Map.of(),
                "",
                warnings);
    }

    @Override
    public Contest holdContest(ContestRequest request) {
        calls.add("contest with " + request.model().uri());
        return contest.apply(request.contest());
    }

    @Override
    public TrainingData predictLabels(LabelsRequest request) {
        calls.add("predict " + request.round() + " from " + request.model().uri());
        return data(request.output(), validationSegments);
    }

    @Override
    public String publishModel(PublishRequest request) {
        calls.add("publish " + request.best());
        published = request;
        return request.output().replaceFirst("/?$", "/model/");
    }

    @Override
    public Tracked bringUpToDate(TrackingRequest request) {
        if (request.stage() != Stage.RUNNING) {
            trackedContest = request.training().contest();
            calls.add((request.stage() + " " + request.cause()).strip());
        }
        return new Tracked(Optional.of("http://mlflow/run"), Optional.empty());
    }

    @Override
    public void checkWeights(NetworkConfig network) {
        throw new UnsupportedOperationException("only a self-training asks");
    }
}
