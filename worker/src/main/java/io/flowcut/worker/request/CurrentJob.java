package io.flowcut.worker.request;

import io.flowcut.activities.base.step.JobContext;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.training.experiments.TrackedWorkflow;
import io.flowcut.activities.training.experiments.TrackingActivitiesImpl;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.experiments.JobRun;
import io.flowcut.worker.experiments.RunTracking;
import io.flowcut.worker.jobs.opening.Admission;
import io.flowcut.worker.jobs.opening.Opening;
import io.flowcut.worker.jobs.ownership.OutputTaken;
import io.flowcut.worker.jobs.temporal.Executions;
import io.flowcut.worker.jobs.temporal.JobHistory;
import io.flowcut.worker.jobs.tracking.TrackJobClient;
import io.flowcut.worker.output.Claim;
import io.flowcut.worker.output.JobKind;
import io.flowcut.worker.service.EmbeddedService;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.tracking.TrackJob;
import io.flowcut.workflows.tracking.TrackedJob;
import io.flowcut.workflows.upgrade.WrongWorker;
import io.temporal.activity.Activity;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowExecutionDescription;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The job whose activity this thread runs.
 *
 * @param worker how this process works
 */
record CurrentJob(FlowCutConfig worker, Storage storage, RunTracking tracking) {
    private static final Logger LOG = LoggerFactory.getLogger(CurrentJob.class);

    /**
     * Opens the request and admits the job, unless a command, a self-training or an earlier attempt has admitted it. A request that cannot be opened is
     * tracked too, so that it has a failed run.
     *
     * @param read checks the request, and writes nothing
     */
    <T> T open(Supplier<Opening<T>> read) {
        WorkflowClient client = Activity.getExecutionContext().getWorkflowClient();
        if (EmbeddedService.serves(client)) {
            return read.get().open();
        }
        Executions jobs = new Executions(client);
        WorkflowExecutionDescription job =
                jobs.describe(TrackingActivitiesImpl.currentWorkflow().id());
        if (jobs.isStage(job)) {
            return read.get().open();
        }
        try {
            Opening<T> opening = read.get();
            try (Admission admission = new Admission(worker, storage, opening.folder(), client, tracking, LOG::info)) {
                return admission.admit(job, opening.lookUp());
            } catch (OutputTaken e) {
                // The workflow offers the step again after a timer, so the wait takes no slot that the owner may need.
                throw opening.waitsForOwner() ? WrongWorker.failure(e.waits()) : e;
            }
        } catch (FlowCutException e) {
            String output = new JobHistory(client, job).sharedOutput();
            new TrackJobClient(client)
                    .start(
                            TrackedJob.of(job.getExecution().getWorkflowId(), Executions.firstRun(job), output, 0),
                            Optional.of(JobContext.current().orElseGet(() -> tracking.contextOf("", "", ""))));
            throw e;
        }
    }

    /** The MLflow run of the job. */
    JobRun run(JobKind kind, Location folder) {
        boolean durable = !EmbeddedService.serves(Activity.getExecutionContext().getWorkflowClient());
        Optional<TrackedWorkflow> workflow =
                Optional.of(TrackingActivitiesImpl.currentWorkflow()).filter(any -> durable);
        return tracking.of(storage.files(), folder, kind.verb, workflow);
    }

    /** Notes that the job has written all that it will, so that a local command need not wait for {@link TrackJob}. */
    void finish(Location folder) {
        WorkflowClient client = Activity.getExecutionContext().getWorkflowClient();
        if (!EmbeddedService.serves(client)) {
            TrackedWorkflow run = TrackingActivitiesImpl.currentWorkflow();
            new Executions(client)
                    .find(run.id(), run.runId())
                    .flatMap(job -> Claim.ofJob(storage.files(), folder, Executions.firstRun(job)))
                    .ifPresent(claim ->
                            Claim.write(storage.files(), folder, claim.owner().asFinished()));
        }
    }
}
