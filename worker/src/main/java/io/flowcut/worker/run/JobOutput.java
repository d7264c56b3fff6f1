package io.flowcut.worker.run;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;

/**
 * The folder that a job's workers write to. A folder belongs to one job: its id lies in {@code .flowcut/job}, and labels of
 * anything else are not written over.
 */
public record JobOutput(Location place) {
    /** The folder that a path or URI names. */
    public static JobOutput of(String out) {
        try {
            return new JobOutput(Location.of(out));
        } catch (FlowCutException e) {
            throw new FlowCutException(ErrorType.CONFIG, "--out: " + e.getMessage(), e);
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
        return job.equals(owner(files, marker()));
    }

    private Location marker() {
        return place.resolve(OutputNames.JOB);
    }

    /** Whether labels lie in it. */
    boolean hasLabels(FileSystem files) {
        return files.stat(place.resolve(OutputNames.ANNOTATIONS)).isPresent();
    }

    /**
     * Looks whether a job may write to the folder.
     *
     * @param earlier tells whether the job of an id is this one before its folder was moved, or before a default changed
     * @throws FlowCutException of type Config when it holds labels of another run
     */
    void check(FileSystem files, String job, Predicate<String> earlier) {
        if (!isOf(files, job) && hasLabels(files) && !earlier.test(owner(files, marker()))) {
            throw new FlowCutException(
                    ErrorType.CONFIG,
                    place
                            + ": holds the labels of another run; name another folder, or give --replace (in a request,"
                            + " \"replace\": true)");
        }
    }

    /** From now on the folder is that of a job. */
    void claim(FileSystem files, String job) {
        files.write(marker(), out -> out.write((job + "\n").getBytes(StandardCharsets.UTF_8)));
    }

    private static String owner(FileSystem files, Location marker) {
        return new String(files.read(marker).orElse(new byte[0]), StandardCharsets.UTF_8).strip();
    }
}
