package io.flowcut.workflows.tracking;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.util.Optional;

/**
 * A job, and what is known of it from the last check.
 *
 * @param firstRun the id of its workflow's first run, which tells it from other jobs of the same id
 * @param output URI of its output folder
 * @param run its MLflow run, once a server has that
 * @param renewedMillis when its claim on the output folder was last written, in milliseconds since 1970
 * @param endedMillis when it ended; 0 until then
 * @param owed why MLflow lacks something of it, in one line; else empty
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record TrackedJob(
        String id,
        String firstRun,
        String output,
        Optional<Run> run,
        long renewedMillis,
        long endedMillis,
        String owed) {
    /** @param key its key in the outbox */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Run(String experiment, String key, long startMillis) {}
}
