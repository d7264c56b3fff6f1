package io.flowcut.worker.experiments;

import com.fasterxml.jackson.core.type.TypeReference;
import io.flowcut.activities.base.step.JobContext;
import io.flowcut.activities.base.storage.AnyFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.TrackedFiles;
import io.flowcut.activities.output.Estimate;
import io.flowcut.activities.training.experiments.ModelOrigin;
import io.flowcut.activities.training.experiments.OutputOutbox;
import io.flowcut.activities.training.experiments.TrackedWorkflow;
import io.flowcut.mlflow.Pushed;
import io.flowcut.mlflow.Tracking;
import io.flowcut.mlflow.TrackingEvent.LinkedRun;
import io.flowcut.mlflow.TrackingEvent.MetricPoint;
import io.flowcut.mlflow.TrackingEvent.MetricsLogged;
import io.flowcut.mlflow.TrackingException;
import io.flowcut.worker.config.StorageConfig;
import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.error.FlowCutException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * MLflow as this process knows it. It gives each job its {@link JobRun}, and adds to finished runs what is learned of their labels later. All goes through an outbox in
 * the output folder, which is sent at once when MLFLOW_TRACKING_URI is set, and else by {@code flowcut tracking push}. A server that is down fails nothing:
 * {@code record} returns what went wrong, in one line, and the events stay in the outbox.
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
        tracking = new Tracking(JobContext.appliedTo(environment), new TrackedFiles(environment));
        this.environment = environment;
        this.price = price;
    }

    /** The price of a worker of the GPU queue for an hour; 0 while not known. */
    public double price() {
        return price;
    }

    public boolean hasServer() {
        return tracking.hasServer();
    }

    /** What holds for all steps of a job that this process opens. */
    public JobContext contextOf(String store, String storeId, String output) {
        boolean chosen = hasServer() || environment.containsKey(Tracking.EXPERIMENT_VARIABLE);
        return new JobContext(store, storeId, chosen ? tracking.experiment() : "", hasServer(), output);
    }

    /**
     * The run of the job that owns a folder.
     *
     * @param command what its runs are called, such as {@code label}
     * @param workflow empty where no Temporal service keeps the job
     */
    public JobRun of(FileSystem files, Location out, String command, Optional<TrackedWorkflow> workflow) {
        return new JobRun(tracking, environment, files, out, command, workflow);
    }

    /** Appends to the outbox of a folder, and sends it where a server is named; returns what went wrong. */
    private Optional<String> change(Location out, StorageConfig storage, Consumer<OutputOutbox> append) {
        try (AnyFiles files = new AnyFiles(storage.options(""));
                OutputOutbox outbox = new OutputOutbox(files, Location.of(out.uri()))) {
            try {
                append.accept(outbox);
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
            Optional<String> own = change(out, StorageConfig.DEFAULT, outbox -> evaluation.append(out, outbox));
            Optional<String> around = Evaluation.selfTrainingAround(out)
                    .flatMap(root -> change(
                            root, StorageConfig.DEFAULT, outbox -> evaluation.appendToSelfTraining(out, outbox)));
            return own.or(() -> around);
        });
    }

    /** Adds the estimate of a review to the last run that labelled into a folder, if there is one. */
    public Optional<String> record(Location out, StorageConfig storage, Estimate estimate) {
        return change(out, storage, outbox -> {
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

    /** The versions in MLflow's registry of the model that a training run has written to a folder. Empty if the server cannot be asked. */
    public List<String> registered(String model, StorageConfig storage) {
        if (!tracking.hasServer()) {
            return List.of();
        }
        try (AnyFiles files = new AnyFiles(storage.options(""))) {
            return OutputOutbox.lastRun(files, Location.of(model).parent(), ModelOrigin.TRAINING)
                    .map(run -> tracking.impatient().registeredBy(run.experiment(), run.key()))
                    .orElse(List.of());
        } catch (TrackingException e) {
            // The job's own warnings say if its model has not reached the server.
            log.info("the registered version is not known: {}", e.getMessage());
            return List.of();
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
            Pushed pushed =
                    of(files, out, JobRun.SELF_TRAINING, Optional.empty()).deliver(() -> {});
            if (out.path().isPresent()) {
                return pushed;
            }
            // Earlier releases left the outbox of a folder in S3 on the machine that wrote the run.
            Location local = Location.of(storage.runFolder(Sha256.of(out.toString())));
            return pushed.plus(
                    of(files, local, JobRun.LABELLING, Optional.empty()).deliver(() -> {}));
        }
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
}
