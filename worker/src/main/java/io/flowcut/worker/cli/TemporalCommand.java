package io.flowcut.worker.cli;

import com.google.common.util.concurrent.Uninterruptibles;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.service.RemoteService;
import io.flowcut.worker.service.ServiceSetup;
import io.flowcut.workflows.error.FlowCutException;
import io.temporal.common.WorkerDeploymentVersion;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "temporal",
        description = "Set up a Temporal service for FlowCut.",
        subcommands = {TemporalCommand.Init.class, TemporalCommand.SetCurrent.class})
final class TemporalCommand extends BaseCommand {
    @Command(
            name = "init",
            description =
                    "Register the search attributes FlowCutDataset, FlowCutStage and FlowCutState in the namespace. It is safe"
                            + " to repeat. Jobs also run without these attributes, but you cannot search by them.")
    static final class Init extends BaseCommand {
        /** It often runs right after the server was started. */
        private static final Duration PATIENCE = Duration.ofMinutes(1);

        @Mixin
        private TemporalOptions temporal;

        @Override
        void execute() {
            long end = System.nanoTime() + PATIENCE.toNanos();
            while (true) {
                try {
                    register();
                    return;
                } catch (FlowCutException e) {
                    if (!RemoteService.mayPass(e) || System.nanoTime() - end > 0) {
                        throw e;
                    }
                    note(e.getMessage() + "; trying again");
                    Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(1));
                }
            }
        }

        private void register() {
            try (RemoteService service = temporal.connect(environment())) {
                List<String> registered = new ServiceSetup(service.client()).registerSearchAttributes();
                String done = registered.isEmpty()
                        ? "all search attributes are already registered"
                        : "registered " + String.join(", ", registered);
                printf("%s in the namespace %s%n", done, service.connection().namespace());
                service.backlogWarning().ifPresent(this::note);
            }
        }
    }

    @Command(
            name = "set-current",
            description =
                    "Make a build the current version of worker.deployment, so that workflows go to its workers. These"
                            + " must be running. Unused versions are removed.")
    static final class SetCurrent extends BaseCommand {
        @Parameters(
                arity = "0..1",
                paramLabel = "BUILD_ID",
                description = "Build id; default: worker.buildId, or that of this program.")
        private String buildId;

        @Mixin
        private ConfigOptions config;

        @Mixin
        private TemporalOptions temporal;

        @Override
        void execute() {
            FlowCutConfig loaded = config.load(environment());
            WorkerDeploymentVersion own = ServiceSetup.version(loaded.worker())
                    .orElseThrow(() -> FlowCutException.config("worker.deployment: is empty; it names the deployment"));
            WorkerDeploymentVersion version =
                    buildId == null ? own : new WorkerDeploymentVersion(own.getDeploymentName(), buildId);
            try (RemoteService service = temporal.connect(environment())) {
                List<String> removed = new ServiceSetup(service.client()).makeCurrent(version);
                String also = removed.isEmpty() ? "" : "; removed " + String.join(", ", removed);
                printf("%s is the current version of %s%s%n", version.getBuildId(), version.getDeploymentName(), also);
            }
        }
    }
}
