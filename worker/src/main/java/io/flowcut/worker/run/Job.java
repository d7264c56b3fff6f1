package io.flowcut.worker.run;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.models.runtime.DeviceWatch;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.experiments.RunTracking;
import io.flowcut.worker.output.JobKind;
import io.flowcut.worker.output.Output;
import io.flowcut.worker.service.FlowCutWorker;
import io.flowcut.worker.service.Pipeline;
import io.flowcut.worker.service.Pipeline.Steps;
import io.flowcut.worker.service.ServiceSetup;
import io.flowcut.worker.service.TemporalService;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.temporal.client.WorkflowOptions;
import io.temporal.common.Priority;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts the public workflow of a job, which then does all the work, and publishes and records it. What is special about each kind of job is said by its {@link Kind}.
 */
public record Job(Supplier<TemporalService> services, RunTracking tracking, Listener listener) {

    /** What is special about a kind of job, whose caller gets a {@code T}. */
    public interface Kind<T> {
        /** Checks what the job needs, and says what the service is asked to do. */
        Submission<T> submission(Opened job);

        /** Whether it waits while another job owns its output, and is not refused. */
        default boolean waitsForOwner() {
            return false;
        }

        /** The folder that has its log, given the output folder. */
        default String folder(String out) {
            return out;
        }
    }

    /**
     * What is open while a job runs.
     *
     * @param worker the steps of this process; empty where it only submits the job
     * @param notes takes facts that the user should know once
     */
    public record Opened(
            FlowCutConfig config,
            TemporalService service,
            Optional<Steps> worker,
            Storage storage,
            JobOutput output,
            JobStart start,
            StepProgress progress,
            Instant started,
            Consumer<String> notes) {

        /** The settings of labelling, once it is known that this process has their models. */
        PipelineConfig checkedPipeline() {
            JobClasses.check(config.pipeline(), storage());
            worker.ifPresent(steps -> steps.check().accept(config.pipeline()));
            return config.pipeline();
        }

        private Opened startingNow() {
            return new Opened(config, service, worker, storage, output, start, progress, Instant.now(), notes);
        }

        Preparation preparation() {
            boolean attributes = service.durable() && new ServiceSetup(service.client()).searchAttributesRegistered();
            return new Preparation(storage(), config, attributes, progress, notes);
        }
    }

    /**
     * A workflow to be started, and what is done with its result.
     *
     * @param options with its id, and with what Temporal's UI and lists of workflows show of it
     * @param request the public request
     * @param opened the same with everything named that this process has looked up
     * @param overwritten whether another job has written over what an earlier one of this id made
     * @param result reads what the job has made
     */
    public record Submission<T>(
            JobKind kind,
            Object request,
            Object opened,
            WorkflowOptions options,
            boolean overwritten,
            Function<JobResult, T> result) {
        /** Two of the workflows take what is opened beside the request, and so do not open that again. */
        Object[] arguments() {
            return kind == JobKind.LABELLING || kind == JobKind.TRAINING
                    ? new Object[] {request, opened}
                    : new Object[] {request};
        }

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

        /** The same of something that went wrong, which is said also where the user wants quiet. */
        default void warn(String line) {
            note(line);
        }

        /** Called about once a second. */
        void progress(JobStatus status);

        /** The workflow has ended, or is no longer followed; no progress comes after this. */
        void ended();
    }

    /** @param videos 0 where the workers find them */
    public record Submitted(String id, int videos, Jobs.Submitted state, String output) {}

    /**
     * Gives a job to the workers of a Temporal service, and leaves it to them.
     *
     * @param order which job's steps go first; empty where the user has not said
     */
    public Submitted submit(
            Kind<?> kind, FlowCutConfig config, String out, Optional<Priority> order, Jobs.Existing existing) {
        Instant started = Instant.now();
        LocalProgress local = new LocalProgress(listener::note);
        JobOutput output = new JobOutput(Output.root(out));
        try (TemporalService service = services.get();
                Storage storage = new Storage(config.storage().shared());
                JobStart start =
                        new JobStart(config, storage, output.place(), service.client(), tracking, listener::note)) {
            start.checkAccess();
            Opened job = new Opened(
                    config,
                    service,
                    Optional.empty(),
                    storage,
                    output,
                    start,
                    local.progress(),
                    started,
                    listener::note);
            Submission<?> submission =
                    prepare(kind, job, local, new StopSignal()).orElseThrow();
            Jobs.Submitted state = new JobSubmitter(job, submission, order).submit(existing);
            int videos = submission.opened() instanceof OpenedLabels labels
                    ? labels.request().videos()
                    : 0;
            return new Submitted(submission.id(), videos, state, output.uri());
        }
    }

    /**
     * Runs a job to its end with a worker in this process, or until the stop is requested.
     *
     * @param out output folder, or {@code s3://bucket/prefix}
     * @return empty when it was stopped; what is finished is in the store then
     * @throws FlowCutException with the cause of a failed workflow; earlier output is untouched then
     */
    public <T> Optional<T> run(
            Kind<T> kind,
            FlowCutConfig config,
            String out,
            Optional<Priority> order,
            Pipeline pipeline,
            StopSignal stop) {
        Instant started = Instant.now();
        LocalProgress local = new LocalProgress(listener::note);
        JobOutput output = new JobOutput(Output.root(out));
        AtomicReference<@Nullable String> diskFull = new AtomicReference<>();
        Path own = Output.localFolder(kind.folder(out), config.storage()).resolve(OutputNames.OWN);
        // The log in a folder that is taken is that of its owner.
        boolean free = isFree(output);
        if (free) {
            listener.opened(own);
        }
        // They load while the service starts.
        NativeLibraries.begin();
        try (TemporalService service = services.get();
                Storage storage = new Storage(
                        service.durable() ? config.storage().shared() : Output.store(config.storage(), out));
                JobStart start =
                        new JobStart(config, storage, output.place(), service.client(), tracking, listener::note);
                Steps steps = pipeline.open(storage, config);
                FlowCutWorker worker =
                        new FlowCutWorker(service, config.worker(), steps, start.jobs(), diskFull::set)) {
            start.checkAccess();
            // Before the folder is claimed, since a cancelled job that still owns it needs a worker to end.
            worker.start();
            Opened job = new Opened(
                    config,
                    service,
                    Optional.of(steps),
                    storage,
                    output,
                    start,
                    local.progress(),
                    started,
                    listener::note);
            Submission<T> submission = prepare(kind, job, local, stop).orElse(null);
            if (submission == null) {
                listener.note("stopped before the job had begun");
                return Optional.empty();
            }
            Jobs.Submitted state = new JobSubmitter(job, submission, order).submit(Jobs.Existing.RUN_AGAIN);
            if (!free) {
                listener.opened(own);
            }
            announce(service, submission.id(), state);
            return work(job, submission, state == Jobs.Submitted.STARTED, worker, () -> {
                failIfFull(diskFull.get());
                failIfDeviceFailed();
                start.check();
                // A job that ends with this process finishes replacing the earlier labels.
                boolean publishing = !service.durable()
                        && submission.opened() instanceof OpenedLabels labels
                        && RequestedLabels.isPublishing(labels);
                return stop.exitCode().isPresent() && !publishing;
            });
        } catch (OutputTaken e) {
            throw e.inACommand(Location.of(out));
        }
    }

    /** Whether no job has claimed an output on a disk. The log of an output in S3 lies on this machine, and a request is not worth it. */
    private static boolean isFree(JobOutput output) {
        return output.place().path().isEmpty()
                || OutputOwnership.claimant(DiskFiles.FAST, output.place()).isEmpty();
    }

    /** Says what the service is asked to do. It is empty when the stop was requested while the job waited for the owner of its output. */
    private static <T> Optional<Submission<T>> prepare(
            Kind<T> kind, Opened first, LocalProgress local, StopSignal stop) {
        for (Opened next = first; ; next = next.startingNow()) {
            Opened job = next;
            try {
                return Optional.of(local.during("preparing", () -> kind.submission(job)));
            } catch (OutputTaken e) {
                if (!kind.waitsForOwner()) {
                    throw e;
                }
                if (!job.start().awaitTurn(e, stop)) {
                    return Optional.empty();
                }
            }
        }
    }

    private void announce(TemporalService service, String id, Jobs.Submitted state) {
        if (state == Jobs.Submitted.RUNNING) {
            listener.note("goes on with job " + id + ", which is at work already");
        } else if (service.durable()) {
            listener.note("job " + id + "; flowcut status, pause, resume and cancel take this id");
        } else {
            listener.note("embedded Temporal service: the run ends with this process, finished steps stay in the"
                    + " artifact store, and the same command resumes");
        }
    }

    /** @param own whether this command has started the job, and not joined it */
    private <T> Optional<T> work(
            Opened job, Submission<T> submission, boolean own, FlowCutWorker worker, BooleanSupplier stop) {
        boolean durable = job.service().durable();

        JobWatch watch = new JobWatch(
                job.service(),
                submission.id(),
                job.output().uri(),
                listener,
                job.start().tracker());
        JobResult result =
                new JobResult(job.service(), job.config(), job.storage().files(), tracking, submission.id(), listener);
        try {
            if (watch.await(stop)) {
                worker.beginToClose();
                watch.settle(own);
                return Optional.of(submission.result().apply(result));
            }
        } catch (FlowCutException e) {
            abandon(job, own, worker, watch, JobEnd.failed(e));
            throw e;
        }
        boolean drained =
                worker.drain(Duration.ofSeconds(job.config().worker().gracePeriod())) == FlowCutWorker.Drained.FINISHED;
        abandon(job, own, worker, watch, JobEnd.stopped(Instant.now(), "the command was stopped"));
        if (durable) {
            listener.warn(
                    "job " + submission.id()
                            + " goes on wherever a worker runs; flowcut cancel ends it, and the same command resumes working at it");
        } else {
            listener.note("stopped" + (drained ? "" : " before all running steps had ended")
                    + "; the same command resumes from what is finished");
        }
        return Optional.empty();
    }

    /** A job on the embedded service ends with this process, so nobody else can record that. */
    private static void abandon(Opened job, boolean own, FlowCutWorker worker, JobWatch watch, JobEnd end) {
        if (job.service().durable()) {
            watch.settle(own);
        } else {
            worker.close();
            job.start().abandon(end);
            watch.deliver();
        }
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
}
