package io.flowcut.worker.jobs.client;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.output.OverwriteGuard;
import io.flowcut.mlflow.TrackingException;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.experiments.JobRun;
import io.flowcut.worker.experiments.LabellingRun;
import io.flowcut.worker.experiments.RunTracking;
import io.flowcut.worker.jobs.opening.Admission;
import io.flowcut.worker.jobs.ownership.JobOutput;
import io.flowcut.worker.jobs.temporal.Executions;
import io.flowcut.worker.jobs.temporal.JobHistory;
import io.flowcut.worker.jobs.tracking.RunUpdater;
import io.flowcut.worker.output.JobKind;
import io.flowcut.worker.output.Journal;
import io.flowcut.worker.output.LabelsAtRisk;
import io.flowcut.worker.output.Output;
import io.flowcut.worker.output.Publication;
import io.flowcut.worker.output.SummaryReader;
import io.flowcut.worker.report.OutputSummary;
import io.flowcut.worker.service.TemporalService;
import io.flowcut.workflows.api.LabelResult;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.RequestActivities.StagedLabels;
import io.temporal.client.WorkflowExecutionDescription;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Brings the labels of a finished job to the folder in which a command wants them, and completes their MLflow run there. */
record LabelDelivery(
        TemporalService service,
        FlowCutConfig config,
        FileSystem files,
        RunTracking tracking,
        String id,
        JobListener listener) {
    private static final Logger LOG = LoggerFactory.getLogger(LabelDelivery.class);

    /** @param copy folder, or {@code s3://bucket/prefix}, that the labels are copied to, or were moved to */
    LabelJob.Labelled deliver(Optional<String> copy, boolean replace) {
        StagedLabels labels = new JobHistory(service.client(), run()).labels();
        Location written = Location.of(labels.opened().output());
        Location wanted = copy.map(Output::root).orElse(written);
        if (!files.isFile(wanted.resolve(OutputNames.SUMMARY)) && Journal.isIn(files, wanted)) {
            // Another writer is replacing the labels, or was killed while it did.
            Output.openStorage(config, wanted.toString()).close();
        }
        Optional<OutputSummary> present = summary(wanted);
        Optional<OutputSummary> published = present.filter(found ->
                Publication.areOf(labels, found.startedAt(), found.digests().dataset()));
        String report = wanted.resolve(OutputNames.REPORT).toString();
        if (published.isEmpty()
                && wanted.equals(written)
                && present.filter(found -> isLater(found, labels)).isPresent()) {
            if (present.get().appended() == null) {
                throw FlowCutException.badInput(written, "holds the labels of a later job");
            }
            listener.note(written + ": later jobs have added to it, so its run.json and report describe those jobs");
            OutputSummary own = SummaryReader.ofEarlierJob(present.get(), labels, result(), ended());
            return new LabelJob.Labelled(own, report, wanted, Optional.empty());
        }
        LocalProgress local = new LocalProgress(listener::note);
        OutputSummary summary = published.orElseGet(
                () -> local.during("publishing", () -> copy(labels, wanted, replace, local.progress())));
        Optional<String> page = labels.opened().untracked()
                ? Optional.empty()
                : track(wanted, summary, published.isEmpty() || !wanted.equals(written));
        return new LabelJob.Labelled(summary, report, wanted, page);
    }

    private static boolean isLater(OutputSummary found, StagedLabels job) {
        return Instant.parse(found.startedAt()).toEpochMilli() > job.opened().startedMillis();
    }

    private Instant ended() {
        return Objects.requireNonNull(run().getCloseTime());
    }

    /** Copies the labels of the job, and writes their run.json and their report beside them. */
    private OutputSummary copy(StagedLabels labels, Location wanted, boolean replace, StepProgress progress) {
        Location written = Location.of(labels.opened().output());
        if (!new JobOutput(written).hasLabels(files)) {
            throw gone(written);
        }
        if (wanted.equals(written)) {
            throw FlowCutException.badInput(written, "has no run.json of this job; submit the job again with --again");
        }
        try (Storage storage = new Storage(config.storage().shared());
                Admission admission =
                        new Admission(config, storage, wanted, service.client(), tracking, listener::note)) {
            Output output = new Output(config, wanted.toString(), storage);
            storage.check(wanted);
            admission.claim(id, JobKind.LABELLING);
            Output source = new Output(config, written.toString(), storage);
            OverwriteGuard guard = new OverwriteGuard(files, wanted, replace);
            guard.requireAbsent(LabelsAtRisk.FILES);
            guard.requireAbsent(LabelsAtRisk.masksOf(source.snapshot().idsInTheFiles().stream()));

            OutputSummary summary = Publication.copy(source, output, labels, ended(), progress);
            // An evaluation of the copy belongs to the job's run too.
            files.list(
                    written.resolve(OutputNames.TRACKING),
                    file -> files.copy(
                            file.location(), wanted.resolve(file.location().in(written))));
            return summary;
        }
    }

    static FlowCutException gone(Location folder) {
        return FlowCutException.badInput(
                folder, "the job's labels are no longer there; pass their location with --out");
    }

    /**
     * Adds to the MLflow run what only this process knows, and returns its page.
     *
     * @param unseen whether the run may be missing or unsent in this folder
     */
    private Optional<String> track(Location folder, OutputSummary summary, boolean unseen) {
        JobRun run = new RunUpdater(service.client(), files, tracking)
                .run(id, service.durable() ? Executions.firstRun(run()) : "", JobKind.LABELLING, folder);
        if (!service.durable()) {
            // On a Temporal service, this process has just tried again, and said what is left.
            result().warnings().stream()
                    .filter(warning -> !summary.briefWarnings().contains(warning))
                    .forEach(listener::warn);
        }
        try {
            if (unseen) {
                run.finished(new LabellingRun(summary, folder)).ifPresent(listener::warn);
            }
            if (tracking.price() > 0) {
                run.priced(summary.gpu().cost(tracking.price()));
                if (tracking.hasServer()) {
                    run.deliver(() -> {}).warning(run::later).ifPresent(listener::warn);
                }
            }
            return tracking.hasServer() ? run.page() : Optional.empty();
        } catch (TrackingException e) {
            LOG.info("the page of the run is not known: {}", e.getMessage());
            return Optional.empty();
        }
    }

    private Optional<OutputSummary> summary(Location folder) {
        return SummaryReader.read(files, folder);
    }

    private WorkflowExecutionDescription run() {
        return new Executions(service.client()).describe(id);
    }

    private LabelResult result() {
        return new Executions(service.client()).result(id, LabelResult.class);
    }
}
