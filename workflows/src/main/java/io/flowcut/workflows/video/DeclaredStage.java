package io.flowcut.workflows.video;

import io.flowcut.workflows.upgrade.Strict;

/**
 * A stage of a proposer that the {@code Plan} does not list. An activity tells the workflow of it, so a new proposer needs no workflow code.
 *
 * @param queue the task queue of the workers that may run it
 */
public record DeclaredStage(String name, String queue) implements Strict {}
