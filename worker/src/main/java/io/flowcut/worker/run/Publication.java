package io.flowcut.worker.run;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.output.LabelRun;
import io.flowcut.activities.output.RunManifest;
import io.flowcut.activities.output.StagedChanges;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.request.RequestActivities.StagedLabels;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the staged labels of a job to their place, and writes run.json and the report. That changes many files, so a journal lies in the folder meanwhile. If
 * the job dies with its process, the next one to use the folder finishes by the journal, and so finds either the earlier labels or the new ones.
 */
record Publication(StagedLabels labels, Storage storage, FlowCutConfig config) {
    private static final Logger LOG = LoggerFactory.getLogger(Publication.class);

    /** After a failure at any point it can be called again. */
    LabelJob.Labelled process(RunFolder folder, StepProgress progress) {
        OpenedLabels opened = labels.opened();
        DatasetRequest request = opened.request();
        FileSystem files = storage.files();
        Location journal = folder.root().resolve(OutputNames.PUBLISHING);
        String name = Location.of(request.output()).name();
        try (RunFolder.Staging staging = folder.stage(storage, progress)) {
            staging.keep(name);
            staging.changes().ifPresent(changes -> requireBase(changes, folder.root()));
            new JobOutput(folder.root()).mark(files, opened.job(), opened.aliases());
            files.write(journal, out -> out.write(Json.line(labels)));
            staging.publish(labels.result());
            if (name.equals(RequestedLabels.STAGE)
                    && config.storage().uri().isBlank()
                    && !request.config().prompts().learn()) {
                // Only the worker inside flowcut self-train gets a request without a shared store.
                files.write(folder.root().resolve(OutputNames.STORE_ABOVE), out -> {});
            }
            LabelJob.Labelled published = new SummaryWriter(staging, request, config)
                    .write(labels.result(), Instant.ofEpochMilli(opened.startedMillis()), Instant.now());
            files.delete(journal);
            return published;
        }
    }

    /** A review may have changed the labels since the job has built on them. The job then begins again, and takes the edits in. */
    private void requireBase(StagedChanges changes, Location root) {
        String own = labels.result().digest();
        String present = digest(storage.files(), root).orElse("");
        boolean begun =
                present.isEmpty() ? storage.files().isFile(root.resolve(OutputNames.PUBLISHING)) : present.equals(own);
        if (!begun
                && !(present.equals(changes.base())
                        && RunManifest.find(storage.artifacts(), root.uri())
                                .filter(run -> run.digest().equals(own))
                                .isPresent())) {
            throw FlowCutException.lost(root, "its labels have changed while the job was adding to them", null);
        }
    }

    private static Optional<String> digest(FileSystem files, Location root) {
        return LabelRun.find(files, root).map(run -> run.digests().dataset());
    }

    /**
     * Whether the job that wrote a journal at some time may be alive, or will be retried by another worker. The lock of the folder tells that only of a
     * process of this machine.
     */
    private static boolean mayGoOn(FileSystem files, Location root, Instant written) {
        return Claim.all(files, root, file -> false).stream()
                .filter(claim -> !claim.owner().finished() && claim.owner().sinceMillis() <= written.toEpochMilli())
                .anyMatch(claim -> !claim.owner().firstRun().isEmpty()
                        || !(claim.owner().process().isHere() || claim.isOlderThan(OutputOwnership.PROCESS_LEASE)));
    }

    /** Finishes what a killed job has begun in an output folder, if anything. Where that fails, the next job starts from the last labels that were whole. */
    static void finish(Location root, Storage storage, FlowCutConfig config, StepProgress progress) {
        Location journal = root.resolve(OutputNames.PUBLISHING);
        Optional<FileSystem.Entry> written = storage.files().stat(journal);
        if (written.isEmpty() || mayGoOn(storage.files(), root, written.get().modified())) {
            return;
        }
        try (RunFolder folder = RunFolder.openBeforeSteps(root.toString(), config.storage())) {
            CorrectedOutput.read(storage.files(), journal, StagedLabels.class).ifPresent(labels -> {
                if (digest(storage.files(), root)
                        .filter(other -> !other.equals(labels.result().digest()))
                        .isPresent()) {
                    // It was killed before it had changed anything, or other labels have come since.
                    storage.files().delete(journal);
                } else {
                    // Nobody has seen which labels it removes, and the next job replaces its run.json.
                    new Publication(labels, storage, config)
                            .process(folder, progress)
                            .summary()
                            .otherWarnings()
                            .forEach(warning -> LOG.warn("{}: of a killed job: {}", root, warning));
                }
            });
        } catch (FolderInUse e) {
            LOG.debug("the job is alive, and is publishing now", e);
        } catch (FlowCutException e) {
            LOG.warn("{}: the labels of a killed job cannot be put in their place: {}", root, e.getMessage());
        }
    }
}
