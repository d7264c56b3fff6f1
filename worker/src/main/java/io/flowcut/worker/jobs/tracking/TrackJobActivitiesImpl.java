package io.flowcut.worker.jobs.tracking;

import io.flowcut.activities.base.step.ActivityBoundary;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.mlflow.Pushed;
import io.flowcut.mlflow.TrackingException;
import io.flowcut.worker.experiments.RunTracking;
import io.flowcut.worker.jobs.status.JobStatus;
import io.flowcut.worker.jobs.status.StatusPoller;
import io.flowcut.worker.jobs.status.StatusReader;
import io.flowcut.worker.jobs.temporal.Executions;
import io.flowcut.worker.output.JobKind;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.tracking.TrackJob;
import io.flowcut.workflows.tracking.TrackJobActivities;
import io.flowcut.workflows.tracking.TrackedJob;
import io.temporal.activity.Activity;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowExecutionDescription;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The activity of {@link TrackJob}. It renews the claim of a running job and shows its counts in MLflow, and settles a job that has ended. */
public final class TrackJobActivitiesImpl implements TrackJobActivities {
    /** How long {@link TrackJob} finally waits for each query. */
    private static final Duration OF_A_QUERY = Duration.ofSeconds(25);

    /** Less than the time between two checks, so each of them renews the claim. */
    private static final Duration RENEWAL = Duration.ofSeconds(20);

    private static final Logger LOG = LoggerFactory.getLogger(TrackJobActivitiesImpl.class);

    private final FileSystem files;
    private final Map<String, String> environment;

    /** @param environment variables to take the tracking server from */
    public TrackJobActivitiesImpl(FileSystem files, Map<String, String> environment) {
        this.files = files;
        this.environment = environment;
    }

    @Override
    public TrackedJob checkJob(TrackedJob job) {
        WorkflowClient client = Activity.getExecutionContext().getWorkflowClient();
        return ActivityBoundary.call(progress -> check(client, job, () -> progress.finished(0)));
    }

    private TrackedJob check(WorkflowClient client, TrackedJob job, Runnable alive) {
        RunUpdater updater = new RunUpdater(client, files, new RunTracking(environment));
        Optional<WorkflowExecutionDescription> described = new Executions(client).lastRun(job.id(), job.firstRun());
        Optional<Instant> closed = described.isPresent()
                ? Optional.ofNullable(described.get().getCloseTime())
                : Optional.of(job.endedMillis() > 0 ? Instant.ofEpochMilli(job.endedMillis()) : Instant.now());
        String owed;
        try {
            if (closed.isEmpty()) {
                return checkRunning(client, updater, job, described.orElseThrow());
            }
            Pushed pushed = updater.settle(job, described, alive);
            pushed.leftOut().forEach(line -> LOG.warn("job {}: {}", job.id(), line));
            owed = pushed.trouble().orElse("");
        } catch (TrackingException | FlowCutException e) {
            owed = FlowCutException.oneLine(String.valueOf(e.getMessage()));
        }
        long ended = closed.map(Instant::toEpochMilli).orElse(0L);
        return new TrackedJob(job.id(), job.firstRun(), job.output(), job.run(), job.renewedMillis(), ended, owed, 0);
    }

    private TrackedJob checkRunning(
            WorkflowClient client, RunUpdater updater, TrackedJob job, WorkflowExecutionDescription described) {
        long now = System.currentTimeMillis();
        long renewed = job.renewedMillis();
        if (now - renewed > RENEWAL.toMillis()) {
            updater.claim(job).ifPresent(claim -> claim.renew(files));
            renewed = now;
        }
        JobKind kind = JobKind.of(described.getWorkflowType());
        Optional<TrackedJob.Run> run = job.run();
        long askAfter = job.askAfterMillis();
        String owed = job.owed();
        if (updater.showsProgress(kind) && now >= askAfter) {
            StatusReader reader = new StatusReader(client, described, 0, StatusReader.Detail.BRIEF);
            JobStatus status = reader.status();
            Duration age = Duration.ofSeconds((long) status.seconds());
            askAfter = now
                    + StatusPoller.pause(reader.queries(), reader.isLarge(), age, OF_A_QUERY)
                            .toMillis();
            try {
                run = updater.show(job, kind, status, now);
                owed = "";
            } catch (TrackingException e) {
                owed = FlowCutException.oneLine(String.valueOf(e.getMessage()));
            }
        }
        return new TrackedJob(job.id(), job.firstRun(), job.output(), run, renewed, 0, owed, askAfter);
    }
}
