package io.flowcut.workflows.tracking;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.upgrade.Added;
import java.util.Optional;

/**
 * A job, and what is known of it from the last check.
 *
 * @param firstRun the id of its workflow's first run, which tells it from other jobs of the same id
 * @param output URI of its output folder; empty where its request names none
 * @param run its MLflow run, once a server has that
 * @param renewedMillis when its claim on the output folder was last written, in milliseconds since 1970
 * @param endedMillis when it ended; 0 until then
 * @param owed why MLflow lacks something of it, in one line; else empty
 * @param askAfterMillis before this time it is not asked for its progress again, since Temporal Cloud bills each query
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record TrackedJob(
        String id,
        String firstRun,
        String output,
        Optional<Run> run,
        long renewedMillis,
        long endedMillis,
        String owed,
        @Added long askAfterMillis) {
    /** A job that has just claimed its folder. */
    public static TrackedJob of(String id, String firstRun, String output, long nowMillis) {
        return new TrackedJob(id, firstRun, output, Optional.empty(), nowMillis, 0, "", 0);
    }

    public TrackedJob with(Optional<Run> known) {
        return new TrackedJob(id, firstRun, output, known, renewedMillis, endedMillis, owed, askAfterMillis);
    }

    /** @param key its key in the outbox */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Run(String experiment, String key, long startMillis) {}
}
