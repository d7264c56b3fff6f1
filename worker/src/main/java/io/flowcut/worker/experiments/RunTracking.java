package io.flowcut.worker.experiments;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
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
import io.flowcut.activities.training.experiments.WorkflowRun;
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
import io.flowcut.mlflow.TrackingException;
import io.flowcut.worker.config.ConfigSchema;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.StorageConfig;
import io.flowcut.worker.report.RunSummary;
import io.flowcut.worker.run.JobStatus;
import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.assembly.AssemblyResult;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.SelfTrainStage;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells MLflow of labelling runs, their evaluations, and training datasets. What is finished goes through an outbox in the output folder, on a disk or in S3. It
 * is sent at once when MLFLOW_TRACKING_URI is set; {@code flowcut tracking push} sends it later. A tracking server that is
 * down never fails a run: {@code record} returns what went wrong, in one line, and the events stay in the outbox.
 */
public final class RunTracking {
    /** How often a job at work is shown. */
    private static final long INTERVAL = TimeUnit.SECONDS.toNanos(30);

    static final String ESTIMATE = "estimate";
    private static final Map<String, String> LABELLING = Map.of(OutputOutbox.COMMAND_TAG, "flowcut label");
    private static final Logger log = LoggerFactory.getLogger(RunTracking.class);

    private final Tracking tracking;
    private final Map<String, String> environment;
    private final double price;
    private Optional<WorkflowRun> workflow = Optional.empty();
    private @Nullable LiveRun live;
    private String recorded = "";
    private Pushed pushed = Pushed.NOTHING;
    private CompletableFuture<Void> sending = CompletableFuture.completedFuture(null);
    private long next = System.nanoTime();

    /** @param environment variables to take the server, its credentials and the experiment from */
    public RunTracking(Map<String, String> environment) {
        this(environment, 0);
    }

    /** @param price of a worker of the GPU queue for an hour; 0 while not known */
    public RunTracking(Map<String, String> environment, double price) {
        tracking = new Tracking(environment, new TrackedFiles(environment));
        this.environment = environment;
        this.price = price;
    }

    /** Links the labelling that is recorded next to its workflow on a Temporal service. */
    public void follow(WorkflowRun run) {
        workflow = Optional.of(run);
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
        if (live == null) {
            RunStarted started = new RunStarted(tracking.experiment(), "label " + job.job(), start, Map.of(), Map.of());
            live = new LiveRun(job.job() + "-" + start, started);
        }
        Map<String, Number> metrics = new LinkedHashMap<>(Map.of("frames", job.done()));
        putGpu(metrics, new GpuUse(gpu.seconds(), gpu.frames(), gpu.framesTwice()), (double) job.done() / job.total());
        send(live, points(metrics, start + Math.round(job.seconds() * 1000), (long) job.seconds()));
    }

    /** Ends the run of a job that was shown and not recorded: it failed, or is no longer followed. */
    public void stop() {
        if (live != null) {
            send(live, new RunEnded(Status.KILLED, System.currentTimeMillis()));
            sending.completeOnTimeout(null, 5, TimeUnit.SECONDS).join();
            live = null;
        }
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

    /** Records a finished labelling run into its output folder. */
    public Optional<String> record(Location out, StorageConfig storage, RunSummary summary) {
        long start = Instant.parse(summary.startedAt()).toEpochMilli();
        long end = start + Math.round(summary.seconds() * 1000);
        LabellingRun labelling = new LabellingRun(summary, out);
        Map<String, String> tags = labelling.tags();
        workflow.ifPresent(run -> tags.putAll(run.tags(labelling.description(), environment)));
        RunStarted started = started("label", summary.name(), start, labelling.parameters(), tags);
        List<String> artifacts = List.of(OutputNames.PREVIEW, OutputNames.REPORT, OutputNames.SUMMARY);
        Map<String, Number> metrics = new LinkedHashMap<>();
        putGpu(metrics, summary.gpu(), 1);
        metrics.putAll(labelling.metrics());
        return record(out, storage, new Run(started, end, metrics, artifacts), labelling::inputs);
    }

    /** The page of the run that was recorded last, if a server has it. */
    public Optional<String> page() {
        return Optional.ofNullable(pushed.pages().get(recorded));
    }

    /** Records a training dataset that was put together; it is shown among the datasets of the run. */
    public Optional<String> record(
            Location out, String name, AssemblyResult result, FlowCutConfig config, Instant start) {
        Map<String, String> tags = Map.of("flowcut.dataset", name, OutputOutbox.DIGEST_TAG, result.digest());
        var settings = ConfigSchema.sections(ConfigSchema.keys(config.assembly()));
        RunStarted started = started("assemble", name, start.toEpochMilli(), settings, tags);
        Map<String, Number> metrics = new LinkedHashMap<>();
        fields(result.train()).forEach((field, value) -> metrics.put("train/" + field, value));
        fields(result.val()).forEach((field, value) -> metrics.put("val/" + field, value));
        List<String> artifacts = List.of("dataset.json", "statistics.json", "README.md");
        Run run = new Run(started, System.currentTimeMillis(), metrics, artifacts);
        return record(out, config.storage(), run, files -> dataset(files, out, name, result));
    }

    /** @param artifacts files in the output folder */
    private record Run(RunStarted started, long end, Map<String, Number> metrics, List<String> artifacts) {}

    private RunStarted started(
            String command, String name, long start, Map<String, Map<String, Object>> config, Map<String, String> own) {
        Map<String, String> tags = new LinkedHashMap<>(own);
        tags.put(OutputOutbox.COMMAND_TAG, "flowcut " + command);
        tags.put("mlflow.source.type", "LOCAL");
        Map<String, String> params = new LinkedHashMap<>();
        config.forEach((section, keys) ->
                keys.forEach((key, value) -> params.put(section + "." + key, String.valueOf(value))));
        return new RunStarted(tracking.experiment(), command + " " + name, start, params, tags);
    }

    /** @param inputs describes what the run read or made, and the runs that it follows, given access to its files */
    private Optional<String> record(
            Location out, StorageConfig storage, Run run, Function<FileSystem, List<TrackingEvent>> inputs) {
        long start = run.started().startMillis();
        String name = run.started().name().replaceFirst(" ", "-").replaceAll("[^A-Za-z0-9._-]", "_");
        String key = live == null ? name + "-" + start : live.key();
        live = null;
        recorded = key;
        sending.join();
        return change(out, storage, (files, outbox) -> {
            List<TrackingEvent> described = inputs.apply(files);
            outbox.append(key, run.started());
            described.forEach(event -> outbox.append(key, event));
            outbox.append(key, points(run.metrics(), run.end(), (run.end() - start) / 1000 + 1));
            run.artifacts().forEach(file -> outbox.appendFile(key, file));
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
            pushed = outbox.send(tracking, () -> {});
            return pushed.warning(trouble -> OutputOutbox.later(trouble, out));
        } catch (TrackingException e) {
            return Optional.of(OutputOutbox.later(String.valueOf(e.getMessage()), out));
        } catch (FlowCutException e) {
            return Optional.of("tracking: the run may be missing in MLflow: " + e.getMessage());
        }
    }

    /**
     * Adds an evaluation to the run that made the labels, and to that of a self-training in whose folder they lie. Labels that are not in an output
     * folder have no run.
     */
    public Optional<String> record(Evaluation evaluation) {
        return evaluation.output().flatMap(out -> {
            Optional<String> own =
                    change(out, StorageConfig.DEFAULT, (files, outbox) -> evaluation.append(out, outbox));
            Optional<String> around = Evaluation.selfTrainingAround(out)
                    .flatMap(root -> change(
                            root,
                            StorageConfig.DEFAULT,
                            (files, outbox) -> evaluation.appendToSelfTraining(out, outbox)));
            return own.or(() -> around);
        });
    }

    /** Adds the estimate of a review to the last run that labelled into a folder, if there is one. */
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
            Optional<String> trouble = tracking.hasServer() ? tracking.artifactTrouble() : Optional.empty();
            return trouble.map(why -> "tracking: " + why);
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
            List<Location> folders = new ArrayList<>();
            if (files.stat(out.resolve(OutputNames.SELF_TRAINING)).isPresent()) {
                List.of(SelfTrainStage.values()).forEach(stage -> folders.add(out.resolve(stage.folder())));
                folders.add(out.resolve(SelfTrainStage.COPY));
            }
            folders.add(out);
            if (out.path().isEmpty()) {
                // Earlier releases left the outbox of a folder in S3 on the machine that wrote the run.
                folders.add(Location.of(storage.runFolder(Sha256.of(out.toString()))));
            }
            Pushed all = Pushed.NOTHING;
            for (Location folder : folders) {
                try (OutputOutbox outbox = new OutputOutbox(files, folder)) {
                    all = all.plus(outbox.push(tracking, () -> {}));
                }
            }
            return all;
        }
    }

    /** @param step seconds since the start; MLflow keeps the value of the highest */
    private static MetricsLogged points(Map<String, Number> metrics, long time, long step) {
        List<MetricPoint> points = new ArrayList<>();
        metrics.forEach((key, value) -> points.add(new MetricPoint(key, value.doubleValue(), time, step)));
        return new MetricsLogged(points);
    }

    /** @param done which part of the job is done */
    private void putGpu(Map<String, Number> metrics, GpuUse gpu, double done) {
        if (gpu.seconds() > 0) {
            metrics.put("gpuQueueSeconds", gpu.seconds());
        }
        metrics.put("framesComputed", gpu.frames());
        if (gpu.lost() > 0) {
            metrics.put("framesComputedTwice", gpu.lost());
        }
        if (price > 0) {
            metrics.put("cost", gpu.cost(price));
            if (done > 0) {
                metrics.put("expectedCost", gpu.cost(price) / done);
            }
        }
    }

    /** The fields of a record of numbers, as metrics. */
    static Map<String, Double> fields(Record numbers) {
        return Json.COMPACT.convertValue(numbers, new TypeReference<Map<String, Double>>() {});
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
        record Profile(int videos, long trainSegments, long valSegments, long instances) {}
        AssemblyResult.Split train = result.train();
        AssemblyResult.Split val = result.val();
        String profile = Json.text(new Profile(
                train.videos() + val.videos(), train.segments(), val.segments(), train.instances() + val.instances()));
        String columns = described.path("schema").toString();
        DatasetLogged dataset = new DatasetLogged(name, result.digest(), folder.uri(), columns, profile, "training");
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
