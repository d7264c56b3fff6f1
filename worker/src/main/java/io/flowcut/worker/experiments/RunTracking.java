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
import io.flowcut.activities.output.Estimate;
import io.flowcut.activities.output.LabelRun;
import io.flowcut.activities.training.experiments.OutputOutbox;
import io.flowcut.activities.training.experiments.WorkflowRun;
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
import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.assembly.AssemblyResult;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells MLflow of labelling runs, their evaluations, and training datasets. What is finished goes through an outbox in the output folder, on a disk or in S3. It
 * is sent at once when MLFLOW_TRACKING_URI is set; {@code flowcut tracking push} sends it later. A tracking server that is
 * down never fails a run: {@code record} returns what went wrong, in one line, and the events stay in the outbox.
 */
public final class RunTracking {

    static final String ESTIMATE = "estimate";
    static final Map<String, String> LABELLING = Map.of(OutputOutbox.COMMAND_TAG, "flowcut label");
    private static final Logger log = LoggerFactory.getLogger(RunTracking.class);

    private final Tracking tracking;
    private final Map<String, String> environment;
    private final double price;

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

    /** The price of a worker of the GPU queue for an hour; 0 while not known. */
    public double price() {
        return price;
    }

    /** @param stages whether the job may be a self-training, whose stages have runs in their own folders */
    public JobRuns of(FileSystem files, Location out, boolean stages) {
        return new JobRuns(tracking, environment, files, out, stages);
    }

    /** Records a finished labelling run into its output folder. */
    public Optional<String> record(Location out, StorageConfig storage, RunSummary summary) {
        return record(out, storage, summary, Optional.empty());
    }

    /** The same with a link to its workflow on a Temporal service. */
    public Optional<String> record(
            Location out, StorageConfig storage, RunSummary summary, Optional<WorkflowRun> workflow) {
        long start = Instant.parse(summary.startedAt()).toEpochMilli();
        long end = start + Math.round(summary.seconds() * 1000);
        LabellingRun labelling = new LabellingRun(summary, out);
        Map<String, String> tags = labelling.tags();
        workflow.ifPresent(run -> tags.putAll(run.tags(labelling.description(), environment)));
        RunStarted started = started("label", summary.name(), start, labelling.parameters(), tags);
        List<String> artifacts = List.of(OutputNames.PREVIEW, OutputNames.REPORT, OutputNames.SUMMARY);
        Map<String, Number> metrics = usage(summary.gpu(), price, 1);
        metrics.putAll(labelling.metrics());
        return record(out, storage, new Run(started, end, metrics, artifacts), labelling::inputs);
    }

    /** Records a training dataset that was put together; it is shown among the datasets of the run. */
    public Optional<String> record(
            Location out, String name, AssemblyResult result, FlowCutConfig config, Instant start) {
        String description = "**Done** in %s: %s for training, and %d for validation.\n\nThe dataset is in %s."
                .formatted(
                        Markdown.duration(
                                (double) Duration.between(start, Instant.now()).toSeconds()),
                        Markdown.count(result.train().segments(), "segment"),
                        result.val().segments(),
                        Markdown.longCode(out.toString()));
        Map<String, String> tags = Map.of(
                OutputOutbox.DESCRIPTION_TAG,
                description,
                OutputOutbox.OUTPUT_TAG,
                out.uri(),
                "flowcut.dataset",
                name,
                OutputOutbox.DIGEST_TAG,
                result.digest());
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

    /** @param config its parameters, by section and key */
    public RunStarted started(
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

        return change(out, storage, (files, outbox) -> {
            List<TrackingEvent> described = inputs.apply(files);
            String key = of(files, out, /* stages= */ false).complete(outbox, run.started());
            long step = JobRuns.lastStep(outbox.started(key), run.end());
            described.forEach(event -> outbox.append(key, event));
            outbox.append(key, points(run.metrics(), run.end(), step));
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
            Pushed pushed = outbox.send(tracking, () -> {});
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
            Pushed pushed = of(files, out, /* stages= */ true).push(() -> {});
            if (out.path().isPresent()) {
                return pushed;
            }
            // Earlier releases left the outbox of a folder in S3 on the machine that wrote the run.
            Location local = Location.of(storage.runFolder(Sha256.of(out.toString())));
            return pushed.plus(of(files, local, /* stages= */ false).push(() -> {}));
        }
    }

    /** @param step seconds since the start; MLflow keeps the value of the highest */
    static MetricsLogged points(Map<String, Number> metrics, long time, long step) {
        List<MetricPoint> points = new ArrayList<>();
        metrics.forEach((key, value) -> points.add(new MetricPoint(key, value.doubleValue(), time, step)));
        return new MetricsLogged(points);
    }

    /** @param done which part of the job is done */
    public static Map<String, Number> usage(GpuUse gpu, double price, double done) {
        Map<String, Number> metrics = new LinkedHashMap<>();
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
        return metrics;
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
