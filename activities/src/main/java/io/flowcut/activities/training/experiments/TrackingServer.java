package io.flowcut.activities.training.experiments;

import io.flowcut.activities.base.storage.TrackedFiles;
import io.flowcut.mlflow.Tracking;
import java.util.Map;
import java.util.Optional;

/** The tracking server that this process tells of trainings, if any, and what it says of itself there. */
public final class TrackingServer {
    private final Map<String, String> environment;
    private final String version;
    private final String gitCommit;

    record WorkflowRun(String namespace, String id, String runId) {}

    /** @param environment variables to take the server, its credentials and the experiment from */
    public TrackingServer(Map<String, String> environment, String version, String gitCommit) {
        this.environment = Map.copyOf(environment);
        this.version = version;
        this.gitCommit = gitCommit;
    }

    Tracking tracking() {
        return new Tracking(environment, new TrackedFiles(environment));
    }

    String version() {
        return version;
    }

    String gitCommit() {
        return gitCommit;
    }

    /** Page of a workflow, where Temporal's web interface is named by TEMPORAL_UI_URL. */
    Optional<String> workflowPage(WorkflowRun run) {
        return Optional.ofNullable(environment.get("TEMPORAL_UI_URL"))
                .map(base -> base.replaceAll("/+$", "") + "/namespaces/" + run.namespace() + "/workflows/" + run.id()
                        + "/" + run.runId() + "/history");
    }
}
