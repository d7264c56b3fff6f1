package io.flowcut.workflows.video;

import io.flowcut.workflows.upgrade.Strict;

/**
 * Names a stage of the {@link VideoPlan} in the requests and results of activities.
 *
 * @param queue the task queue of the workers that may run it
 */
public record DeclaredStage(String name, String queue) implements Strict {
    public static DeclaredStage of(VideoPlan.Stage stage) {
        return new DeclaredStage(stage.name(), stage.queue());
    }
}
