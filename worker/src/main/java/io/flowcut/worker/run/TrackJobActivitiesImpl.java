package io.flowcut.worker.run;

import io.flowcut.activities.base.step.ActivityBoundary;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.mlflow.Pushed;
import io.flowcut.mlflow.TrackingException;
import io.flowcut.worker.experiments.RunTracking;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.tracking.TrackJobActivities;
import io.flowcut.workflows.tracking.TrackedJob;
import io.temporal.activity.Activity;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowExecutionDescription;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks a job for {@link TrackJob}. */
public record TrackJobActivitiesImpl(FileSystem files, RunTracking tracking) implements TrackJobActivities {
    private static final Duration RENEWAL = Duration.ofHours(1);
    private static final Logger LOG = LoggerFactory.getLogger(TrackJobActivitiesImpl.class);

    @Override
    public TrackedJob checkJob(TrackedJob job) {
        WorkflowClient client = Activity.getExecutionContext().getWorkflowClient();
        return ActivityBoundary.call(progress -> check(client, job, () -> progress.finished(0)));
    }

    private TrackedJob check(WorkflowClient client, TrackedJob job, Runnable alive) {
        Jobs jobs = new Jobs(client);
        Optional<WorkflowExecutionDescription> described = jobs.lastRun(job.id(), job.firstRun());
        // An outage may outlast the service's retention. The job may then have been one with stages.
        JobKind kind = described.map(run -> JobKind.of(run.getWorkflowType())).orElse(JobKind.SELF_TRAINING);
        Optional<JobEnd> end = described.isPresent()
                ? JobEnd.of(client, described.get())
                : Optional.of(JobEnd.stopped(Instant.now(), "its Temporal service has lost the job"));
        Location folder = Location.of(job.output());
        JobTracker tracker = new JobTracker(client, files, tracking, folder, job.id(), kind, job.firstRun());
        Optional<TrackedJob.Run> run = job.run();
        long renewed = job.renewedMillis();
        String owed = "";
        try {
            if (end.isPresent()) {
                tracker.end(end.get());
                Pushed pushed = tracker.deliver(alive);
                pushed.leftOut().forEach(line -> LOG.warn("job {}: {}", job.id(), line));
                owed = pushed.trouble().orElse("");
            } else {
                if (System.currentTimeMillis() - renewed > RENEWAL.toMillis()) {
                    Claim.ofJob(files, folder, job.firstRun()).ifPresent(claim -> claim.renew(files));
                    renewed = System.currentTimeMillis();
                }
                run = tracker.shows() ? tracker.show(jobs.status(job.id()), run) : run;
            }
        } catch (TrackingException | FlowCutException e) {
            owed = FlowCutException.oneLine(String.valueOf(e.getMessage()));
        }
        long ended = job.endedMillis() > 0
                ? job.endedMillis()
                : end.map(how -> how.time().toEpochMilli()).orElse(0L);
        return new TrackedJob(job.id(), job.firstRun(), job.output(), run, renewed, ended, owed);
    }
}
