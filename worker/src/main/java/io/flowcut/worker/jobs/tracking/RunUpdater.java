package io.flowcut.worker.jobs.tracking;

import io.flowcut.activities.base.step.JobContext;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.ProcessIdentity;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.training.experiments.TrackedWorkflow;
import io.flowcut.mlflow.Pushed;
import io.flowcut.mlflow.Tracking;
import io.flowcut.mlflow.TrackingException;
import io.flowcut.worker.experiments.JobRun;
import io.flowcut.worker.experiments.RunTracking;
import io.flowcut.worker.jobs.status.JobStatus;
import io.flowcut.worker.jobs.temporal.JobEnd;
import io.flowcut.worker.jobs.temporal.JobHistory;
import io.flowcut.worker.output.Claim;
import io.flowcut.worker.output.JobKind;
import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.tracking.TrackJob;
import io.flowcut.workflows.tracking.TrackedJob;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowExecutionDescription;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Tells the {@link JobRun} of a job what the job cannot say itself: how far it is, and how it ended without a result. The job's claim is freed once that end is recorded.
 * {@link TrackJob} does that on a worker, and so does a command that waits for the job, which may be the only one to know the MLflow server.
 */
public final class RunUpdater {

    private final WorkflowClient client;
    private final FileSystem files;
    private final RunTracking tracking;

    public RunUpdater(WorkflowClient client, FileSystem files, RunTracking tracking) {
        this.client = client;
        this.files = files;
        this.tracking = tracking;
    }

    public JobRun run(TrackedJob job, JobKind kind) {
        return run(job.id(), job.firstRun(), kind, Location.of(job.output()));
    }

    /** @param firstRun empty where no Temporal service keeps the job */
    public JobRun run(String id, String firstRun, JobKind kind, Location folder) {
        Optional<TrackedWorkflow> workflow = Optional.of(firstRun)
                .filter(run -> !run.isEmpty())
                .map(run -> new TrackedWorkflow(client.getOptions().getNamespace(), id, run));
        return tracking.of(files, folder, kind.verb, workflow);
    }

    /** A training sends its curves itself. */
    public boolean showsProgress(JobKind kind) {
        return tracking.hasServer() && kind != JobKind.TRAINING;
    }

    /**
     * Sends the counts of a job to its run, and returns that run.
     *
     * @param askedMillis a time before the job was asked for its status
     * @throws TrackingException when the server does not take them
     */
    public Optional<TrackedJob.Run> show(TrackedJob job, JobKind kind, JobStatus status, long askedMillis) {
        // Before its claim, an open run in the folder is that of another job.
        if (!status.open()
                || (job.run().isEmpty()
                        && !job.firstRun().isEmpty()
                        && claim(job).isEmpty())) {
            return job.run();
        }
        Map<String, Number> metrics = new LinkedHashMap<>();
        String done = "";
        if (kind == JobKind.LABELLING) {
            JobStatus.Videos videos = status.videos();
            if (videos == null || videos.done() == videos.total()) {
                // The job may be past the end that its run will have.
                return job.run();
            }
            metrics.putAll(counts(status, videos));
            done = Markdown.share(videos.done(), videos.total(), "video") + ", " + videos.failed() + " skipped.";
        } else if ((kind == JobKind.SELECTING || kind == JobKind.SELF_TRAINING) && status.total() > 0) {
            metrics.put("progress/" + status.stage() + "/" + status.unit(), status.done());
        }
        return run(job, kind).running(new JobRun.Progress(status.state(), done, metrics, askedMillis), job.run());
    }

    private Map<String, Number> counts(JobStatus status, JobStatus.Videos videos) {
        Map<String, Number> metrics = new LinkedHashMap<>(
                Map.of("videos", videos.done() - videos.failed(), "skippedVideos", videos.failed()));
        JobStatus.Gpu gpu = status.gpu();
        if (gpu != null) {
            metrics.put("frames", status.done());
            metrics.putAll(RunTracking.usage(
                    new GpuUse(gpu.seconds(), gpu.frames(), gpu.framesTwice()),
                    tracking.price(),
                    (double) status.done() / status.total()));
        }
        return metrics;
    }

    /**
     * Ends the runs of a job that has ended on a Temporal service, frees its folder, and sends what waits.
     *
     * @param described empty where an outage has outlasted the service's retention
     */
    public Pushed settle(TrackedJob job, Optional<WorkflowExecutionDescription> described, Runnable alive) {
        // A job that is not known any more may have been one with stages.
        JobKind kind = described.map(run -> JobKind.of(run.getWorkflowType())).orElse(JobKind.SELF_TRAINING);
        JobEnd end = described
                .flatMap(run -> JobEnd.of(client, run))
                .orElseGet(() -> JobEnd.stopped(Instant.now(), "its Temporal service has lost the job"));
        if (job.output().isEmpty()
                || described.filter(run -> wasNeverOpened(job, run)).isPresent()) {
            return described.map(run -> neverOpened(job, kind, run, end)).orElse(Pushed.NOTHING);
        }
        // Without its claim, open runs are those of a later job.
        claim(job).ifPresent(claim -> end(claim, end));
        return deliver(job, kind, alive);
    }

    /** Sends what waits of a job that has ended. */
    public Pushed deliver(TrackedJob job, JobKind kind, Runnable alive) {
        JobRun run = run(job, kind);
        if (!tracking.hasServer()) {
            return isExpected() && run.hasUnsent() ? noServer() : Pushed.NOTHING;
        }
        Pushed pushed = run.deliver(alive);
        if (pushed.trouble().isEmpty()) {
            job.run().ifPresent(run::restoreEnd);
        }
        return pushed;
    }

    /** A job that begins again opens its request once more, and a command has claimed the folder for its job. Both have a run in their folder. */
    private boolean wasNeverOpened(TrackedJob job, WorkflowExecutionDescription run) {
        return run.getExecution().getRunId().equals(job.firstRun())
                && !new JobHistory(client, run).wasSubmittedByCommand()
                && JobEnd.failedAtOpening(client, run);
    }

    private Pushed neverOpened(TrackedJob job, JobKind kind, WorkflowExecutionDescription run, JobEnd end) {
        if (!tracking.hasServer()) {
            return isExpected() ? noServer() : Pushed.NOTHING;
        }
        Optional<Location> output =
                Optional.of(job.output()).filter(uri -> !uri.isEmpty()).map(Location::of);
        try (WorkFolder work = new WorkFolder()) {
            return run(job.id(), job.firstRun(), kind, Location.of(work.path()))
                    .neverOpened(output, run.getStartTime().toEpochMilli(), end.event(), end.cause());
        }
    }

    /** Whether whoever opened the job knew an MLflow server. A worker that knows none then leaves the delivery to another one. */
    private static boolean isExpected() {
        return JobContext.current().filter(JobContext::tracked).isPresent();
    }

    private static Pushed noServer() {
        String trouble = "the worker on " + ProcessIdentity.THIS.host() + " has no " + Tracking.URI_VARIABLE;
        return new Pushed(Map.of(), 0, List.of(trouble), List.of());
    }

    /** Ends the runs that the owner of a claim has left open, and frees its folder. */
    public void end(Claim claim, JobEnd end) {
        release(claim, run -> run.ended(claim.owner().sinceMillis(), end.event(), end.cause()));
    }

    /** Removes a claim that came with the copy of a folder. Its job and its runs belong to the original. */
    public void removeCopy(Claim claim) {
        release(claim, JobRun::copied);
    }

    private void release(Claim claim, Consumer<JobRun> last) {
        Claim.Owner owner = claim.owner();
        try {
            last.accept(run(owner.job(), owner.firstRun(), owner.kind(), claim.folder()));
        } catch (TrackingException e) {
            // A damaged outbox must not block the folder.
            files.delete(claim.file());
            throw e;
        }
        files.delete(claim.file());
    }

    Optional<Claim> claim(TrackedJob job) {
        return job.output().isEmpty()
                ? Optional.empty()
                : Claim.ofJob(files, Location.of(job.output()), job.firstRun());
    }
}
