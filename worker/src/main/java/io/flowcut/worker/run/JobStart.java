package io.flowcut.worker.run;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.output.KeptInputs;
import io.flowcut.activities.output.StagingFolder;
import io.flowcut.activities.training.experiments.TrackingActivitiesImpl;
import io.flowcut.activities.training.experiments.WorkflowRun;
import io.flowcut.mlflow.TrackingException;
import io.flowcut.worker.experiments.RunTracking;
import io.flowcut.worker.service.EmbeddedService;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.assembly.AssemblyRequest;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.tracking.TrackedJob;
import io.temporal.activity.Activity;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowExecutionDescription;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What every job does around the start of its workflow, whether a command or an application starts it: it claims its output folder, begins its MLflow run, and is handed
 * to {@link TrackJob}. Closing this frees the folder, unless a job on a Temporal service has it by then.
 */
public final class JobStart implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(JobStart.class);

    private final Storage storage;
    private final Location folder;
    private final WorkflowClient client;
    private final RunTracking tracking;
    private final Consumer<String> notes;
    private Optional<OutputOwnership> ownership = Optional.empty();
    private Optional<Claim> claim = Optional.empty();

    JobStart(Storage storage, Location folder, WorkflowClient client, RunTracking tracking, Consumer<String> notes) {
        this.storage = storage;
        this.folder = folder;
        this.client = client;
        this.tracking = tracking;
        this.notes = notes;
    }

    /**
     * Does all that for the workflow of this thread's activity, unless a command, a self-training or an earlier attempt has done it.
     *
     * @param open reads the request, and may write to the folder
     */
    public static <T> T ofActivity(Storage storage, Location folder, RunTracking tracking, Supplier<T> open) {
        WorkflowClient client = Activity.getExecutionContext().getWorkflowClient();
        String id = TrackingActivitiesImpl.currentWorkflow().id();
        if (EmbeddedService.serves(client)) {
            return open.get();
        }
        WorkflowExecutionDescription job = new Jobs(client).describe(id);
        if (new Jobs(client).isStage(job)) {
            return open.get();
        }
        storage.check(folder);
        try (JobStart start = new JobStart(storage, folder, client, tracking, LOG::info)) {
            start.claim(id, JobKind.of(job.getWorkflowType()));
            T opened = open.get();
            if (Claim.ofJob(storage.files(), folder, Jobs.firstRun(job)).isEmpty()) {
                start.begin(opened, InputState.of(opened, storage));
            }
            start.handOver(Jobs.firstRun(job));
            return opened;
        }
    }

    /** Notes that the job of this thread's activity has written all that it will, so that a local command need not wait for {@link TrackJob}. */
    public static void finishOfActivity(FileSystem files, Location folder) {
        WorkflowClient client = Activity.getExecutionContext().getWorkflowClient();
        if (!EmbeddedService.serves(client)) {
            WorkflowRun run = TrackingActivitiesImpl.currentWorkflow();
            new Jobs(client)
                    .find(run.id(), run.runId())
                    .flatMap(job -> Claim.ofJob(files, folder, Jobs.firstRun(job)))
                    .ifPresent(claim -> Claim.write(files, folder, claim.owner().asFinished()));
        }
    }

    /**
     * Takes the folder; called before anything is written to it. A further call does nothing.
     *
     * @throws FlowCutException of type Config that names the job which owns it
     */
    void claim(String id, JobKind kind) {
        if (claim.isEmpty()) {
            ownership = Optional.of(new OutputOwnership(storage.files(), folder, client, id, kind));
            claim = Optional.of(ownership.get().take(this::end, notes));
        }
    }

    /** Throws when the folder is no longer this job's. */
    void check() {
        ownership.ifPresent(OutputOwnership::check);
    }

    /**
     * Called when it is certain that a job starts. A training and a self-training begin their runs on a worker, which alone knows whether they resume.
     *
     * @param opened its request, with everything named
     * @param inputs as {@link InputState} gives them
     */
    void begin(Object opened, Map<String, String> inputs) {
        if (opened instanceof OpenedLabels labels) {
            KeptInputs.keep(storage.artifacts(), labels.output(), labels.request());
            StagingFolder.clear(storage.files(), folder);
            if (!labels.untracked()) {
                DatasetRequest request = labels.request();
                // As run.json has it.
                long start = Instant.ofEpochMilli(labels.startedMillis())
                        .truncatedTo(ChronoUnit.SECONDS)
                        .toEpochMilli();
                beginRun(
                        request.name(),
                        start,
                        WorkflowIds.dataset(request.to(request.name(), labels.output())),
                        inputs);
            }
        } else if (opened instanceof AssemblyRequest assembly) {
            beginRun(assembly.name(), System.currentTimeMillis(), WorkflowIds.assembly(assembly), inputs);
        }
    }

    private void beginRun(String name, long startMillis, String request, Map<String, String> inputs) {
        try {
            tracker().begin(name, startMillis, Sha256.of(request + new TreeMap<>(inputs)));
        } catch (TrackingException e) {
            notes.accept("tracking: the run has not begun: " + e.getMessage());
        }
    }

    /** Records the end of an earlier job of the same id, which was cancelled to make way for this one. */
    void replace(String firstRun) {
        Claim.ofJob(storage.files(), folder, firstRun)
                .ifPresent(earlier -> end(earlier, JobEnd.stopped(Instant.now(), "the job was started anew")));
    }

    /** Gives the folder to a job that runs on a Temporal service. */
    void handOver(String firstRun) {
        Claim.Owner owner = claim.orElseThrow().owner().startedAs(firstRun);
        claim = Optional.of(Claim.write(storage.files(), folder, owner));
        close();
        new Jobs(client)
                .track(new TrackedJob(
                        owner.job(), firstRun, folder.uri(), Optional.empty(), System.currentTimeMillis(), 0, ""));
    }

    JobTracker tracker() {
        return tracker(claim.orElseThrow());
    }

    private JobTracker tracker(Claim of) {
        Claim.Owner owner = of.owner();
        return new JobTracker(
                client, storage.files(), tracking, of.folder(), owner.job(), owner.kind(), owner.firstRun());
    }

    /** Records the end of a job that does not outlive this process, and removes what it has staged. */
    void abandon(JobEnd end) {
        try {
            check();
            StagingFolder.clear(storage.files(), folder);
            end(claim.orElseThrow(), end);
        } catch (FlowCutException e) {
            LOG.info("what was staged stays until the next job: {}", e.getMessage());
        }
    }

    private void end(Claim of, JobEnd end) {
        try {
            tracker(of).end(of, end);
        } catch (TrackingException | FlowCutException e) {
            // A full disk, for one, is already the cause that the user is told.
            LOG.info("the end of {} is not recorded: {}", of.owner().job(), e.getMessage());
        }
    }

    @Override
    public void close() {
        ownership.ifPresent(OutputOwnership::close);
    }
}
