package io.flowcut.worker.jobs.opening;

import io.flowcut.activities.base.step.JobContext;
import io.flowcut.activities.base.storage.AccessCheck;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.output.KeptInputs;
import io.flowcut.activities.output.OutputFormat;
import io.flowcut.mlflow.TrackingException;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.experiments.RunTracking;
import io.flowcut.worker.jobs.inputs.InputState;
import io.flowcut.worker.jobs.ownership.OutputOwnership;
import io.flowcut.worker.jobs.ownership.OutputTaken;
import io.flowcut.worker.jobs.temporal.Executions;
import io.flowcut.worker.jobs.temporal.JobEnd;
import io.flowcut.worker.jobs.tracking.RunUpdater;
import io.flowcut.worker.jobs.tracking.TrackJobClient;
import io.flowcut.worker.output.Claim;
import io.flowcut.worker.output.JobKind;
import io.flowcut.worker.output.Output;
import io.flowcut.worker.service.StopSignal;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.assembly.AssemblyRequest;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.select.OpenedSelection;
import io.flowcut.workflows.tracking.TrackJob;
import io.flowcut.workflows.tracking.TrackedJob;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowExecutionDescription;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admits a job. This is what every job does around the start of its workflow, whether a command or an application starts it: it tests its permissions, claims its output folder, begins its
 * MLflow run, and is handed to {@link TrackJob}. Closing this frees the folder, unless a job on a Temporal service has it by then.
 */
public final class Admission implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Admission.class);

    private final Storage storage;
    private final Location folder;
    private final Output output;
    private final WorkflowClient client;
    private final RunTracking tracking;
    private final RunUpdater updater;
    private final Consumer<String> notes;
    private final Set<String> jobs = ConcurrentHashMap.newKeySet();
    private Optional<OutputOwnership> ownership = Optional.empty();
    private Optional<Claim> claim = Optional.empty();
    private String lastWait = "";

    /** @param config how this process works */
    public Admission(
            FlowCutConfig config,
            Storage storage,
            Location folder,
            WorkflowClient client,
            RunTracking tracking,
            Consumer<String> notes) {
        this.storage = storage;
        this.folder = folder;
        output = new Output(config, folder.toString(), storage);
        this.client = client;
        this.tracking = tracking;
        this.notes = notes;
        updater = new RunUpdater(client, storage.files(), tracking);
    }

    /** Takes all steps for a job that an application has started, and opens its request once it owns the folder. */
    public <T> T admit(WorkflowExecutionDescription job, Supplier<T> open) {
        String id = job.getExecution().getWorkflowId();
        String firstRun = Executions.firstRun(job);
        checkAccess();
        claim(id, JobKind.of(job.getWorkflowType()));
        T opened = open.get();
        prepareFolder(opened);
        if (Claim.ofJob(storage.files(), folder, firstRun).isEmpty()) {
            beginRun(opened, InputState.of(opened, storage));
        }
        JobContext context = JobContext.current().orElseGet(this::context);
        if (JobContext.current().isEmpty()) {
            new Executions(client).tell(id, context);
        }
        handOver(firstRun, Optional.of(context));
        return opened;
    }

    /** @throws FlowCutException when the job would lack a permission in its store or its output folder, or that folder has a newer format */
    public void checkAccess() {
        storage.check(folder);
        OutputFormat.requireSupported(storage.files(), folder);
        AccessCheck.ofJob(storage, folder);
    }

    /** What will hold for all steps of a job that this process opens on a Temporal service. */
    public JobContext context() {
        ArtifactStore store = storage.artifacts();
        return tracking.contextOf(store.location().toString(), store.id(), folder.uri());
    }

    /** The ids of this job, and of a cancelled one that has to end before this one can begin. They become known while the folder is claimed. */
    public Set<String> jobs() {
        return jobs;
    }

    /**
     * Takes the folder; called before anything is written to it. A further call does nothing.
     *
     * @throws OutputTaken that names the job which owns it
     */
    public void claim(String id, JobKind kind) {
        if (claim.isEmpty()) {
            jobs.add(id);
            ownership = Optional.of(new OutputOwnership(storage.files(), folder, client, id, kind));
            claim = Optional.of(ownership.get().take(new Predecessors(), notes));
        }
    }

    private final class Predecessors implements OutputOwnership.Rivals {
        @Override
        public void ended(Claim of, JobEnd end) {
            release(of, () -> updater.end(of, end));
        }

        @Override
        public void copied(Claim of) {
            release(of, () -> updater.removeCopy(of));
        }

        @Override
        public void cancelled(String job) {
            jobs.add(job);
        }
    }

    /**
     * Waits until the folder may be free, after {@link #claim} or what followed it has found it taken.
     *
     * @return false when the stop was requested first
     */
    public boolean awaitTurn(OutputTaken refusal, StopSignal stop) {
        if (!refusal.waits().equals(lastWait)) {
            lastWait = refusal.waits();
            notes.accept(lastWait);
        }
        OutputOwnership asked = ownership.orElseThrow();
        asked.close();
        claim = Optional.empty();
        try {
            do {
                // Of two jobs that wait, one asks first.
                if (stop.await(ThreadLocalRandom.current().nextLong(1000, 3000))) {
                    return false;
                }
            } while (asked.isSurelyTaken());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
        // This job may get another id, and the old one may be that of another user's job by then.
        jobs.clear();
        return true;
    }

    /** Throws when the folder is no longer this job's. */
    public void check() {
        ownership.ifPresent(OutputOwnership::check);
    }

    /**
     * Called when it is certain that a job starts.
     *
     * @param opened its request, with everything named
     * @param inputs as {@link InputState} gives them
     */
    public void begin(Object opened, Map<String, String> inputs) {
        prepareFolder(opened);
        beginRun(opened, inputs);
    }

    private void prepareFolder(Object opened) {
        if (opened instanceof OpenedLabels labels) {
            KeptInputs.keep(storage.artifacts(), labels.output(), labels.request());
            output.clearJobs();
        } else if (opened instanceof OpenedSelection selection) {
            KeptInputs.keep(storage.artifacts(), selection.output(), selection.manifest());
        }
    }

    /** A training and a self-training begin their runs on a worker, which alone knows whether they resume. */
    private void beginRun(Object opened, Map<String, String> inputs) {
        if (opened instanceof OpenedLabels labels && !labels.untracked()) {
            DatasetRequest request = labels.request();
            // As run.json has it.
            long start = Instant.ofEpochMilli(labels.startedMillis())
                    .truncatedTo(ChronoUnit.SECONDS)
                    .toEpochMilli();
            beginRun(request.name(), start, WorkflowIds.dataset(request.to(request.name(), labels.output())), inputs);
        } else if (opened instanceof OpenedSelection selection) {
            beginRun(selection.name(), selection.startedMillis(), WorkflowIds.selection(selection), inputs);
        } else if (opened instanceof AssemblyRequest assembly) {
            beginRun(assembly.name(), System.currentTimeMillis(), WorkflowIds.assembly(assembly), inputs);
        }
    }

    private void beginRun(String name, long startMillis, String request, Map<String, String> inputs) {
        Claim.Owner owner = claim.orElseThrow().owner();
        try {
            updater.run(owner.job(), owner.firstRun(), owner.kind(), folder)
                    .begun(name, startMillis, Sha256.of(request + new TreeMap<>(inputs)));
        } catch (TrackingException e) {
            notes.accept("tracking: the run has not begun: " + e.getMessage());
        }
    }

    /** Records the end of an earlier job of the same id, which was cancelled to make way for this one. */
    public void replace(String firstRun) {
        JobEnd end = JobEnd.stopped(Instant.now(), "the job was restarted");
        Claim.ofJob(storage.files(), folder, firstRun)
                .ifPresent(earlier -> release(earlier, () -> updater.end(earlier, end)));
    }

    /**
     * Gives the folder to a job that runs on a Temporal service.
     *
     * @param context empty where another process has opened the job
     */
    public void handOver(String firstRun, Optional<JobContext> context) {
        Claim.Owner owner = claim.orElseThrow().owner().startedAs(firstRun);
        claim = Optional.of(Claim.write(storage.files(), folder, owner));
        close();
        new TrackJobClient(client)
                .start(TrackedJob.of(owner.job(), firstRun, folder.uri(), System.currentTimeMillis()), context);
    }

    public RunUpdater updater() {
        return updater;
    }

    /** Records the end of a job that does not outlive this process, and removes what it has staged. */
    public void abandon(JobEnd end) {
        try {
            check();
            output.clearJobs();
            Claim own = claim.orElseThrow();
            release(own, () -> updater.end(own, end));
        } catch (FlowCutException e) {
            LOG.info("what was staged stays until the next job: {}", e.getMessage());
        }
    }

    private static void release(Claim of, Runnable release) {
        try {
            release.run();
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
