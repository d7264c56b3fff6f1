package io.flowcut.workflows.upgrade;

import io.temporal.workflow.Workflow;

/**
 * Version markers whose old branches are gone. A few must still be recorded where the last release recorded them: without the marker its workers
 * would silently take the old branch, and each call lets other workflow threads run, which decides the order of commands in its histories.
 */
public final class VersionMarkers {
    private VersionMarkers() {}

    public static void record(String change) {
        Workflow.getVersion(change, 1, 1);
    }
}
