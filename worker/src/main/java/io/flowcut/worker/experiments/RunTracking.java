package io.flowcut.worker.experiments;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.base.storage.AnyFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.TrackedFiles;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.output.Estimate;
import io.flowcut.activities.output.LabelRun;
import io.flowcut.activities.training.experiments.OutputOutbox;
import io.flowcut.mlflow.ModelVersion;
import io.flowcut.mlflow.Outbox;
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
import io.flowcut.mlflow.TrackingEvent.TagsSet;
import io.flowcut.mlflow.TrackingException;
import io.flowcut.worker.config.ConfigSchema;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.StorageConfig;
import io.flowcut.worker.report.RunSummary;
import io.flowcut.worker.run.JobStatus;
import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.api.LabelResult.Counts;
import io.flowcut.workflows.assembly.AssemblyResult;
import io.flowcut.workflows.dataset.ClassCounts;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.SelfTrainStage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells MLflow of labelling runs, their evaluations, and training datasets. What is finished goes through an outbox in the output folder, on a disk or in S3. It
 * is sent at once when MLFLOW_TRACKING_URI is set; {@code flowcut tracking push} sends it later. A tracking server that is
 * down never fails a run.
 */
public final class RunTracking {
    /** How often a job at work is shown. */
    private static final long INTERVAL = TimeUnit.SECONDS.toNanos(30);

    private static final String ESTIMATE = "estimate";
    private static final Map<String, String> LABELLING = Map.of(OutputOutbox.COMMAND_TAG, "flowcut label");

    private static final Logger log = LoggerFactory.getLogger(RunTracking.class);

    private final Tracking tracking;
    private final double price;
    private Optional<LiveRun> live = Optional.empty();
    private CompletableFuture<Void> sending = CompletableFuture.completedFuture(null);
    private long next = System.nanoTime();

    /** @param environment variables to take the server, its credentials and the experiment from */
    public RunTracking(Map<String, String> environment) {
        this(environment, 0);
    }

    /** @param price of a worker of the GPU queue for an hour; 0 while not known */
    public RunTracking(Map<String, String> environment, double price) {
        tracking = new Tracking(environment, new TrackedFiles(environment));
        this.price = price;
    }

    /** The run of a job at work, which {@link #record} completes. */
    private record LiveRun(String key, RunStarted started) {}

    /** Shows what a labelling job has taken so far, where a server is named. Nobody waits for the server. */
    public void progress(JobStatus job) {
        JobStatus.Gpu gpu = job.gpu();
        if (gpu == null || !tracking.hasServer() || !sending.isDone() || System.nanoTime() < next) {
            return;
        }
        next = System.nanoTime() + INTERVAL;
        long start = Instant.parse(job.startedAt()).toEpochMilli();
        LiveRun run = live.orElseGet(() -> new LiveRun(
                job.job() + "-" + start,
                new RunStarted(tracking.experiment(), "label " + job.job(), start, Map.of(), Map.of())));
        live = Optional.of(run);
        Map<String, Double> metrics = new LinkedHashMap<>();
        metrics.put("frames", (double) job.done());
        metrics(metrics, new GpuUse(gpu.seconds(), gpu.frames(), gpu.framesTwice()), (double) job.done() / job.total());
        MetricsLogged points = points(metrics, start + Math.round(job.seconds() * 1000), (long) job.seconds());
        send(run, points);
    }

    /** Ends the run of a job that was shown and not recorded: it failed, or is no longer followed. */
    public void stop() {
        live.ifPresent(run -> {
            send(run, new RunEnded(Status.KILLED, System.currentTimeMillis()));
            sending.completeOnTimeout(null, 5, TimeUnit.SECONDS).join();
        });
        live = Optional.empty();
    }

    /** Sends an event of a job at work by an outbox of its own: when the job ends, its whole run goes into one that stays. */
    private void send(LiveRun run, TrackingEvent event) {
        sending = sending.thenRunAsync(() -> {
            try (WorkFolder folder = new WorkFolder()) {
                Outbox outbox = new Outbox(folder.path());
                outbox.append(run.key(), run.started());
                outbox.append(run.key(), event);
                tracking.push(outbox, () -> {});
            } catch (RuntimeException e) {
                // Whatever it is, the job and its end are not to notice.
                log.debug("not shown in MLflow: {}", e.toString());
            }
        });
    }

    /**
     * Records a finished labelling run, and sends it where a server is named.
     *
     * @param out output folder of the run
     * @param storage how S3 is reached
     * @return what went wrong, in one line; the events stay in the outbox then
     */
    public Optional<String> record(Location out, StorageConfig storage, RunSummary summary) {
        long start = Instant.parse(summary.startedAt()).toEpochMilli();
        long end = start + Math.round(summary.seconds() * 1000);
        List<String> files = List.of(OutputNames.PREVIEW, OutputNames.REPORT, OutputNames.SUMMARY);
        Run run = new Run("label", summary.name(), start, end, tags(summary), metrics(summary), files);
        return record(out, storage, run, summary.config(), stored -> {
            List<TrackingEvent> inputs = new ArrayList<>(List.of(videos(summary)));
            inputs.addAll(model(stored, summary));
            return inputs;
        });
    }

    /**
     * Records a training dataset that was put together; it is shown among the datasets of the run.
     *
     * @param out folder of the dataset
     * @return what went wrong, in one line; the events stay in the outbox then
     */
    public Optional<String> record(
            Location out, String name, AssemblyResult result, FlowCutConfig config, Instant started) {
        long end = Instant.now().toEpochMilli();
        Map<String, String> tags = Map.of("flowcut.dataset", name, OutputOutbox.DIGEST_TAG, result.digest());
        Map<String, Double> metrics = new LinkedHashMap<>();
        metrics(metrics, "train", result.train());
        metrics(metrics, "val", result.val());
        List<String> files = List.of("dataset.json", "statistics.json", "README.md");
        Run run = new Run("assemble", name, started.toEpochMilli(), end, tags, metrics, files);
        Map<String, Object> settings = new ConfigSchema().sections(config).getOrDefault("assembly", Map.of());
        return record(
                out, config.storage(), run, Map.of("assembly", settings), stored -> dataset(stored, out, name, result));
    }

    /**
     * What both have in common.
     *
     * @param kind first word of its name
     * @param files artifacts, in the output folder
     */
    private record Run(
            String kind,
            String name,
            long start,
            long end,
            Map<String, String> tags,
            Map<String, Double> metrics,
            List<String> files) {}

    /** @param inputs describes what the run read or made, and the runs that it follows, given access to its files */
    private Optional<String> record(
            Location out,
            StorageConfig storage,
            Run run,
            Map<String, Map<String, Object>> config,
            Function<FileSystem, List<TrackingEvent>> inputs) {
        String key = live.map(LiveRun::key)
                .orElseGet(() -> run.kind() + "-" + run.name().replaceAll("[^A-Za-z0-9._-]", "_") + "-" + run.start());
        live = Optional.empty();
        sending.join();
        Map<String, String> tags = new LinkedHashMap<>(run.tags());
        tags.put(OutputOutbox.COMMAND_TAG, "flowcut " + run.kind());
        tags.put("mlflow.source.type", "LOCAL");
        Map<String, String> params = new LinkedHashMap<>();
        config.forEach((section, keys) ->
                keys.forEach((name, value) -> params.put(section + "." + name, String.valueOf(value))));
        return change(out, storage, (files, outbox) -> {
            List<TrackingEvent> described = inputs.apply(files);
            outbox.append(
                    key,
                    new RunStarted(tracking.experiment(), run.kind() + " " + run.name(), run.start(), params, tags));
            described.forEach(event -> outbox.append(key, event));
            outbox.append(key, points(run.metrics(), run.end(), (run.end() - run.start()) / 1000 + 1));
            run.files().forEach(file -> outbox.appendFile(key, file));
            outbox.append(key, new RunEnded(Status.FINISHED, run.end()));
        });
    }

    /** Appends to the outbox of a folder, and sends it where a server is named; returns what went wrong. */
    private Optional<String> change(Location out, StorageConfig storage, BiConsumer<FileSystem, OutputOutbox> append) {
        try (AnyFiles files = new AnyFiles(storage.options(""));
                OutputOutbox outbox = new OutputOutbox(files, Location.of(out.uri()))) {
            try {
                append.accept(files, outbox);
            } catch (TrackingException e) {
                // Nothing waits for a later push then.
                return Optional.of("tracking: not recorded: " + e.getMessage());
            }
            return outbox.send(tracking, () -> {}).warning(trouble -> OutputOutbox.later(trouble, out));
        } catch (TrackingException e) {
            return Optional.of(OutputOutbox.later(String.valueOf(e.getMessage()), out));
        } catch (FlowCutException e) {
            return Optional.of("tracking: the run may be missing in MLflow: " + e.getMessage());
        }
    }

    /**
     * Adds an evaluation to the run that made the labels. Labels that are not in an output folder have none.
     *
     * @return what went wrong, in one line
     */
    public Optional<String> record(Evaluation evaluation) {
        return evaluation
                .output()
                .flatMap(out -> change(out, StorageConfig.DEFAULT, (files, outbox) -> evaluation.append(out, outbox)));
    }

    /**
     * Adds the estimate of a review to the last run that labelled into a folder, if there is one.
     *
     * @return what went wrong, in one line
     */
    public Optional<String> record(Location out, StorageConfig storage, Estimate estimate) {
        return change(out, storage, (files, outbox) -> {
            outbox.lastRun(LABELLING).map(LinkedRun::key).ifPresent(key -> {
                List<MetricPoint> changed = Evaluation.points(ESTIMATE, estimate.metrics(), outbox.events(key));
                if (!changed.isEmpty()) {
                    outbox.append(key, new MetricsLogged(changed));
                }
            });
        });
    }

    /** Why the model of a training will not reach MLflow, with the remedy; empty also when the server cannot be asked. */
    public Optional<String> artifactTrouble() {
        try {
            return (tracking.hasServer() ? tracking.artifactTrouble() : Optional.<String>empty())
                    .map(trouble ->
                            "tracking: metrics will be logged, but the model will not be registered: " + trouble);
        } catch (TrackingException e) {
            // The training does not need the server, and says at its end what could not be sent.
            log.info("the artifact root is not known: {}", e.getMessage());
            return Optional.empty();
        }
    }

    /**
     * Sends what waits in an output folder.
     *
     * @throws TrackingException when no server is named, or a variable has a value that is not allowed
     * @throws FlowCutException when the folder is not there, or cannot be read
     */
    public Pushed push(Location out, StorageConfig storage) {
        try (AnyFiles files = new AnyFiles(storage.options(""))) {
            if (files.stat(out).isEmpty()) {
                throw FlowCutException.badInput(out, "no such output folder");
            }
            Pushed pushed = Pushed.NOTHING;
            if (files.stat(out.resolve(OutputNames.SELF_TRAINING)).isPresent()) {
                for (SelfTrainStage stage : SelfTrainStage.values()) {
                    pushed = pushed.plus(push(files, out.resolve(stage.folder())));
                }
            }
            pushed = pushed.plus(push(files, out));
            if (out.path().isPresent()) {
                return pushed;
            }
            // Earlier releases left the outbox of a folder in S3 on the machine that wrote the run.
            Path left = storage.runFolder(Sha256.of(out.toString()));
            return pushed.plus(push(files, Location.of(left)));
        }
    }

    private Pushed push(FileSystem files, Location out) {
        try (OutputOutbox outbox = new OutputOutbox(files, out)) {
            return outbox.push(tracking, () -> {});
        }
    }

    /** The videos that were labelled, as a dataset. */
    private static DatasetLogged videos(RunSummary summary) {
        Iterator<RunSummary.Video> videos = summary.videos().iterator();
        Counts counts = summary.counts();
        return new DatasetLogged(
                summary.name() + " videos",
                summary.digests().inputs(),
                videos.hasNext() ? videos.next().uri().replaceAll("[^/]+/?$", "") : "",
                "[]",
                "{\"videos\":" + counts.videos() + ",\"frames\":" + counts.frames() + "}",
                "labelling");
    }

    /** What is known of the trained model that made the labels: its version in the registry, and its run. */
    private static List<TrackingEvent> model(FileSystem files, RunSummary summary) {
        // At most one of the two is set.
        String name = Stream.of("prediction", "detector")
                .map(section -> String.valueOf(
                        summary.config().getOrDefault(section, Map.of()).getOrDefault("model", "")))
                .collect(Collectors.joining());
        if (!name.contains("/")) {
            return List.of();
        }
        Location folder = Location.of(name);
        Optional<ModelVersion> version = RegisteredModels.versionIn(files, folder);
        List<TrackingEvent> events = new ArrayList<>();
        version.ifPresent(one -> events.add(new TagsSet(Map.of("flowcut.model", one.uri()))));
        version.map(ModelVersion::run)
                .orElseGet(() -> folder.name().equals("model")
                        ? OutputOutbox.lastRun(
                                files, folder.parent(), Map.of(OutputOutbox.COMMAND_TAG, "flowcut train"))
                        : Optional.empty())
                .ifPresent(run -> events.add(new RunsLinked("model", List.of(run))));
        return events;
    }

    private static Map<String, String> tags(RunSummary summary) {
        Map<String, String> tags = new LinkedHashMap<>();
        // The output folder and what was labelled, by which people tell runs apart.
        Iterator<RunSummary.Video> videos = summary.videos().iterator();
        String others =
                summary.counts().videos() > 1 ? " and " + (summary.counts().videos() - 1) + " more" : "";
        String labelled = videos.hasNext() ? ": " + videos.next().videoId() + others : "";
        tags.put("mlflow.runName", "label " + summary.name() + labelled);
        tags.put("flowcut.dataset", summary.name());
        tags.put(OutputOutbox.DIGEST_TAG, summary.digests().dataset());
        tags.put("flowcut.labelledBy", summary.labelledBy());
        for (RunSummary.Model model : summary.models()) {
            tags.merge(
                    "flowcut.models." + model.step(),
                    model.name() + " " + model.engine() + " " + model.precision() + " " + model.sha256(),
                    (one, other) -> one + ", " + other);
        }
        if (summary.classes() != null) {
            tags.put("flowcut.namedBy", summary.classes().namedBy());
        }
        tags.put("flowcut.state", summary.state());
        tags.put("flowcut.version", summary.versions().flowcut());
        tags.put("mlflow.source.git.commit", summary.versions().git());
        return tags;
    }

    /** @param step seconds since the start; MLflow keeps the value of the highest */
    private static MetricsLogged points(Map<String, Double> metrics, long time, long step) {
        return new MetricsLogged(metrics.entrySet().stream()
                .map(metric -> new MetricPoint(metric.getKey(), metric.getValue(), time, step))
                .toList());
    }

    /** @param done which part of the job is done */
    private void metrics(Map<String, Double> metrics, GpuUse gpu, double done) {
        metrics.put("gpuSeconds", gpu.seconds());
        metrics.put("framesComputed", (double) gpu.frames());
        metrics.put("framesComputedTwice", (double) gpu.lost());
        if (price > 0) {
            metrics.put("cost", gpu.cost(price));
            if (done > 0) {
                metrics.put("expectedCost", gpu.cost(price) / done);
            }
        }
    }

    private Map<String, Double> metrics(RunSummary summary) {
        Counts counts = summary.counts();
        Map<String, Double> metrics = new LinkedHashMap<>();
        metrics.put("videos", (double) counts.videos());
        metrics.put("skippedVideos", (double) counts.skippedVideos());
        metrics.put("frames", (double) counts.frames());
        metrics.put("masks", (double) counts.masks());
        metrics.put("tracks", (double) counts.tracks());
        metrics.put("segments", (double) counts.segments());
        metrics.put("seconds", summary.seconds());
        metrics.put("framesPerSecond", summary.framesPerSecond());
        metrics(metrics, summary.gpu(), 1);
        if (summary.estimate() != null) {
            summary.estimate().metrics().forEach((key, value) -> metrics.put(ESTIMATE + "/" + key, value));
        }
        ClassCounts classes = summary.classes();
        if (classes != null) {
            metrics.put("tracksLeftOut", (double) classes.leftOut());
            int number = 0;
            for (Map.Entry<String, Long> one : classes.tracks().entrySet()) {
                // MLflow takes few characters in a key, and may make a file name of it; the number keeps keys apart.
                metrics.put("classes/" + ++number + "-" + one.getKey().replaceAll("[^A-Za-z0-9_-]", "_"), (double)
                        one.getValue());
            }
        }
        for (RunSummary.Step step : summary.steps()) {
            metrics.put("steps/" + step.step() + "/seconds", step.seconds());
            metrics.put("steps/" + step.step() + "/computed", (double) step.computed());
            metrics.put("steps/" + step.step() + "/reused", (double) step.reused());
        }
        return metrics;
    }

    private static void metrics(Map<String, Double> metrics, String side, AssemblyResult.Split split) {
        metrics.put(side + "/videos", (double) split.videos());
        metrics.put(side + "/segments", (double) split.segments());
        metrics.put(side + "/instances", (double) split.instances());
        metrics.put(side + "/meanScore", split.meanScore());
    }

    /** The dataset, and links to the runs of its labels. */
    private static List<TrackingEvent> dataset(FileSystem files, Location folder, String name, AssemblyResult result) {

        Location description = folder.resolve("dataset.json");
        JsonNode described;
        try (InputStream in =
                files.open(description).orElseThrow(() -> new TrackingException(description + ": is missing"))) {
            described = Json.COMPACT.readTree(in);
        } catch (IOException e) {
            throw new TrackingException(description + ": cannot be read: " + e.getMessage(), e);
        }
        ObjectNode profile = Json.COMPACT.createObjectNode();
        profile.put("videos", result.train().videos() + result.val().videos());
        profile.put("trainSegments", result.train().segments());
        profile.put("valSegments", result.val().segments());
        profile.put("instances", result.train().instances() + result.val().instances());
        String columns = described.path("schema").toString();
        DatasetLogged dataset =
                new DatasetLogged(name, result.digest(), folder.uri(), columns, profile.toString(), "training");
        List<LinkedRun> labels = new ArrayList<>();
        for (JsonNode uri : described.path("labels")) {
            if (LabelRun.mayBeIn(uri.asText())) {
                OutputOutbox.lastRun(files, Location.of(uri.asText()), LABELLING)
                        .ifPresent(labels::add);
            }
        }
        return labels.isEmpty() ? List.of(dataset) : List.of(dataset, new RunsLinked("labels", labels));
    }
}
