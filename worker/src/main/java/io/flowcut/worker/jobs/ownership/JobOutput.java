package io.flowcut.worker.jobs.ownership;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.output.OutputManifest;
import io.flowcut.activities.output.OverwriteGuard;
import io.flowcut.activities.output.packed.PackedFolder;
import io.flowcut.mlflow.ModelVersion;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The folder that a job's workers write to. The id of the last one lies in {@code .flowcut/job}, and another job
 * replaces its labels only on request. {@link OutputOwnership} keeps two jobs from writing at once.
 */
public record JobOutput(Location place) {
    /** The folder that a path or URI names. */
    public static JobOutput of(String out) {
        try {
            return new JobOutput(Location.of(out));
        } catch (FlowCutException e) {
            throw FlowCutException.config("--out: " + e.getMessage(), e);
        }
    }

    public String uri() {
        String uri = place.uri();
        // A path that is no folder yet would lack the slash at its end, and name another job than later.
        return place.path().isEmpty() || uri.endsWith("/") ? uri : uri + "/";
    }

    /** Last part of the path, as a name for the dataset. */
    public String name() {
        return place.name().isEmpty() ? "dataset" : place.name();
    }

    /** Whether a job's workers wrote to this folder, wherever it lay then. */
    public boolean isOf(FileSystem files, String job) {
        return owners(files).contains(job);
    }

    public boolean hasLabels(FileSystem files) {
        return files.stat(new PackedFolder(files, place).labelFile()).isPresent();
    }

    /** @throws FlowCutException of type BadInput that names the job, where the first labels of this folder are still being made */
    public void requirePublished(FileSystem files) {
        if (files.isFolder(place) && !hasLabels(files)) {
            OutputOwnership.claimant(files, place).ifPresent(job -> {
                throw FlowCutException.badInput(place, "has no labels yet, since the job " + job + " has not finished");
            });
        }
    }

    /**
     * Looks whether a labelling may write to the folder without being told to replace what is there.
     *
     * @param same the requests whose ids name it
     * @throws FlowCutException of type Config when the folder holds labels of another run
     */
    public void requireOwn(Storage storage, List<DatasetRequest> same) {
        new OverwriteGuard(storage.files(), place, /* replace= */ false)
                .requireKept(() -> Optional.of("holds the labels of another run")
                        .filter(any -> hasLabels(storage.files()) && !isOwner(storage, same)));
    }

    /** The owner may have the id that the job had before its folder was moved. */
    private boolean isOwner(Storage storage, List<DatasetRequest> same) {
        List<String> owners = owners(storage.files());
        Predicate<DatasetRequest> owns = request -> owners.contains(WorkflowIds.dataset(request));
        return same.stream().anyMatch(owns)
                || OutputManifest.all(storage.artifacts()).stream()
                        .flatMap(run -> same.stream()
                                .map(one -> one.to(run.name(), of(run.output()).uri())))
                        .anyMatch(owns);
    }

    /** Refuses a training into this folder that would write over the default model which it starts from, and so could not be resumed or repeated. */
    public void checkStart(NetworkConfig network) {
        String weights = network.weights();
        boolean isFolder = weights.contains("/") && !weights.startsWith(ModelVersion.SCHEME);
        if (network.onDinov2()
                && isFolder
                && Location.of(weights).uri().equals(place.resolve("model").uri())) {
            throw FlowCutException.config("network.weights: " + weights
                    + ": training would replace the model that it starts from; choose another output");
        }
    }

    /** Changes whenever a job publishes. */
    public Optional<FileSystem.Entry> lastPublication(FileSystem files) {
        return files.statFile(place.resolve(OutputNames.JOB));
    }

    /** Whether a person has removed videos since the last job. */
    public boolean hasLostVideos(FileSystem files) {
        return OutputManifest.beside(files, place)
                .filter(run -> run.changes().hasRemovalOnRequest())
                .isPresent();
    }

    /** The ids of the last job and of its request. An alias file that does not begin with that job is left over from an earlier one. */
    private List<String> owners(FileSystem files) {
        String owner = read(files, OutputNames.JOB).strip();
        List<String> all = read(files, OutputNames.JOB_ALIASES).lines().toList();
        return all.indexOf(owner) == 0 ? all : List.of(owner);
    }

    private String read(FileSystem files, String name) {
        return new String(files.read(place.resolve(name)).orElse(new byte[0]), StandardCharsets.UTF_8);
    }
}
