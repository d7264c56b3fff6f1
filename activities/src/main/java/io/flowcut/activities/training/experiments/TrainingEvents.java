package io.flowcut.activities.training.experiments;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.evaluation.frames.Difference;
import io.flowcut.activities.training.run.Curve;
import io.flowcut.mlflow.ContestTags;
import io.flowcut.mlflow.PartTags;
import io.flowcut.mlflow.Tracking;
import io.flowcut.mlflow.TrackingEvent.DatasetLogged;
import io.flowcut.mlflow.TrackingEvent.MetricPoint;
import io.flowcut.mlflow.TrackingEvent.MetricsLogged;
import io.flowcut.mlflow.TrackingEvent.ModelRegistered;
import io.flowcut.mlflow.TrackingEvent.RunEnded;
import io.flowcut.mlflow.TrackingEvent.RunStarted;
import io.flowcut.mlflow.TrackingEvent.RunsLinked;
import io.flowcut.mlflow.TrackingEvent.Status;
import io.flowcut.mlflow.TrackingEvent.TagsSet;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.TrainerConfig;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.training.Contest;
import io.flowcut.workflows.training.ContestScores;
import io.flowcut.workflows.training.RoundResult;
import io.flowcut.workflows.training.RoundState;
import io.flowcut.workflows.training.StepReport;
import io.flowcut.workflows.training.TrackingActivities.Stage;
import io.flowcut.workflows.training.TrackingActivities.TrackingRequest;
import io.flowcut.workflows.training.TrainedModel;
import io.flowcut.workflows.training.TrainingData;
import io.flowcut.workflows.training.TrainingRequest.TrainingState;
import io.flowcut.workflows.training.Validation;
import io.flowcut.workflows.upgrade.AddedFields;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.lang3.StringUtils;

/**
 * What MLflow is to know of a training as far as it is: one run, and in it a nested run for each round. The only round of a user's trainer needs none. It follows from the
 * request and the store alone, so that it may be told again and again.
 *
 * @param parent key of the run that the training is nested in
 * @param columns those of the dataset, a JSON array; labels of a later round have those of the first
 */
record TrainingEvents(
        TrackingRequest request,
        String experiment,
        Optional<String> parent,
        TrackedWorkflow workflow,
        TrackingServer server,
        ArtifactStore store,
        String columns) {

    private static final int DIGEST_DIGITS = 12;

    private TrainingState state() {
        return request.training().resumeFrom().orElseThrow();
    }

    /**
     * The key of the training's run. It holds the time of the start, which the checkpoints keep. So a training that resumes or reuses them has its
     * run again, and one that starts again, as from other weights under the same name, has another. The workflow's id would not do, for an
     * application may use one id for many requests.
     */
    String key() {
        return Tracking.runKey(work(), state().begunMillis());
    }

    private String work() {
        return WorkflowIds.training(request.training()) + "-"
                + state().first().digest().substring(0, DIGEST_DIGITS);
    }

    private String name() {
        TrainingData data = state().first();
        String given = request.training().name();
        // The usual name of the output folder says nothing about the model.
        String name = given.equals("training") ? request.training().registerAs().orElse(data.name()) : given;
        return "train " + name + ": " + (data.name().equals(name) ? "" : data.name() + ", ") + data.segments()
                + " segments";
    }

    private RunStarted started() {
        Map<String, String> tags = tags(state().first());
        String output = request.training().output();
        tags.put(OutputOutbox.OUTPUT_TAG, output);
        String description =
                verdict() + warnings() + "FlowCut trains a video instance segmentation model, and writes it to "
                        + Markdown.longCode(Location.of(output).toString()) + ".";
        tags.putAll(workflow.tags(description, server.environment()));
        return new RunStarted(experiment, name(), state().begunMillis(), params(), tags, parent);
    }

    /** The last round that counts. */
    RoundResult best() {
        return state().finished().stream()
                .filter(RoundResult::counts)
                .reduce((first, second) -> second)
                .orElseThrow();
    }

    /** Empty until there is a model. */
    private String verdict() {
        if (request.stage() != Stage.FINISHED) {
            return "";
        }
        List<RoundResult> rounds = state().finished();
        TrainedModel model = best().model();
        String quality = model.validation()
                .map(metrics -> metrics.score()
                        .map(score -> String.format(Locale.ROOT, "scores %.3f on held-back tracks", score))
                        .orElseGet(() ->
                                String.format(Locale.ROOT, "has a validation AP50 of %.1f%%", 100 * metrics.ap50())))
                .orElse("was not validated");
        return "**The model %s%s.** It took %s for %s.\n\n"
                .formatted(
                        quality,
                        model.failure(request.training().config().rounds()).isPresent() ? ", and fails its check" : "",
                        Markdown.duration((rounds.getLast().endedMillis() - state().begunMillis()) / 1e3),
                        Markdown.count(
                                rounds.stream().mapToLong(RoundResult::steps).sum(), "step"));
    }

    /** A paragraph for each. */
    private String warnings() {
        return Stream.concat(
                        state().finished().stream().flatMap(round -> round.warnings().stream()),
                        request.training().contest().stream().flatMap(contest -> contest.warnings().stream()))
                .distinct()
                .map(warning -> "Warning: " + Markdown.longCode(warning) + "\n\n")
                .collect(Collectors.joining());
    }

    private Map<String, String> tags(TrainingData data) {
        Map<String, String> tags = new LinkedHashMap<>();
        tags.put("flowcut.dataset", data.name());
        tags.put(OutputOutbox.DIGEST_TAG, data.digest());
        tags.put("flowcut.version", server.version());
        tags.put("mlflow.source.git.commit", server.gitCommit());
        tags.put(OutputOutbox.COMMAND_TAG, "flowcut train");
        tags.put("mlflow.source.type", "JOB");
        return tags;
    }

    /** The configuration as the flat parameters of a run: {@code section.key}. */
    private Map<String, String> params() {
        Map<String, String> params = new TreeMap<>();
        TrainingConfig config = request.training().config();
        for (RecordComponent component : TrainingConfig.class.getRecordComponents()) {
            Record section = (Record) AddedFields.value(component, config);
            String name = section.getClass().getAnnotation(Section.class).value();
            for (RecordComponent key : section.getClass().getRecordComponents()) {
                params.put(name + "." + key.getName(), String.valueOf(AddedFields.value(key, section)));
            }
        }
        TrainerConfig trainer = config.trainer();
        // The settings of FlowCut's own models say nothing about a user's trainer.
        params.keySet()
                .removeIf(key -> trainer.named()
                        ? !key.matches("trainer[.](model|sha256)|rounds[.].*|training[.]device")
                        : key.startsWith("trainer."));
        if (!trainer.params().isEmpty()) {
            Json.own(trainer.params().getBytes(StandardCharsets.UTF_8), JsonNode.class)
                    .forEachEntry((name, value) -> params.put(
                            "trainer.params." + name, value.isTextual() ? value.asText() : value.toString()));
        }
        return params;
    }

    /** Everything but the files and the end of a training that has a model. */
    void append(OutputOutbox outbox, FileSystem files) {
        outbox.start(key(), started());
        outbox.append(key(), dataset(state().first()));
        TrainingConfig config = request.training().config();
        RoundState now = state().round();
        now.report()
                .flatMap(StepReport::trainer)
                .ifPresent(own -> outbox.append(key(), new TagsSet(Map.of("flowcut.packages", own.packages()))));
        List<String> atWork = new ArrayList<>();
        if (config.trainer().named() && config.rounds().count() == 1) {
            outbox.append(key(), curve(now.checkpoint(), now.last()));
        } else {
            appendRounds(outbox).ifPresent(atWork::add);
        }
        request.training()
                .contest()
                .flatMap(Contest::scores)
                .ifPresent(scores -> outbox.append(key(), metrics(scores)));

        atWork.add(key());
        if (request.stage() == Stage.FAILED || request.stage() == Stage.KILLED) {
            RunEnded end = new RunEnded(Status.valueOf(request.stage().name()), System.currentTimeMillis());
            for (String key : atWork) {
                outbox.abandon(key, end, request.cause());
            }
        }
        TrainingData data = state().first();
        Map<String, String> tags =
                Map.of(OutputOutbox.COMMAND_TAG, "flowcut assemble", OutputOutbox.DIGEST_TAG, data.digest());
        OutputOutbox.lastRun(files, Location.of(data.uri()), tags)
                .ifPresent(assembly -> outbox.append(key(), new RunsLinked("dataset", List.of(assembly))));
        ModelOrigin.events(files, request.training().config().network().weights())
                .forEach(event -> outbox.append(key(), event));
    }

    /** Adds a nested run for each round, and returns the key of the one that has not finished. */
    private Optional<String> appendRounds(OutputOutbox outbox) {
        for (RoundResult round : state().finished()) {
            String key = appendRound(outbox, round.round(), round.data(), round.startedMillis());
            outbox.append(key, curve(Optional.of(round.curve()), round.last()));
            outbox.append(key, new RunEnded(Status.FINISHED, round.endedMillis()));
        }
        outbox.append(key(), new MetricsLogged(metrics()));
        outbox.append(key(), new MetricsLogged(curvesOfAllRounds()));
        RoundState now = state().round();
        if (now.round() <= state().finished().size()) {
            return Optional.empty();
        }
        String key = appendRound(outbox, now.round(), state().data(), now.startedMillis());
        outbox.append(key, curve(now.checkpoint(), now.last()));
        return Optional.of(key);
    }

    /** Returns the key of the round's run. */
    private String appendRound(OutputOutbox outbox, int round, TrainingData data, long startedMillis) {
        String key = Tracking.runKey(work() + "-round-" + round, startedMillis);
        Map<String, String> tags = tags(data);
        tags.put("flowcut.round", Integer.toString(round));
        String name = name() + ", round " + round;
        outbox.start(key, new RunStarted(experiment, name, startedMillis, params(), tags, Optional.of(key())));
        outbox.append(key, dataset(data));
        return key;
    }

    private DatasetLogged dataset(TrainingData data) {
        String profile =
                "{\"trainSegments\":" + data.segments() + ",\"valSegments\":" + data.validationSegments() + "}";
        return new DatasetLogged(data.name(), data.digest(), data.uri(), columns, profile, "training");
    }

    private MetricsLogged curve(Optional<ArtifactRef> checkpoint, Optional<Validation> last) {
        List<MetricPoint> metrics = new ArrayList<>();
        for (Curve.Point point : Curve.of(store, checkpoint, last)) {
            long time = point.timeMillis();
            point.values().forEach((name, value) -> metrics.add(new MetricPoint(name, value, time, point.step())));
        }
        return new MetricsLogged(metrics);
    }

    /** The loss and the validations of the rounds one after the other. Their names differ from those of the metrics whose step is the round. */
    private List<MetricPoint> curvesOfAllRounds() {
        List<MetricsLogged> rounds = new ArrayList<>();
        state().finished().forEach(round -> rounds.add(curve(Optional.of(round.curve()), round.last())));
        if (state().round().round() > rounds.size()) {
            rounds.add(curve(state().round().checkpoint(), state().round().last()));
        }
        List<MetricPoint> points = new ArrayList<>();
        for (MetricsLogged round : rounds) {
            long before = points.isEmpty() ? 0 : points.getLast().step();
            for (MetricPoint point : round.points()) {
                if (List.of(Curve.LOSS, Curve.AP50, Curve.SCORE).contains(point.key())) {
                    String name = Curve.OF_ALL_ROUNDS + StringUtils.substringAfter(point.key(), "/");
                    points.add(new MetricPoint(name, point.value(), point.timeMillis(), before + point.step()));
                }
            }
        }
        return points;
    }

    /** The metrics of every finished round on the run of the training, with the number of the round as step. */
    private List<MetricPoint> metrics() {
        List<MetricPoint> points = new ArrayList<>();
        for (RoundResult round : state().finished()) {
            // As it is kept: a training that is done again from the store says the same.
            List<Curve.Point> curve = Curve.of(store, Optional.of(round.curve()), round.last());
            long time = curve.isEmpty() ? round.endedMillis() : curve.getLast().timeMillis();
            points.add(new MetricPoint("round/steps", round.steps(), time, round.round()));
            points.add(new MetricPoint("round/setbacks", round.setbacks(), time, round.round()));
            curve.stream()
                    .flatMap(point -> Stream.ofNullable(point.values().get(Curve.DATA_WAIT)))
                    .reduce((earlier, later) -> later)
                    .ifPresent(share -> points.add(new MetricPoint(Curve.DATA_WAIT, share, time, round.round())));
            round.model().validation().ifPresent(metrics -> {
                points.add(new MetricPoint(Curve.AP50, metrics.ap50(), time, round.round()));
                points.add(new MetricPoint(Curve.AP, metrics.ap(), time, round.round()));
                metrics.score()
                        .ifPresent(score -> points.add(new MetricPoint(Curve.SCORE, score, time, round.round())));
            });
        }
        return points;
    }

    /** Their step is the champion's version, so a training that is run again can add its contest with a later champion. */
    static MetricsLogged metrics(ContestScores scores) {
        long now = System.currentTimeMillis();
        long step = Long.parseLong(scores.championVersion());
        return new MetricsLogged(List.of(
                new MetricPoint("contest/AP", scores.ap(), now, step),
                new MetricPoint("contest/championAP", scores.championAp(), now, step)));
    }

    static ContestTags tags(Contest contest) {
        return new ContestTags(
                contest.version(),
                contest.createdMillis(),
                contest.scores().map(scores -> new ContestTags.Scores(scores.ap(), scores.championAp(), scores.loss())),
                contest.obstacle());
    }

    /** Versions with the same one were validated on the same segments. */
    private String validatedOn() {
        boolean ofBoxes =
                best().model().validation().filter(Validation::ofBoxes).isPresent();
        String all = state().first().validationDigest() + (ofBoxes ? "-boxes" : "-masks");
        return best().model()
                .validation()
                .map(Validation::leftOut)
                .filter(leftOut -> !leftOut.isEmpty())
                .map(leftOut -> Sha256.of(all + leftOut))
                .orElse(all);
    }

    /** The best model as a version of the registered one of this name. */
    ModelRegistered registration(String name, Map<String, String> moreTags) {
        RoundResult best = best();
        String description = name + ", round " + best.round() + ". Trained on the dataset "
                + state().first().name() + " by the Temporal workflow `" + workflow.id()
                + "`. Use it with `flowcut predict --model models:/" + name + "/VERSION`.";
        // Held-back pseudo-labels differ from one dataset to the next, so only validation videos compare versions.
        Optional<Double> metric = best.model()
                .validation()
                .filter(metrics -> metrics.segments() > 0)
                .map(Validation::ap);
        Map<String, String> tags = new HashMap<>(Map.of(
                ModelRegistered.JOB,
                workflow.id(),
                "flowcut.datasetDigest",
                best.data().digest(),
                "flowcut.version",
                server.version()));
        tags.putAll(moreTags);
        best.model()
                .failure(request.training().config().rounds())
                .ifPresent(why -> tags.put(ModelRegistered.FAILED_CHECK, why));
        tags.put(ModelRegistered.METRIC + "step", Long.toString(best.model().step()));
        best.model().validation().ifPresent(metrics -> {
            tags.put(ModelRegistered.METRIC + "AP50", Double.toString(metrics.ap50()));
            tags.put(ModelRegistered.METRIC + "AP", Double.toString(metrics.ap()));
            metrics.score().ifPresent(score -> tags.put(ModelRegistered.METRIC + "score", Double.toString(score)));
            tags.putAll(PartTags.of(metrics.parts(), Difference::floor));
        });
        request.training()
                .contest()
                .ifPresent(contest -> tags.putAll(tags(contest).tags()));
        return new ModelRegistered(name, ModelRegistered.FOLDER, description, Curve.AP, metric, validatedOn(), tags);
    }
}
