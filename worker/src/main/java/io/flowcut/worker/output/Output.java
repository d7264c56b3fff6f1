package io.flowcut.worker.output;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.AnyFiles;
import io.flowcut.activities.base.storage.DiskErrors;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.SharedFolders;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StorageOptions;
import io.flowcut.activities.collection.OutputSnapshot;
import io.flowcut.activities.output.GcRoots;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.OutputFormat;
import io.flowcut.activities.output.OutputManifest;
import io.flowcut.activities.output.RecordedFiles;
import io.flowcut.activities.output.StagingFolder;
import io.flowcut.activities.output.StoredOutput;
import io.flowcut.activities.output.packed.PackedFolder;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.StorageConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.SelfTrainStage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The output folder of a labelling, on a disk or in S3. Anybody may take a snapshot of it, and writers take turns. */
public final class Output {
    /** How long a command waits for another writer. */
    public static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final Logger LOG = LoggerFactory.getLogger(Output.class);

    private final FlowCutConfig config;
    private final Location root;
    private final Storage storage;

    /**
     * @param config how this process works
     * @param out a folder, or {@code s3://bucket/prefix}
     */
    public Output(FlowCutConfig config, String out, Storage storage) {
        this.config = config;
        this.root = root(out);
        this.storage = storage;
    }

    /** The folder that a path or URI names, as an absolute path. */
    public static Location root(String out) {
        Location given = Location.of(out);
        return given.path()
                .map(path -> Location.of(path.toAbsolutePath().normalize()))
                .orElse(given);
    }

    /**
     * The configured store, or else that of an output folder. The stages of a self-training, and the predictions of a comparison, share the store of the folder above them.
     *
     * @param out a folder, or {@code s3://bucket/prefix}
     */
    public static StorageOptions store(StorageConfig config, String out) {
        Location folder = Location.of(out);
        List<String> stages =
                List.of(SelfTrainStage.LABEL.folder(), SelfTrainStage.PREDICT.folder(), SelfTrainStage.COPY);
        if (config.uri().isBlank()
                && (stages.contains(folder.name()) || folder.name().startsWith(OutputNames.PREDICTIONS_OF))) {
            try (AnyFiles files = new AnyFiles(config.options(""))) {
                if (files.stat(folder.resolve(OutputNames.STORE_ABOVE)).isPresent()) {
                    return config.options(defaultStore(folder.parent().toString()));
                }
            }
        }
        return config.options(defaultStore(out));
    }

    /** Where the store lies that an output folder has of its own. */
    public static String defaultStore(String out) {
        return root(out) + "/" + OutputNames.ARTIFACTS;
    }

    /**
     * Opens the store of an output folder that has labels, and finishes the commit of a writer that was killed there.
     *
     * @throws FlowCutException of type BadInput when a folder of this machine is not the output of a labelling job, or when the format is newer than this
     *     program. Nothing is created in the folder then
     */
    public static Storage openStorage(FlowCutConfig config, String out) {
        Path folder = Location.of(out).path().orElse(null);
        if (folder != null
                && !Files.isRegularFile(folder.resolve(OutputNames.SUMMARY))
                && !Journal.isIn(DiskFiles.FAST, Location.of(folder))
                && !StoredOutput.isOutdated(DiskFiles.FAST, Location.of(folder))) {
            throw FlowCutException.badInput(out, "no run.json there; expected the output folder of flowcut label");
        }
        try (AnyFiles files = new AnyFiles(config.storage().options(""))) {
            OutputFormat.requireSupported(files, root(out));
        }
        Storage storage = new Storage(store(config.storage(), out));
        new Output(config, out, storage).settle(StepProgress.UNSHOWN);
        return storage;
    }

    /**
     * Makes the folder of this machine that stands for an output, and returns it. For an output in S3, it has the log and a copy of the report.
     *
     * @throws FlowCutException when it cannot be written
     */
    public static Path localFolder(String out, StorageConfig config) {
        Location root = root(out);
        Path local = root.path().orElseGet(() -> config.runFolder(Sha256.of(root.toString())));
        if (Files.exists(local) && !Files.isDirectory(local)) {
            throw FlowCutException.storage(out, "is a file, not a folder", null);
        }
        try {
            SharedFolders.create(local.resolve(OutputNames.OWN));
        } catch (IOException e) {
            throw DiskErrors.failure(Location.of(local), e);
        }
        return local;
    }

    Path localFolder() {
        return localFolder(root.toString(), config.storage());
    }

    public Location root() {
        return root;
    }

    Storage storage() {
        return storage;
    }

    FlowCutConfig config() {
        return config;
    }

    /** Reads the present version. */
    public OutputSnapshot snapshot() {
        return new OutputSnapshot(storage.files(), storage.artifacts(), root);
    }

    /** The settings that some labels were made with, beside those of this process. */
    public FlowCutConfig settingsOf(OutputSnapshot labels) {
        return config.with(
                ConfigLoader.ofRun(labels.summary().config().sections()).pipeline());
    }

    /**
     * Waits for the turn to commit, or to store a correction.
     *
     * @throws FolderInUse when another writer is still at work at the end of the patience
     */
    public OutputWriter write(Duration patience) {
        return write(patience, StepProgress.UNSHOWN);
    }

    /** Waits for the turn of the job that owns the folder. Every other writer needs it only for one commit. */
    OutputWriter writeAsOwner(StepProgress progress) {
        return write(ChronoUnit.FOREVER.getDuration(), progress);
    }

    private OutputWriter write(Duration patience, StepProgress progress) {
        return FolderInUse.waitingFor(patience, () -> {
            FolderLock lock = new FolderLock(root, localFolder());
            try {
                return OutputWriter.begin(this, progress, lock::close);
            } catch (RuntimeException | Error e) {
                lock.close();
                throw e;
            }
        });
    }

    /**
     * Gives a reader whole labels. It finishes the commit of a writer that was killed, and waits for one that is replacing the labels now. Where that fails, the reader
     * finds what is missing.
     */
    public void settle(StepProgress progress) {
        FileSystem files = storage.files();
        if (!Journal.isIn(files, root)) {
            return;
        }
        boolean whole = files.isFile(root.resolve(OutputNames.SUMMARY))
                || !files.isFile(new PackedFolder(files, root).labelFile());
        try {
            write(whole ? Duration.ZERO : PATIENCE, progress).close();
        } catch (FolderInUse e) {
            LOG.debug("the writer is alive", e);
        } catch (FlowCutException e) {
            LOG.warn("{}: the labels of a killed run cannot be put in their place: {}", root, e.getMessage());
        }
    }

    /** Replaces the report with a changed one. */
    public void changeReport(UnaryOperator<String> change) {
        FileSystem files = storage.files();
        try (OutputWriter writer = write(PATIENCE)) {
            Location staging = writer.stage().place();
            String page =
                    new String(files.read(root.resolve(OutputNames.REPORT)).orElseThrow(), StandardCharsets.UTF_8);
            new OutputFolder(files, staging.uri()).write(OutputNames.REPORT, change.apply(page));
            RecordedFiles labels = RecordedFiles.ofLabels(files, root, "", () -> {});
            labels.expect(RecordedFiles.stagedIn(files, staging, staging), path -> OutputNames.REPORT);
            labels.put(List.of(OutputNames.REPORT));
            labels.finish();
        }
    }

    /** For the job that has just claimed the folder, or is giving it up: finishes any commit, and removes what jobs have staged and not committed. */
    public void clearJobs() {
        FileSystem files = storage.files();
        List<Location> left = new ArrayList<>();
        files.list(root.resolve(OutputNames.STAGING), entry -> left.add(entry.location()));
        left.removeIf(folder -> !StagingFolder.isOfAJob(folder));
        if (!left.isEmpty()
                || OutputManifest.beside(files, root)
                        .filter(new GcRoots(storage.artifacts())::lagBehind)
                        .isPresent()) {
            try (OutputWriter writer = writeAsOwner(StepProgress.UNSHOWN)) {
                writer.moveRoot();
                left.forEach(writer::discard);
            }
        }
    }

    /**
     * Removes what a job has staged. If its commit is decided, that is carried out instead.
     *
     * @throws FolderInUse while another writer is at work, which may be one that publishes these labels
     */
    public void discard(Location staging) {
        if (storage.files().isFolder(staging)) {
            try (OutputWriter writer = write(Duration.ZERO)) {
                writer.moveRoot();
                writer.discard(staging);
            }
        }
    }
}
