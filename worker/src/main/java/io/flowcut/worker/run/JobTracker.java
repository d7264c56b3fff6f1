package io.flowcut.worker.run;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.training.experiments.OutputOutbox;
import io.flowcut.activities.training.experiments.WorkflowRun;
import io.flowcut.mlflow.Pushed;
import io.flowcut.mlflow.TrackingEvent.RunEnded;
import io.flowcut.mlflow.TrackingEvent.RunStarted;
import io.flowcut.mlflow.TrackingException;
import io.flowcut.worker.experiments.JobRuns;
import io.flowcut.worker.experiments.RunTracking;
import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.tracking.TrackedJob;
import io.temporal.client.WorkflowClient;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.lang3.StringUtils;

/**
 * Tells MLflow what only an observer of a job knows: how far it is, and how it ended where it could not say so itself. {@link TrackJob} does that on a worker, and so does a
 * command that watches, which may be the only one to know the server.
 */
final class JobTracker {
    private final WorkflowClient client;
    private final FileSystem files;
    private final RunTracking tracking;
    private final Location folder;
    private final String id;
    private final JobKind kind;
    private final Optional<WorkflowRun> workflow;
    private final JobRuns runs;

    /** @param firstRun empty where no Temporal service keeps the job */
    JobTracker(
            WorkflowClient client,
            FileSystem files,
            RunTracking tracking,
            Location folder,
            String id,
            JobKind kind,
            String firstRun) {
        this.client = client;
        this.files = files;
        this.tracking = tracking;
        this.folder = folder;
        this.id = id;
        this.kind = kind;
        workflow = Optional.of(firstRun)
                .filter(run -> !run.isEmpty())
                .map(run -> new WorkflowRun(client.getOptions().getNamespace(), id, run));
        runs = tracking.of(files, folder, kind == JobKind.SELF_TRAINING);
    }

    JobRuns runs() {
        return runs;
    }

    Optional<WorkflowRun> workflow() {
        return workflow;
    }

    /** @param inputs a digest of all that the job was given */
    void begin(String name, long startMillis, String inputs) {
        runs.begin(started(name, startMillis), inputs);
    }

    private RunStarted started(String name, long startMillis) {
        return tracking.started(
                kind.verb,
                name,
                startMillis,
                Map.of(),
                Map.of(
                        OutputOutbox.OUTPUT_TAG,
                        folder.uri(),
                        OutputOutbox.DESCRIPTION_TAG,
                        output(),
                        "flowcut.dataset",
                        name));
    }

    private String output() {
        return "The output folder is " + Markdown.longCode(folder.toString()) + ".";
    }

    /** Whether there is anything to show. A training sends its curves itself. */
    boolean shows() {
        return runs.hasServer() && kind != JobKind.TRAINING;
    }

    /**
     * Sends the counts of a job to its run, and returns that run.
     *
     * @param known what the last call returned, which saves reading the outbox
     * @throws TrackingException when the server does not take them
     */
    Optional<TrackedJob.Run> show(JobStatus status, Optional<TrackedJob.Run> known) {
        JobStatus.Videos videos = status.videos();
        Map<String, Number> metrics = new LinkedHashMap<>();
        Map<String, String> tags = new HashMap<>();
        if (kind == JobKind.LABELLING) {
            if (videos == null || (status.open() && videos.done() == videos.total())) {
                // The final counts may be on their way, and must not be overtaken.
                return known;
            }
            metrics.putAll(counts(status, videos));
            String verdict = "**%s:** %s, %d skipped."
                    .formatted(
                            StringUtils.capitalize(status.state()),
                            Markdown.share(videos.done(), videos.total(), "video"),
                            videos.failed());
            tags.putAll(runs.described(verdict + "\n\n" + output(), workflow));
        } else if (kind == JobKind.SELF_TRAINING && status.total() > 0) {
            metrics.put("progress/" + status.stage() + "/" + status.unit(), status.done());
        }
        Optional<TrackedJob.Run> run = known.or(runs::open);
        if (run.isPresent()
                && (known.isEmpty() || runs.show(run.get(), tags, metrics).isEmpty())) {
            Optional<String> trouble = runs.pushTop().trouble();
            if (runs.show(run.get(), tags, metrics).isEmpty()) {
                throw new TrackingException(trouble.orElse("the server does not have the run"));
            }
        }
        return run;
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

    /** Ends the runs that a job has left open, and frees its folder. */
    void end(Claim claim, JobEnd end) {
        try {
            runs.end(
                    started(new JobOutput(folder).name(), claim.owner().sinceMillis()),
                    new RunEnded(end.status(), end.time().toEpochMilli()),
                    end.cause(),
                    workflow);
        } catch (TrackingException e) {
            // A damaged outbox must not block the folder.
            files.delete(claim.file());
            throw e;
        }
        files.delete(claim.file());
    }

    /** The same for a job on a Temporal service, unless that was done. Without its claim, open runs are those of a later job. */
    void end(JobEnd end) {
        workflow.flatMap(run -> Claim.ofJob(files, folder, run.runId())).ifPresent(claim -> end(claim, end));
    }

    /** Asks the Temporal service whether the job has ended. */
    Optional<JobEnd> ended() {
        return workflow.flatMap(run -> new Jobs(client).lastRun(id, run.runId()))
                .flatMap(run -> JobEnd.of(client, run));
    }

    /** Sends all that waits, where a server is named. */
    Pushed deliver(Runnable alive) {
        return runs.hasServer() ? runs.push(alive) : Pushed.NOTHING;
    }

    /** What a user is told of a trouble that has left something in the outbox. */
    String later(String trouble) {
        return OutputOutbox.later(trouble, folder);
    }
}
