package io.flowcut.activities.training.experiments;

import io.flowcut.activities.base.step.JobContext;
import io.flowcut.activities.base.storage.TrackedFiles;
import io.flowcut.mlflow.Tracking;
import java.util.Map;

/** The tracking server that this process tells of trainings, if any, and what it says of itself there. */
public final class TrackingServer {
    private final Map<String, String> environment;
    private final String version;
    private final String gitCommit;

    /** @param environment variables to take the server, its credentials and the experiment from */
    public TrackingServer(Map<String, String> environment, String version, String gitCommit) {
        this.environment = Map.copyOf(environment);
        this.version = version;
        this.gitCommit = gitCommit;
    }

    Tracking tracking() {
        return new Tracking(JobContext.appliedTo(environment), new TrackedFiles(environment));
    }

    String version() {
        return version;
    }

    String gitCommit() {
        return gitCommit;
    }

    Map<String, String> environment() {
        return environment;
    }
}
