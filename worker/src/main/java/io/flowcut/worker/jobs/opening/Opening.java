package io.flowcut.worker.jobs.opening;

import io.flowcut.activities.base.storage.Location;
import java.util.function.Supplier;

/**
 * A request that was read and checked. The rest of its opening waits until the job owns its output folder.
 *
 * @param lookUp looks up what the request names, and may write to the folder
 * @param waitsForOwner whether the job waits while another one owns the folder, and is not refused
 */
public record Opening<T>(Location folder, Supplier<T> lookUp, boolean waitsForOwner) {
    public Opening(Location folder, Supplier<T> lookUp) {
        this(folder, lookUp, /* waitsForOwner= */ false);
    }

    /** Returns the request with everything named. */
    public T open() {
        return lookUp.get();
    }
}
