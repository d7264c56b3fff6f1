package io.flowcut.worker.jobs.client;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.mlflow.Pushed;
import io.flowcut.mlflow.TrackingException;
import io.flowcut.worker.experiments.RunTracking;
import io.flowcut.worker.jobs.status.JobStatus;
import io.flowcut.worker.jobs.status.StatusPoller;
import io.flowcut.worker.jobs.temporal.Executions;
import io.flowcut.worker.jobs.temporal.JobHistory;
import io.flowcut.worker.jobs.tracking.RunUpdater;
import io.flowcut.worker.jobs.tracking.TrackJobClient;
import io.flowcut.worker.output.JobKind;
import io.flowcut.worker.service.Pollers;
import io.flowcut.worker.service.StopSignal;
import io.flowcut.worker.service.TemporalService;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FailureCause;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.tracking.TrackJob;
import io.flowcut.workflows.tracking.TrackedJob;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowExecutionDescription;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits for the end of a job in a command, and shows its progress to the user and to MLflow. */
public final class JobWaiter {
    private static final Logger LOG = LoggerFactory.getLogger(JobWaiter.class);
    private static final long LOOK_MILLISECONDS = 50;
    private static final long MLFLOW_NANOSECONDS = TimeUnit.SECONDS.toNanos(30);

    private final TemporalService service;
    private final JobListener listener;
    private final JobKind kind;
    private final RunUpdater updater;
    private final StatusPoller poller;
    private volatile TrackedJob job;
    private CompletableFuture<?> sending = CompletableFuture.completedFuture(null);
    private long nextSending = System.nanoTime();

    /** @param output URI of its folder; empty where the job names none */
    JobWaiter(TemporalService service, String id, String output, JobListener listener, RunUpdater updater) {
        this.service = service;
        this.listener = listener;
        this.updater = updater;
        WorkflowExecutionDescription run = new Executions(service.client()).describe(id);
        kind = JobKind.of(run.getWorkflowType());
        job = TrackedJob.of(id, service.durable() ? Executions.firstRun(run) : "", output, System.currentTimeMillis());
        poller = new StatusPoller(service.client(), id, 0, service.durable());
    }

    /**
     * Waits for a job that this command has not started.
     *
     * @return false when the stop was requested first; the job goes on
     * @throws FlowCutException with the cause of a job that failed
     */
    public static boolean awaitWorkers(
            TemporalService service,
            String id,
            FileSystem files,
            RunTracking tracking,
            JobListener listener,
            StopSignal stop) {
        WorkflowClient client = service.client();
        String output = new JobHistory(client, new Executions(client).describe(id)).sharedOutput();
        JobWaiter waiter = new JobWaiter(service, id, output, listener, new RunUpdater(client, files, tracking));
        try {
            return waiter.await(() -> stop.exitCode().isPresent());
        } finally {
            waiter.settle(/* own= */ false);
        }
    }

    /**
     * @param stop says whether to stop waiting, and throws when this process cannot go on
     * @return whether the job is done; else it is still there
     * @throws FlowCutException with the cause of a failed job
     */
    boolean await(BooleanSupplier stop) {
        CompletableFuture<Object> result = result();
        try {
            while (true) {
                while (!result.isDone()) {
                    if (stop.getAsBoolean()) {
                        return false;
                    }
                    tell();
                    Thread.sleep(LOOK_MILLISECONDS);
                }
                if (!result.isCompletedExceptionally() || !wasReset()) {
                    result.get();
                    return true;
                }
                result = result();
            }
        } catch (ExecutionException e) {
            throw failure(e.getCause() == null ? e : e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while the workflow runs", e);
        } finally {
            listener.ended();
            sending.join();
        }
    }

    /** A stub by id alone asks the run that is at work, also after the workflow continued as new. */
    private CompletableFuture<Object> result() {
        return service.client().newUntypedWorkflowStub(job.id()).getResultAsync(Object.class);
    }

    /** A reset terminates the run that was waited for, and the job goes on in another one. */
    private boolean wasReset() {
        return service.durable()
                && described().filter(run -> run.getCloseTime() == null).isPresent();
    }

    private Optional<WorkflowExecutionDescription> described() {
        return new Executions(service.client()).lastRun(job.id(), job.firstRun());
    }

    /**
     * Once the job has ended, does what {@link TrackJob} would do a moment later, or cannot do without a server or a worker.
     *
     * @param own whether this command has opened the job, and so knows the MLflow server if the job expects one
     */
    void settle(boolean own) {
        warnOfTrouble(() -> {
            if (!service.durable()) {
                // The job has just tried to send its run, and says what is left.
                job.run().ifPresent(updater.run(job, kind)::restoreEnd);
                return Pushed.NOTHING;
            }
            Optional<WorkflowExecutionDescription> ended = described().filter(run -> run.getCloseTime() != null);
            if (ended.isEmpty()) {
                return Pushed.NOTHING;
            }
            Pushed pushed = updater.settle(job, ended, () -> {});
            if (own && pushed.trouble().isEmpty() && !Pollers.hasWorker(service.client(), TaskQueues.CPU)) {
                new TrackJobClient(service.client()).end(job.firstRun());
            }
            return pushed;
        });
    }

    /** Sends what waits of a job that has ended with this process. */
    void deliver() {
        warnOfTrouble(() -> updater.deliver(job, kind, () -> {}));
    }

    private void warnOfTrouble(Supplier<Pushed> sending) {
        UnaryOperator<String> later = trouble -> job.output().isEmpty()
                ? "tracking: " + trouble
                : updater.run(job, kind).later(trouble);
        try {
            sending.get().warning(later).ifPresent(listener::warn);
        } catch (TrackingException | FlowCutException e) {
            listener.warn(later.apply(String.valueOf(e.getMessage())));
        }
    }

    private void tell() {
        long asked = System.currentTimeMillis();
        try {
            poller.poll().ifPresent(status -> tell(status, asked));
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.SERVICE);
            LOG.debug("no progress is known at the moment: {}", e.toString());
        }
    }

    private void tell(JobStatus status, long askedMillis) {
        boolean waiting = status.stage().equals(JobStatus.WAITING);
        if (waiting && !service.durable()) {
            throw FlowCutException.config(
                    "no other worker can join this run, which " + status.message() + "; use a newer FlowCut");
        }
        if (waiting || status.message().isEmpty()) {
            listener.progress(status);
            if (updater.showsProgress(kind)) {
                send(status, askedMillis);
            }
        }
    }

    /** The display does not wait for the server. */
    private void send(JobStatus status, long askedMillis) {
        if (sending.isDone() && System.nanoTime() - nextSending >= 0) {
            nextSending = System.nanoTime() + MLFLOW_NANOSECONDS;
            sending = CompletableFuture.runAsync(
                            () -> job = job.with(updater.show(job, kind, status, askedMillis)),
                            Thread::startVirtualThread)
                    .exceptionally(failure -> {
                        LOG.debug("not shown in MLflow: {}", failure.toString());
                        return null;
                    });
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
