package io.flowcut.worker.run;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.base.storage.AnyFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StorageOptions;
import io.flowcut.activities.models.runtime.DeviceWatch;
import io.flowcut.activities.training.experiments.WorkflowRun;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.StorageConfig;
import io.flowcut.worker.service.FlowCutWorker;
import io.flowcut.worker.service.Pipeline;
import io.flowcut.worker.service.Pipeline.Steps;
import io.flowcut.worker.service.ServiceSetup;
import io.flowcut.worker.service.TemporalService;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FailureCause;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.SelfTrainStage;
import io.temporal.client.WorkflowOptions;
import io.temporal.common.Priority;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a job with a worker in this process. Labelling, assembling and training all go the same way: open the output
 * folder, the service and the store, submit a workflow, work at it and show how far it is, then publish and summarise.
 * What is special about each is said by its {@link Kind}.
 *
 * @param stop ends the run early when it is requested
 */
public record Job(Supplier<TemporalService> services, Pipeline pipeline, Listener listener, StopSignal stop) {
    private static final Logger log = LoggerFactory.getLogger(Job.class);
    private static final long LOOK_MILLISECONDS = 50;
    private static final long TICK_NANOSECONDS = TimeUnit.SECONDS.toNanos(1);

    /** What is special about a kind of job, whose caller gets a {@code T}. */
    public interface Kind<T> {
        /** Checks what the job needs, and says what the service is asked to do. */
        Submission<?, T> submission(Opened job);

        /** The folder that it works in and locks, given the output folder. */
        default String folder(String out) {
            return out;
        }
    }

    /**
     * What is open while a job runs.
     *
     * @param staging for outputs that are published when all of them are finished
     * @param notes takes facts that the user should know once
     */
    public record Opened(
            FlowCutConfig config,
            TemporalService service,
            Steps steps,
            RunFolder.Staging staging,
            Instant started,
            Consumer<String> notes) {
        Storage storage() {
            return staging.storage();
        }

        /** URI of the output folder. */
        String output() {
            return staging.folder().root().uri();
        }

        /** The settings of labelling, once it is known that this process has their models. */
        PipelineConfig checkedPipeline() {
            JobClasses.check(config.pipeline(), storage());
            steps.check().accept(config.pipeline());
            return config.pipeline();
        }

        Preparation preparation() {
            boolean attributes = service.durable() && new ServiceSetup(service.client()).searchAttributesRegistered();
            return new Preparation(storage(), attributes, staging.progress(), notes);
        }
    }

    /**
     * A workflow to be started, and what is done with its result.
     *
     * @param options with its id, and with what Temporal's UI and lists of workflows show of it
     * @param finish publishes the outputs, unless the workers have written them to their place
     */
    public record Submission<R, T>(
            JobKind kind, Object request, WorkflowOptions options, Class<R> result, Function<R, T> finish) {
        /** The same for the same request. */
        public String id() {
            return options.getWorkflowId();
        }
    }

    /** Is told how a job comes on. */
    public interface Listener {
        /** The output folder is there and can be written; {@code own} is the program's folder in it. */
        void opened(Path own);

        /** A fact that the user should know once, or how far work outside the workflow is. Called by any thread. */
        void note(String line);

        /** The workflow that is followed, if a Temporal service keeps it. */
        default void follows(WorkflowRun workflow) {}

        /** Called about once a second. */
        void progress(JobStatus status);

        /** The workflow has ended, or is no longer followed; no progress comes after this. */
        void ended();
    }

    /**
     * Runs a job to its end, or until the stop is requested.
     *
     * @param out output folder, or {@code s3://bucket/prefix}
     * @return empty when it was stopped; what is finished is in the store then
     * @throws FlowCutException with the cause of a failed workflow; earlier output is untouched then
     */
    public <T> Optional<T> run(Kind<T> kind, FlowCutConfig config, String out) {
        Instant started = Instant.now();
        LocalProgress local = new LocalProgress(listener::note);
        AtomicReference<@Nullable String> diskFull = new AtomicReference<>();
        try (RunFolder folder = RunFolder.open(kind.folder(out), config.storage())) {
            listener.opened(folder.local().resolve(OutputNames.OWN));
            // They load while the service starts.
            NativeLibraries.begin();
            try (TemporalService service = services.get();
                    Storage storage =
                            new Storage(service.durable() ? config.storage().shared() : store(config.storage(), out));
                    RunFolder.Staging staging = folder.stage(storage, local.progress());
                    Steps steps = pipeline.open(storage, config);
                    FlowCutWorker worker =
                            new FlowCutWorker(service, storage.artifacts(), config.worker(), steps, diskFull::set)) {
                Opened opened = new Opened(config, service, steps, staging, started, listener::note);
                Submission<?, T> submission = local.during("preparing", () -> kind.submission(opened));
                return work(opened, submission, worker, local, () -> {
                    failIfFull(diskFull.get());
                    failIfDeviceFailed();
                });
            }
        }
    }

    private <R, T> Optional<T> work(
            Opened job, Submission<R, T> submission, FlowCutWorker worker, LocalProgress local, Runnable check) {
        worker.start();
        String id = submission.id();
        Jobs jobs = new Jobs(job.service().client());
        Jobs.Submitted state = job.service().durable()
                ? jobs.submit(submission, job.storage(), Priority.getDefaultInstance(), Jobs.Existing.RUN_AGAIN)
                : jobs.startOnce(submission);
        if (state == Jobs.Submitted.RUNNING) {
            listener.note("goes on with job " + id + ", which is at work already");
        } else if (job.service().durable()) {
            listener.note("job " + id + "; flowcut status, pause, resume and cancel take this id");
        } else {
            listener.note("embedded Temporal service: the run ends with this process, finished steps stay in the"
                    + " artifact store, and the same command resumes");
        }
        Optional<R> result = follow(job.service(), id, submission.result(), listener, stop, check);
        if (result.isEmpty()) {
            Duration grace = Duration.ofSeconds(job.config().worker().gracePeriod());
            boolean drained = worker.drain(grace) == FlowCutWorker.Drained.FINISHED;
            listener.note("stopped" + (drained ? "" : " before all running steps had ended")
                    + "; the same command resumes from what is finished");
        }
        worker.beginToClose();
        return result.map(
                made -> local.during("publishing", () -> submission.finish().apply(made)));
    }

    private static void failIfDeviceFailed() {
        DeviceWatch.PROCESS.failure().ifPresent(why -> {
            throw new FlowCutException(ErrorType.DEVICE, why + "; the same command resumes from what is finished");
        });
    }

    /** The user is there to make room, so minutes of retries would only hide the cause. */
    private static void failIfFull(@Nullable String message) {
        if (message != null) {
            String remedy = "; when there is room, the same command resumes from what is finished";
            throw new FlowCutException(ErrorType.STORAGE, message + remedy);
        }
    }

    /**
     * The configured store, or else that of an output folder. The stages of a self-training share the store of the folder above them.
     *
     * @param out a folder, or {@code s3://bucket/prefix}
     */
    public static StorageOptions store(StorageConfig config, String out) {
        Location folder = Location.of(out);
        List<String> stages =
                List.of(SelfTrainStage.LABEL.folder(), SelfTrainStage.PREDICT.folder(), SelfTrainStage.COPY);
        if (config.uri().isBlank() && stages.contains(folder.name())) {
            try (AnyFiles files = new AnyFiles(config.options(""))) {
                if (files.stat(folder.resolve(OutputNames.STORE_ABOVE)).isPresent()) {
                    return config.options(defaultStore(folder.parent().toString()));
                }
            }
        }
        return config.options(defaultStore(out));
    }

    /** Where the store lies that an output folder has of its own. */
    public static String defaultStore(String out) {
        return RunFolder.root(out) + "/" + OutputNames.ARTIFACTS;
    }

    /**
     * Waits for the end of a workflow, or until the stop is requested.
     *
     * @param check throws when this process cannot go on
     * @return empty when the stop was requested first; the workflow is still there then
     * @throws FlowCutException with the cause of a failed workflow
     */
    static <R> Optional<R> follow(
            TemporalService service, String id, Class<R> type, Listener listener, StopSignal stop, Runnable check) {
        boolean linked = !service.durable() || link(service, id, listener);
        // A stub by id alone asks the run that is at work, also after the workflow continued as new.
        CompletableFuture<R> result =
                service.client().newUntypedWorkflowStub(id).getResultAsync(type);
        long next = System.nanoTime();
        try {
            while (!result.isDone()) {
                if (stop.await(0)) {
                    return Optional.empty();
                }
                check.run();
                if (System.nanoTime() - next >= 0) {
                    linked = linked || link(service, id, listener);
                    tell(service, id, listener);
                    next = System.nanoTime() + TICK_NANOSECONDS;
                }
                stop.await(LOOK_MILLISECONDS);
            }
            return Optional.of(result.get());
        } catch (ExecutionException e) {
            throw failure(e.getCause() == null ? e : e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while the workflow runs", e);
        } finally {
            listener.ended();
        }
    }

    /** Tells the listener of the workflow's run; returns false while the service does not answer. */
    private static boolean link(TemporalService service, String id, Listener listener) {
        try {
            String run = new Jobs(service.client()).describe(id).getExecution().getRunId();
            listener.follows(new WorkflowRun(service.client().getOptions().getNamespace(), id, run));
            return true;
        } catch (FlowCutException e) {
            log.debug("the run is not known at the moment: {}", e.toString());
            return false;
        }
    }

    private static void tell(TemporalService service, String id, Listener listener) {
        JobStatus status;
        try {
            status = new Jobs(service.client()).status(id);
        } catch (FlowCutException e) {
            log.debug("no progress is known at the moment: {}", e.toString());
            return;
        }
        boolean waiting = status.stage().equals(JobStatus.WAITING);
        if (waiting && !service.durable()) {
            throw FlowCutException.config(
                    "no other worker can join this run, which " + status.message() + "; use a newer FlowCut");
        }
        if (waiting || status.message().isEmpty()) {
            listener.progress(status);
        }
    }

    /** The exception that a step of the workflow threw; Storage where it has no type of ours. */
    private static FlowCutException failure(Throwable thrown) {
        FailureCause cause = FailureCause.of(thrown);
        for (ErrorType type : ErrorType.values()) {
            if (type.typeName().equals(cause.type())) {
                return new FlowCutException(type, cause.message(), thrown);
            }
        }
        return new FlowCutException(ErrorType.STORAGE, cause.type() + ": " + cause.message(), thrown);
    }
}
