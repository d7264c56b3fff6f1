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
        description = "Upload the runs that are missing on an MLflow server.",
        subcommands = TrackingCommand.Push.class)
final class TrackingCommand extends BaseCommand {
    @Command(
            name = "push",
            description = {
                "Upload the runs of an output folder to the MLflow server in MLFLOW_TRACKING_URI.",
                "",
                "Runs are stored in OUT/.flowcut/tracking until they are uploaded. It is safe to push twice, from any"
                        + " machine that can read the folder."
            })
    static final class Push extends BaseCommand {
        @Parameters(
                paramLabel = "OUT",
                description = "Output folder of label, dataset assemble, train or self-train, or s3://bucket/prefix.")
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
