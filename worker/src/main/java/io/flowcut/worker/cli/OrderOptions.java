package io.flowcut.worker.cli;

import io.flowcut.worker.jobs.temporal.Executions;
import io.temporal.common.Priority;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Which job's steps go first on a Temporal service. */
final class OrderOptions {
    @Option(
            names = "--priority",
            paramLabel = "1..5",
            description = "Jobs with a lower number run first, regardless of when they were submitted; default: "
                    + Executions.DEFAULT_PRIORITY + ".")
    private Optional<Integer> priority = Optional.empty();

    @Option(
            names = "--fairness-key",
            paramLabel = "TEAM",
            description =
                    "Jobs with the same priority share the workers equally between their keys, regardless of their backlog. A"
                            + " self-hosted Temporal server needs matching.enableFairness for this.")
    private String fairnessKey = "";

    /** Empty where neither option is given, so that a running job keeps what it has. */
    Optional<Priority> order(BaseCommand command) {
        int key = priority.orElse(Executions.DEFAULT_PRIORITY);
        command.require(key >= 1 && key <= 5, "--priority: " + key + " is not allowed; allowed: 1 to 5");
        return priority.isEmpty() && fairnessKey.isEmpty()
                ? Optional.empty()
                : Optional.of(Priority.newBuilder()
                        .setPriorityKey(key)
                        .setFairnessKey(fairnessKey)
                        .build());
    }
}
