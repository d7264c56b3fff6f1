package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.mlflow.Pushed;
import io.flowcut.mlflow.TrackingException;
import io.flowcut.worker.config.StorageConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "tracking",
        description = "Send runs to an MLflow server that does not have them yet.",
        subcommands = TrackingCommand.Push.class)
final class TrackingCommand extends BaseCommand {
    @Command(
            name = "push",
            description = {
                "Send the tracked runs of an output folder to the MLflow server that MLFLOW_TRACKING_URI names.",
                "",
                "Runs are kept in OUT/.flowcut/tracking until a server has them; pushing twice is harmless. Any machine that can read the folder can push it."
            })
    static final class Push extends BaseCommand {
        @Parameters(
                paramLabel = "OUT",
                description =
                        "Output folder of a labelling, an assembly, a training or a self-training, or s3://bucket/prefix.")
        private String out;

        @Mixin
        private ConfigOptions config;

        @Override
        void execute() {
            StorageConfig storage = config.load(environment()).storage();
            try {
                Pushed pushed = tracking().push(Location.of(out), storage);
                int runs = pushed.pages().size();
                printf("sent %d events of %d runs%n", pushed.events(), runs);
                terminal().warn(pushed.leftOut());
                if (pushed.trouble().isPresent()) {
                    throw new TrackingException("not sent: " + pushed.trouble().get());
                }
            } catch (TrackingException e) {
                throw new FlowCutException(ErrorType.TRACKING, String.valueOf(e.getMessage()), e);
            }
        }
    }
}
