package io.flowcut.worker.run;

import io.flowcut.mlflow.TrackingException;
import io.flowcut.worker.service.TemporalService;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FailureCause;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.tracking.TrackedJob;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits for the end of a job in a command, and shows its progress to the user and to MLflow. */
final class JobWatch {
    private static final Logger LOG = LoggerFactory.getLogger(JobWatch.class);
    private static final long LOOK_MILLISECONDS = 50;
    private static final long TICK_NANOSECONDS = TimeUnit.SECONDS.toNanos(1);
    private static final long MLFLOW_NANOSECONDS = TimeUnit.SECONDS.toNanos(30);

    private final TemporalService service;
    private final String id;
    private final Job.Listener listener;
    private final Optional<JobTracker> tracker;
    private CompletableFuture<Optional<TrackedJob.Run>> sending = CompletableFuture.completedFuture(Optional.empty());
    private long nextSending = System.nanoTime();

    /** @param tracker empty where the job names no output folder */
    JobWatch(TemporalService service, String id, Job.Listener listener, Optional<JobTracker> tracker) {
        this.service = service;
        this.id = id;
        this.listener = listener;
        this.tracker = tracker;
    }

    /**
     * @param stop says whether to stop waiting, and throws when this process cannot go on
     * @return whether the job is done; else it is still there
     * @throws FlowCutException with the cause of a failed job
     */
    boolean await(BooleanSupplier stop) {
        // A stub by id alone asks the run that is at work, also after the workflow continued as new.
        CompletableFuture<Object> result =
                service.client().newUntypedWorkflowStub(id).getResultAsync(Object.class);
        long next = System.nanoTime();
        try {
            while (!result.isDone()) {
                if (stop.getAsBoolean()) {
                    return false;
                }
                if (System.nanoTime() - next >= 0) {
                    tell();
                    next = System.nanoTime() + TICK_NANOSECONDS;
                }
                Thread.sleep(LOOK_MILLISECONDS);
            }
            result.get();
            return true;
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

    /** Once a job on a Temporal service has ended, does what {@link TrackJob} would do a moment later, or cannot do without a server. */
    void settle() {
        tracker.ifPresent(job -> deliver(job, () -> {
            Optional<JobEnd> end = job.ended();
            end.ifPresent(job::end);
            return end.isPresent();
        }));
    }

    /** Sends what waits of a job that has ended with this process. */
    void deliver() {
        tracker.ifPresent(job -> deliver(job, () -> true));
    }

    private void deliver(JobTracker job, BooleanSupplier ended) {
        try {
            if (ended.getAsBoolean()) {
                job.deliver(() -> {}).warning(job::later).ifPresent(listener::warn);
            }
        } catch (TrackingException | FlowCutException e) {
            listener.warn(job.later(String.valueOf(e.getMessage())));
        }
    }

    private void tell() {
        JobStatus status;
        try {
            status = new Jobs(service.client()).status(id);
        } catch (FlowCutException e) {
            LOG.debug("no progress is known at the moment: {}", e.toString());
            return;
        }
        boolean waiting = status.stage().equals(JobStatus.WAITING);
        if (waiting && !service.durable()) {
            throw FlowCutException.config(
                    "no other worker can join this run, which " + status.message() + "; use a newer FlowCut");
        }
        if (waiting || status.message().isEmpty()) {
            listener.progress(status);
            tracker.filter(JobTracker::shows).ifPresent(job -> send(job, status));
        }
    }

    /** The display does not wait for the server. */
    private void send(JobTracker job, JobStatus status) {
        if (status.open() && sending.isDone() && System.nanoTime() - nextSending >= 0) {
            nextSending = System.nanoTime() + MLFLOW_NANOSECONDS;
            sending = sending.thenApplyAsync(run -> job.show(status, run)).exceptionally(failure -> {
                LOG.debug("not shown in MLflow: {}", failure.toString());
                return Optional.empty();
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
