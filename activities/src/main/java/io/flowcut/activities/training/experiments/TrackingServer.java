package io.flowcut.activities.training.experiments;

import java.util.Map;
import java.util.Optional;

/**
 * The tracking server that this process tells of trainings, if any, and what it says of itself there.
 *
 * @param environment variables to take the server, its credentials and the experiment from
 */
public record TrackingServer(Map<String, String> environment, String version, String gitCommit) {
    record WorkflowRun(String namespace, String id, String runId) {}

    /** Page of a workflow, where Temporal's web interface is named by TEMPORAL_UI_URL. */
    Optional<String> workflowPage(WorkflowRun run) {
        return Optional.ofNullable(environment.get("TEMPORAL_UI_URL"))
                .map(base -> base.replaceAll("/+$", "") + "/namespaces/" + run.namespace() + "/workflows/" + run.id()
                        + "/" + run.runId() + "/history");
    }

    /** The environment may hold secrets. */
    @Override
    public String toString() {
        return "TrackingServer";
    }
}
