package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.AnyFiles;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.StorageConfig;
import io.flowcut.worker.experiments.RunTracking;
import io.flowcut.worker.jobs.client.JobWaiter;
import io.flowcut.worker.jobs.client.ResultReader;
import io.flowcut.worker.output.JobKind;
import io.flowcut.worker.service.RemoteService;
import io.flowcut.worker.service.StopSignal;
import io.flowcut.workflows.api.SelfTrainResult;
import io.flowcut.workflows.training.TrainingResult;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "result",
        description = {
            "Wait for a job, and print its result.",
            "",
            "Jobs finish whether or not you run this command, and Ctrl-C only stops the waiting. If the workers have"
                    + " no MLflow server, this command uploads the run. For a training job, it also prints the registered model"
                    + " version if MLFLOW_TRACKING_URI is set."
        },
        footer = {
            "",
            "Exit codes: 0 done, 1 failed, 2 usage, 3 done with skipped videos, 5 the model failed its check, 130/143 stopped."
        })
final class ResultCommand extends BaseCommand {
    @Parameters(paramLabel = "JOB", description = "The job id that flowcut submit or --detach printed.")
    private String job;

    @Option(
            names = {"-o", "--out"},
            paramLabel = "DIR",
            description = "Also copy the labels to this folder.")
    private Optional<String> out = Optional.empty();

    @Option(
            names = "--price",
            paramLabel = "P",
            description = "Hourly price of a GPU worker, used to log the cost of the job to MLflow.")
    private double price;

    @Mixin
    private ReplaceOption replace;

    @Mixin
    private ConfigOptions config;

    @Mixin
    private OutputOptions output;

    @Mixin
    private TemporalOptions temporal;

    @Override
    public Integer call() {
        refuseIf(out.isEmpty(), "without --out", "--replace");
        FlowCutConfig loaded = config.load(environment());
        StopSignal stop = Signals.install(terminal(), "stopping; the job keeps running");
        RunTracking tracking = new RunTracking(environment(), price);
        ProgressDisplay display = new ProgressDisplay(program(), output.quiet);
        try (RemoteService service = temporal.connect(environment());
                AnyFiles files = new AnyFiles(loaded.storage().options(""))) {
            ResultReader result = new ResultReader(service, loaded, files, tracking, job, display);
            refuseIf(
                    result.kind() != JobKind.LABELLING,
                    "on this job; it copies only the labels of a job that learns no model",
                    "--out");
            refuseIf(
                    result.kind() != JobKind.LABELLING && result.kind() != JobKind.SELF_TRAINING,
                    "on a job that labels nothing",
                    "--price");
            boolean done = JobWaiter.awaitWorkers(service, job, files, tracking, display, stop);
            return done ? report(result, loaded.storage()) : stop.exitCode().orElseThrow();
        }
    }

    private int report(ResultReader result, StorageConfig storage) {
        return switch (result.kind()) {
            case SELECTING -> new SelectionReporter(terminal(), output).report(result.selected());
            case LABELLING -> reporter(output).report(result.labelled(out, replace.wanted));
            case ASSEMBLING -> {
                new DatasetReporter(terminal(), output).report(result.output(), result.assembled());
                yield ExitCode.DONE;
            }
            case TRAINING -> {
                TrainingResult trained = result.trained();
                yield new TrainingReporter(terminal(), output)
                        .report(trained, result.rounds(), tracking().registered(trained.modelUri(), storage));
            }
            case SELF_TRAINING -> {
                SelfTrainResult made = result.selfTrained();
                // A model that learns from a few frames is compared with nothing.
                yield made.comparison().file().isEmpty()
                        ? reporter(output).report(result.learned())
                        : new SelfTrainingReporter(terminal(), output)
                                .report(
                                        made,
                                        tracking().registered(made.training().model(), storage));
            }
        };
    }
}
