package io.flowcut.worker.experiments;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.step.JobContext;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.TrackedFiles;
import io.flowcut.activities.training.experiments.OutputOutbox;
import io.flowcut.activities.training.experiments.TrackedWorkflow;
import io.flowcut.activities.training.run.Curve;
import io.flowcut.activities.training.run.ModelPublisher;
import io.flowcut.activities.training.sampling.CollectionSample;
import io.flowcut.mlflow.Pushed;
import io.flowcut.mlflow.Tracking;
import io.flowcut.mlflow.TrackingEvent;
import io.flowcut.mlflow.TrackingEvent.DatasetLogged;
import io.flowcut.mlflow.TrackingEvent.LinkedRun;
import io.flowcut.mlflow.TrackingEvent.MetricPoint;
import io.flowcut.mlflow.TrackingEvent.MetricsLogged;
import io.flowcut.mlflow.TrackingEvent.RunEnded;
import io.flowcut.mlflow.TrackingEvent.RunStarted;
import io.flowcut.mlflow.TrackingEvent.RunsLinked;
import io.flowcut.mlflow.TrackingEvent.Status;
import io.flowcut.mlflow.TrackingException;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.request.SelfTrainActivities.Stages;
import io.flowcut.workflows.request.SelfTrainActivities.StagesReached;
import io.flowcut.workflows.request.SelfTrainStage;
import io.flowcut.workflows.training.RoundResult;
import io.flowcut.workflows.training.TrackingActivities.Stage;
import io.flowcut.workflows.training.TrackingActivities.Tracked;
import io.flowcut.workflows.training.Validation;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The parent run of a self-training. The stages record their runs as they always do. The outbox of the parent names
 * the same runs by their keys and gives them their parent, so it does not matter which outbox reaches the server first.
 */
public final class SelfTrainingRun {

    private final Tracking tracking;
    private final FileSystem files;
    private final StagesReached reached;
    private final Stages stages;
    private final Location output;
    private final Map<String, String> described;

    /** @param environment variables to take the server, its credentials and the experiment from */
    public SelfTrainingRun(
            Map<String, String> environment, FileSystem files, StagesReached reached, TrackedWorkflow workflow) {
        tracking = new Tracking(JobContext.appliedTo(environment), new TrackedFiles(environment));
        this.files = files;
        this.reached = reached;
        stages = reached.stages();
        output = Location.of(stages.output());
        described = workflow.tags(description(stages), environment);
    }

    /** @param alive called now and then; what it throws ends the sending */
    public Tracked bringUpToDate(Runnable alive) {
        try (OutputOutbox outbox = new OutputOutbox(files, output)) {
            append(outbox);
            Pushed pushed = outbox.send(tracking, alive);
            Optional<String> page = Optional.ofNullable(pushed.pages().get(stages.job()));
            return new Tracked(page, pushed.warning(trouble -> OutputOutbox.later(trouble, output)));
        } catch (TrackingException e) {
            String trouble = OutputOutbox.later(String.valueOf(e.getMessage()), output);
            return new Tracked(Optional.empty(), Optional.of(trouble));
        }
    }

    private void append(OutputOutbox outbox) {
        String key = stages.job();
        if (reached.finished().isEmpty()) {
            Map<String, String> params = new TreeMap<>();
            stages.settings().forEach((name, value) -> params.put(name, String.valueOf(value)));
            Map<String, String> tags = new HashMap<>();
            tags.put(OutputOutbox.COMMAND_TAG, "flowcut self-train");
            tags.put("mlflow.source.type", "JOB");
            tags.put("flowcut.dataset", stages.name());
            tags.put(OutputOutbox.OUTPUT_TAG, output.uri());
            tags.putAll(described);
            long start = stages.labels().startedMillis();
            outbox.start(
                    key, new RunStarted(tracking.experiment(), "self-train " + stages.name(), start, params, tags));
        } else {
            SelfTrainStage stage = reached.finished().get();
            nestFinished(outbox, Location.of(stages.folder(stage)));
            if (stage == SelfTrainStage.LABEL
                    && stages.training().config().rounds().mirroredCopy()) {
                nestFinished(outbox, output.resolve(SelfTrainStage.COPY));
            }
        }
        reached.changes().ifPresent(counts -> {
            Map<String, Double> metrics = RunTracking.fields(counts);
            outbox.append(key, new MetricsLogged(Evaluation.points("comparison", metrics, outbox.events(key))));
            outbox.append(key, new MetricsLogged(rounds()));
            String samples = SelfTrainStage.ASSEMBLE.folder() + "/" + OutputNames.PSEUDO_LABELS;
            Stream.of(OutputNames.COMPARISON, OutputNames.COMPARISON_SHEET, OutputNames.SAMPLE, samples)
                    .filter(name -> files.isFile(output.resolve(name)))
                    .forEach(name -> outbox.appendFile(key, name));
        });
        if (reached.state() != Stage.RUNNING) {
            RunEnded end = new RunEnded(Status.valueOf(reached.state().name()), System.currentTimeMillis());
            if (end.status() == Status.FINISHED) {
                String description = verdict(end) + "\n\n" + described.get(OutputOutbox.DESCRIPTION_TAG);
                outbox.restate(key, outbox.started(key).with(Map.of(OutputOutbox.DESCRIPTION_TAG, description)));
                outbox.append(key, end);
            } else {
                outbox.abandon(key, end, reached.cause());
            }
        }
    }

    private String verdict(RunEnded end) {
        int skipped = read(Location.of(stages.folder(SelfTrainStage.PREDICT)).resolve(OutputNames.SUMMARY), "/counts")
                .path("skippedVideos")
                .asInt();
        String cost = "The job took "
                + Markdown.duration((end.endMillis() - stages.labels().startedMillis()) / 1e3)
                + (skipped > 0 ? ", and skipped " + Markdown.count(skipped, "video") + "." : ".");
        JsonNode verdict = read(output.resolve(OutputNames.COMPARISON), "/verdict");
        if (!verdict.path("score").isNumber()) {
            return "**Done; the model was not checked.** " + cost;
        }
        return String.format(
                Locale.ROOT,
                "**The model %s its check, with a score of %.3f.** %s Use the model's labels for %s, the first labels for %d, and neither for %d.",
                verdict.path("passed").asBoolean() ? "passes" : "fails",
                verdict.path("score").asDouble(),
                cost,
                Markdown.count(verdict.path("usePredicted").asInt(), "video"),
                verdict.path("useLabels").asInt(),
                verdict.path("useNeither").asInt());
    }

    private static String description(Stages stages) {
        Function<SelfTrainStage, String> folder =
                stage -> Markdown.longCode(Location.of(stages.folder(stage)).toString());
        String beginning = stages.learning().isPresent()
                ? "FlowCut trains a model on a few labelled frames, and labels the videos with that model.\n"
                        + "\n- The labelled frames: "
                : "FlowCut labels videos, trains a model on these labels, and labels the videos again with that model."
                        + " The metrics `check/*` say how good the model is, and the artifact `comparison.png` shows both labels.\n"
                        + "\n- The first labels: ";
        return beginning + folder.apply(SelfTrainStage.LABEL)
                + "\n- The training run and its model: " + folder.apply(SelfTrainStage.TRAIN)
                + "\n- The model's labels: " + folder.apply(SelfTrainStage.PREDICT);
    }

    /** The pseudo-labels of each kind, the model's score and the advice, with the number of the round as their step. */
    private List<MetricPoint> rounds() {
        // Each round of a sample has a training of its own.
        int before = stages.training().config().rounds().sample() == 0
                ? 0
                : CollectionSample.read(files, output).rounds() - 1;
        ModelPublisher.Summary training =
                ModelPublisher.Summary.read(files, Location.of(stages.folder(SelfTrainStage.TRAIN)));
        long now = System.currentTimeMillis();
        List<MetricPoint> points = new ArrayList<>();
        for (RoundResult round : training.rounds()) {
            int step = before + round.round();
            read(Location.of(round.data().uri()).resolve("dataset.json"), "/pseudoLabels")
                    .forEachEntry((kind, count) ->
                            points.add(new MetricPoint("pseudoLabels/" + kind, count.asDouble(), now, step)));
            round.model()
                    .validation()
                    .flatMap(Validation::score)
                    .ifPresent(score -> points.add(new MetricPoint("check/score", score, now, step)));
        }
        JsonNode verdict = read(output.resolve(OutputNames.COMPARISON), "/verdict");
        Stream.of("passed", "usePredicted", "useLabels", "useNeither")
                .filter(verdict::has)
                .forEach(name -> points.add(new MetricPoint(
                        "check/" + name, verdict.path(name).asDouble(), now, (long) before + training.best())));
        return points;
    }

    /** A part of a JSON file; missing where an earlier release wrote that. */
    private JsonNode read(Location file, String pointer) {
        try (InputStream in = files.open(file).orElseGet(InputStream::nullInputStream)) {
            return Json.COMPACT.reader().at(pointer).readTree(in);
        } catch (IOException e) {
            throw new TrackingException(file + ": cannot be read: " + e.getMessage(), e);
        }
    }

    private void nestFinished(OutputOutbox outbox, Location folder) {
        try (OutputOutbox own = new OutputOutbox(files, folder)) {
            own.lastRun(Map.of()).ifPresent(run -> {
                List<TrackingEvent> events = own.events(run.key());
                long start = last(RunStarted.class, events).orElseThrow().startMillis();
                Optional<String> parent = Optional.of(stages.job());
                outbox.append(
                        run.key(), new RunStarted(run.experiment(), run.name(), start, Map.of(), Map.of(), parent));
                last(RunEnded.class, events).ifPresent(ended -> outbox.append(run.key(), ended));
                showInParent(outbox, run, events);
            });
        }
    }

    /** The parent gets the datasets of its stages, and of the training also the curves and a link. */
    private void showInParent(OutputOutbox outbox, LinkedRun stage, List<TrackingEvent> events) {
        last(DatasetLogged.class, events).ifPresent(dataset -> outbox.append(stages.job(), dataset));
        List<MetricPoint> curves = curves(events);
        if (!curves.isEmpty()) {
            // Each round of a sample has a training of its own, whose steps follow those of the earlier ones.
            long start =
                    curves.stream().mapToLong(MetricPoint::timeMillis).min().orElseThrow();
            long before = curves(outbox.events(stages.job())).stream()
                    .filter(point -> point.timeMillis() < start)
                    .mapToLong(MetricPoint::step)
                    .max()
                    .orElse(0);
            outbox.append(
                    stages.job(),
                    new MetricsLogged(curves.stream()
                            .map(point -> new MetricPoint(
                                    point.key(), point.value(), point.timeMillis(), before + point.step()))
                            .toList()));
            outbox.append(stages.job(), new RunsLinked(RunsLinked.TRAINING, List.of(stage)));
        }
    }

    private static List<MetricPoint> curves(List<TrackingEvent> events) {
        return events.stream()
                .flatMap(event -> event instanceof MetricsLogged metrics ? metrics.points().stream() : Stream.empty())
                .filter(point -> point.key().startsWith(Curve.OF_ALL_ROUNDS))
                .distinct()
                .toList();
    }

    private static <E> Optional<E> last(Class<E> type, List<TrackingEvent> events) {
        return events.stream().filter(type::isInstance).map(type::cast).reduce((earlier, later) -> later);
    }
}
