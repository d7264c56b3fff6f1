package io.flowcut.worker.run;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.output.RunManifest;
import io.flowcut.activities.output.packed.PackedFolder;
import io.flowcut.mlflow.ModelVersion;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/**
 * The folder that a job's workers write to. The id of the last one lies in {@code .flowcut/job}, and another job
 * replaces its labels only on request. {@link OutputOwnership} keeps two jobs from writing at once.
 */
public record JobOutput(Location place) {
    /** What a job does about the labels of another run in its folder. */
    public enum OtherLabels {
        REFUSE,
        REPLACE;

        /** As {@code --replace} or a request says. */
        public static OtherLabels of(boolean replace) {
            return replace ? REPLACE : REFUSE;
        }
    }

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
    boolean isOf(FileSystem files, String job) {
        return job.equals(owner(files));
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
     * Looks whether a job may write to the folder.
     *
     * @throws FlowCutException of type Config when it holds labels of another run
     */
    void check(Storage storage, DatasetRequest request, OtherLabels others) {
        if (others == OtherLabels.REFUSE && hasLabels(storage.files()) && !isOwner(storage, request)) {
            throw FlowCutException.config(place
                    + ": holds the labels of another run; name another folder, or give --replace (in a request,"
                    + " \"replace\": true)");
        }
    }

    /** The owner may have the id that the job had before a default changed, or before its folder was moved. */
    private boolean isOwner(Storage storage, DatasetRequest request) {
        String owner = owner(storage.files());
        return Stream.of(request.config(), request.config().withEarlierDefaults())
                .map(config -> request.of(request.manifest(), request.videos(), config))
                .anyMatch(one -> owner.equals(WorkflowIds.dataset(one))
                        || RunManifest.all(storage.artifacts()).stream()
                                .anyMatch(run -> owner.equals(WorkflowIds.dataset(
                                        one.to(run.name(), of(run.output()).uri())))));
    }

    /** Refuses a training into this folder that would write over the default model which it starts from, and so could not be resumed or repeated. */
    public void checkStart(NetworkConfig network) {
        String weights = network.weights();
        boolean isFolder = weights.contains("/") && !weights.startsWith(ModelVersion.SCHEME);
        if (network.onDinov2()
                && isFolder
                && Location.of(weights).uri().equals(place.resolve("model").uri())) {
            throw FlowCutException.config("network.weights: " + weights
                    + ": the training would replace the model that it starts from; choose another output");
        }
    }

    /** From now on the folder is that of a job. */
    void mark(FileSystem files, String job) {
        files.write(place.resolve(OutputNames.JOB), out -> out.write((job + "\n").getBytes(StandardCharsets.UTF_8)));
    }

    String owner(FileSystem files) {
        return new String(files.read(place.resolve(OutputNames.JOB)).orElse(new byte[0]), StandardCharsets.UTF_8)
                .strip();
    }
}
