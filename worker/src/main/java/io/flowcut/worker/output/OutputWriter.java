package io.flowcut.worker.output;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.ProcessIdentity;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.collection.OutputSnapshot;
import io.flowcut.activities.corrections.CorrectionState;
import io.flowcut.activities.output.FrameRecords;
import io.flowcut.activities.output.GcRoots;
import io.flowcut.activities.output.OutputManifest;
import io.flowcut.activities.output.packed.PackedFolder;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One writer's turn in an output folder. Until it is closed, no other writer on any machine commits there. */
public final class OutputWriter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OutputWriter.class);

    private final Output output;
    private final FileSystem files;
    private final Location root;
    private final GcRoots roots;
    private final Journal journal;
    private final StepProgress progress;
    private final Runnable unlock;
    private final List<Staging> temporary = new ArrayList<>();

    /**
     * A version of the output that is staged with its run.json.
     *
     * @param manifest empty where the store does not know what the labels were made from
     * @param ownFiles as in {@link Commit}, without the manifest
     */
    record Next(Staging staging, Commit.Masks masks, Optional<OutputManifest> manifest, Map<String, String> ownFiles) {}

    private OutputWriter(Output output, Journal journal, StepProgress progress, Runnable unlock) {
        this.output = output;
        this.journal = journal;
        this.progress = progress;
        this.unlock = unlock;
        files = output.storage().files();
        root = output.root();
        roots = new GcRoots(output.storage().artifacts());
    }

    /** Begins the turn of a caller that holds the lock of the folder, and finishes what a dead writer has left. */
    static OutputWriter begin(Output output, StepProgress progress, Runnable unlock) {
        Journal journal = Journal.take(output.storage().files(), output.root(), nameOfLock(output));
        OutputWriter writer = new OutputWriter(output, journal, progress, unlock);
        try {
            writer.recover();
            return writer;
        } catch (RuntimeException | Error e) {
            writer.close();
            throw e;
        }
    }

    /** The lock of an output in S3 lies beside the scratch folder, of which a machine may have several. */
    private static String nameOfLock(Output output) {
        return Sha256.of(
                ProcessIdentity.THIS.place() + " " + (output.root().path().isPresent() ? "" : output.localFolder()));
    }

    private void recover() {
        journal.commit().ifPresent(commit -> {
            new PackedFolder(files, root).tidy();
            carryOut(commit, this::moveRoot);
        });
    }

    Output output() {
        return output;
    }

    StepProgress progress() {
        return progress;
    }

    /** The present version, which stays current until this writer commits. */
    public OutputSnapshot snapshot() {
        return output.snapshot();
    }

    /** An empty folder for the next version, which goes at the end of this turn. So do those that killed writers have left. */
    Staging stage() {
        if (temporary.isEmpty()) {
            files.list(root.resolve(OutputNames.STAGING), left -> {
                if (Staging.isTemporary(left.location())) {
                    files.deleteAll(left.location());
                }
            });
        }
        Staging staging = Staging.temporary(files, root);
        temporary.add(staging);
        return staging;
    }

    /**
     * Makes a staged version the present one. Entering it in the journal decides that. Then its files move, and last the root of the garbage collection.
     *
     * @throws FlowCutException of type Storage when the base is no longer the present version; nothing changes then
     */
    void commit(OutputSnapshot base, Next next) {
        if (!base.isCurrent()) {
            throw FlowCutException.storage(
                    root, "its labels have changed meanwhile, so nothing was written; try again", null);
        }
        Map<String, String> ownFiles = new TreeMap<>(next.ownFiles());
        next.manifest().ifPresent(manifest -> ownFiles.put(OutputNames.RUN, Json.text(manifest)));
        // The manifest of a copy is that of its original, whose root must stay.
        Optional<OutputManifest> own = next.manifest().filter(manifest -> manifest.isOf(root));
        own.ifPresent(manifest -> roots.keepCommitted(manifest, base.manifest()));
        next.manifest().ifPresent(manifest -> stageFrameRecords(base, manifest, next.staging()));
        new ReleasedFiles(output, base, progress, journal::requireHeld).record(next);
        Commit commit = new Commit(
                UUID.randomUUID().toString(),
                next.staging().place().name(),
                next.masks().replaced(),
                next.masks().changed(),
                next.masks().outdated(),
                ownFiles);
        temporary.remove(next.staging());
        journal.enter(commit);
        carryOut(commit, () -> own.ifPresent(roots::moveToCommitted));
    }

    /** Corrections change no record, so their commits leave the file as it is. */
    private void stageFrameRecords(OutputSnapshot base, OutputManifest next, Staging staging) {
        boolean sameVideos = base.manifest().map(OutputManifest::found).equals(Optional.of(next.found()));
        if (!sameVideos || !files.isFile(FrameRecords.in(root))) {
            new FrameRecords(files, root)
                    .stage(files, staging.place(), output.storage().artifacts(), next.found(), progress);
        }
    }

    private void carryOut(Commit commit, Runnable moveRoot) {
        boolean moved = commit.carryOut(files, root, progress, journal::requireHeld);
        moveRoot.run();
        journal.carriedOut();
        // Otherwise a later job may be using the same folder by now.
        if (moved) {
            new Staging(files, root, root.resolve(OutputNames.STAGING).resolve(commit.staging())).delete();
        }
    }

    /** Moves the root of the garbage collection to the published labels, where their writer could not. */
    void moveRoot() {
        OutputManifest.beside(files, root)
                .filter(published -> published.isOf(root))
                .ifPresent(roots::moveTo);
    }

    /** Removes what a job has staged, and lets the garbage collection have its artifacts. */
    void discard(Location staging) {
        new Staging(files, root, staging).discard();
        roots.forgetStaged(root);
    }

    /**
     * Called before a correction is stored. It records which corrections the labels have, if their manifest does not. After a kill, readers could
     * otherwise not tell that the labels lack the new one.
     */
    public void recordCorrections(OutputSnapshot present) {
        if (present.writtenWith().isEmpty() && !present.lacksCorrections() && present.isCurrent()) {
            present.manifest().ifPresent(manifest -> {
                OutputManifest recorded = manifest.withLabels(present.digest(), manifest.references())
                        .withCorrections(CorrectionState.read(files, root).files());
                files.write(root.resolve(OutputNames.RUN), out -> out.write(recorded.json()));
            });
        }
    }

    @Override
    public void close() {
        try (journal) {
            temporary.forEach(Staging::delete);
        } catch (FlowCutException e) {
            LOG.warn("staged files stay until a later run: {}", e.getMessage());
        } finally {
            unlock.run();
        }
    }
}
