package io.flowcut.worker.jobs.ownership;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.util.Optional;

/** Another job owns the output folder that a job asks for. */
public final class OutputTaken extends FlowCutException {
    private final String owner;
    private final Optional<String> localJob;

    /**
     * @param owner such as {@code the job 12ab, which has not ended}
     * @param remedy what a user can do who does not want to wait, with its punctuation before it
     * @param localJob the id of the owner, if a command on this machine runs it without a Temporal service
     */
    public OutputTaken(Location folder, String owner, String remedy, Optional<String> localJob) {
        super(ErrorType.CONFIG, folder + ": belongs to " + owner + remedy);
        this.owner = owner;
        this.localJob = localJob;
    }

    /** What the status of a job says that waits for the owner. */
    public String waits() {
        return "waiting for its output folder, which belongs to " + owner;
    }

    /** For a command that would run its job in the folder, where a second one on the same machine is a failure and no wrong usage. */
    public FlowCutException inACommand(Location folder) {
        return localJob.map(job ->
                        FlowCutException.storage(folder, "another run is using this folder: the job " + job, this))
                .orElse(this);
    }
}
