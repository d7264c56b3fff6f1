package io.flowcut.workflows.training;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.temporal.activity.ActivityInterface;
import java.util.Optional;

/** Telling MLflow of a training. */
@ActivityInterface
public interface TrackingActivities {
    /** Whether a training goes on, and how it ended otherwise. */
    enum Stage {
        RUNNING,
        FINISHED,
        FAILED,
        KILLED
    }

    /**
     * A training as far as it is.
     *
     * @param training what was asked for; {@link TrainingRequest#resumeFrom} says how far it is
     * @param cause why there is no model, in one line; empty unless it failed or was killed
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record TrackingRequest(TrainingRequest training, Stage stage, String cause) {}

    /**
     * What the tracking server knows.
     *
     * @param runUrl page of the run; empty when no server is named or it does not answer
     * @param trouble what was not sent and why, in one line
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Tracked(Optional<String> runUrl, Optional<String> trouble) {}

    /**
     * Sends what the tracking server does not have yet. It asks the server for that, so that calls may be left out or
     * repeated. It does not fail when the server is away.
     */
    Tracked bringUpToDate(TrackingRequest request);
}
