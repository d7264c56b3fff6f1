package io.flowcut.worker.jobs.client;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.models.runtime.DeviceWatch;
import io.flowcut.activities.output.OutputFormat;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.experiments.RunTracking;
import io.flowcut.worker.jobs.opening.Admission;
import io.flowcut.worker.jobs.ownership.JobOutput;
import io.flowcut.worker.jobs.ownership.OutputOwnership;
import io.flowcut.worker.jobs.ownership.OutputTaken;
import io.flowcut.worker.jobs.temporal.JobEnd;
import io.flowcut.worker.output.Output;
import io.flowcut.worker.output.Publication;
import io.flowcut.worker.service.FlowCutWorker;
import io.flowcut.worker.service.Pipeline;
import io.flowcut.worker.service.Pipeline.Steps;
import io.flowcut.worker.service.StopSignal;
import io.flowcut.worker.service.TemporalService;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.select.OpenedSelection;
import io.temporal.common.Priority;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts the public workflow of a {@link Job} for a command. It either leaves the job to the workers of a service, or runs a worker in this process until the job ends.
 */
public record JobLauncher(Supplier<TemporalService> services, RunTracking tracking, JobListener listener) {

    /** @param videos 0 where the workers find them */
    public record Submitted(String id, int videos, Submission.State state, String output) {}

    /**
     * Gives a job to the workers of a Temporal service, and leaves it to them.
     *
     * @param order which job's steps go first; empty where the user has not said
     */
    public Submitted submit(
            Job<?> job, FlowCutConfig config, String out, Optional<Priority> order, Submission.Existing existing) {
        Instant started = Instant.now();
        LocalProgress local = new LocalProgress(listener::note);
        JobOutput output = new JobOutput(Output.root(out));
        try (TemporalService service = services.get();
                Storage storage = new Storage(config.storage().shared());
                Admission admission =
                        new Admission(config, storage, output.place(), service.client(), tracking, listener::note)) {
            admission.checkAccess();
            JobSession session = new JobSession(
                    config,
                    service,
                    Optional.empty(),
                    storage,
                    output,
                    admission,
                    local.progress(),
                    started,
                    listener::note);
            Submission<?> submission =
                    prepare(job, session, local, new StopSignal()).orElseThrow();
            Submission.State state = new WorkflowStarter(session, submission, order).submit(existing);
            int videos = submission.opened() instanceof OpenedLabels labels
                    ? labels.request().videos()
                    : submission.opened() instanceof OpenedSelection selection
                            ? selection.choice().orElseThrow().inputs()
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
            Job<T> job,
            FlowCutConfig config,
            String out,
            Optional<Priority> order,
            Pipeline pipeline,
            StopSignal stop) {
        Instant started = Instant.now();
        LocalProgress local = new LocalProgress(listener::note);
        JobOutput output = new JobOutput(Output.root(out));
        AtomicReference<@Nullable String> diskFull = new AtomicReference<>();
        if (output.place().path().isPresent()) {
            // The admission checks this too, but only after the log in the folder has been opened.
            OutputFormat.requireSupported(DiskFiles.FAST, output.place());
        }
        Path own = Output.localFolder(job.folder(out), config.storage()).resolve(OutputNames.OWN);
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
                Admission admission =
                        new Admission(config, storage, output.place(), service.client(), tracking, listener::note);
                Steps steps = pipeline.open(storage, config);
                FlowCutWorker worker =
                        new FlowCutWorker(service, config.worker(), steps, admission.jobs(), diskFull::set)) {
            admission.checkAccess();
            // Before the folder is claimed, since a cancelled job that still owns it needs a worker to end.
            worker.start();
            JobSession session = new JobSession(
                    config,
                    service,
                    Optional.of(steps),
                    storage,
                    output,
                    admission,
                    local.progress(),
                    started,
                    listener::note);
            Submission<T> submission = prepare(job, session, local, stop).orElse(null);
            if (submission == null) {
                listener.note("stopped before the job had begun");
                return Optional.empty();
            }
            Submission.State state =
                    new WorkflowStarter(session, submission, order).submit(Submission.Existing.RUN_AGAIN);
            if (!free) {
                listener.opened(own);
            }
            announce(service, submission.id(), state);
            return work(session, submission, state == Submission.State.STARTED, worker, () -> {
                failIfFull(diskFull.get());
                failIfDeviceFailed();
                admission.check();
                // A job that ends with this process finishes replacing the earlier labels.
                boolean publishing = !service.durable()
                        && submission.opened() instanceof OpenedLabels labels
                        && Publication.hasBegun(labels);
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
            Job<T> job, JobSession first, LocalProgress local, StopSignal stop) {
        for (JobSession next = first; ; next = next.startingNow()) {
            JobSession session = next;
            try {
                return Optional.of(local.during("preparing", () -> job.submission(session)));
            } catch (OutputTaken e) {
                if (!job.waitsForOwner()) {
                    throw e;
                }
                if (!session.admission().awaitTurn(e, stop)) {
                    return Optional.empty();
                }
            }
        }
    }

    private void announce(TemporalService service, String id, Submission.State state) {
        if (state == Submission.State.RUNNING) {
            listener.note("resuming job " + id + ", which is already running");
        } else if (service.durable()) {
            listener.note("job " + id + "; flowcut status, pause, resume and cancel take this id");
        } else {
            listener.note("embedded Temporal service: the run ends with this process, finished steps stay in the"
                    + " artifact store, and the same command resumes");
        }
    }

    /** @param own whether this command has started the job, and not joined it */
    private <T> Optional<T> work(
            JobSession session, Submission<T> submission, boolean own, FlowCutWorker worker, BooleanSupplier stop) {
        boolean durable = session.service().durable();

        JobWaiter waiter = new JobWaiter(
                session.service(),
                submission.id(),
                session.output().uri(),
                listener,
                session.admission().updater());
        ResultReader result = new ResultReader(
                session.service(), session.config(), session.storage().files(), tracking, submission.id(), listener);
        try {
            if (waiter.await(stop)) {
                worker.beginToClose();
                waiter.settle(own);
                return Optional.of(submission.result().apply(result));
            }
        } catch (FlowCutException e) {
            abandon(session, own, worker, waiter, JobEnd.failed(e));
            throw e;
        }
        boolean drained =
                worker.drain(Duration.ofSeconds(session.config().worker().gracePeriod()))
                        == FlowCutWorker.Drained.FINISHED;
        abandon(session, own, worker, waiter, JobEnd.stopped(Instant.now(), "the command was stopped"));
        if (durable) {
            listener.warn("job " + submission.id()
                    + " continues on any running worker; use flowcut cancel to end it, or repeat this"
                    + " command to resume it here");
        } else {
            listener.note("stopped" + (drained ? "" : " before all running steps had ended")
                    + "; the same command resumes from what is finished");
        }
        return Optional.empty();
    }

    /** A job on the embedded service ends with this process, so nobody else can record that. */
    private static void abandon(JobSession session, boolean own, FlowCutWorker worker, JobWaiter waiter, JobEnd end) {
        if (session.service().durable()) {
            waiter.settle(own);
        } else {
            worker.close();
            session.admission().abandon(end);
            waiter.deliver();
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
            String remedy = "; after you free some space, the same command resumes from what is finished";
            throw new FlowCutException(ErrorType.STORAGE, message + remedy);
        }
    }
}
