package io.flowcut.worker.cli;

import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.experiments.RunTracking;
import io.flowcut.worker.run.ResultJob;
import io.flowcut.worker.run.StopSignal;
import io.flowcut.worker.service.RemoteService;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "result",
        description = {
            "Wait for a job, then write its run.json and its report.",
            "",
            "With --out the labels are copied there first. Ctrl-C ends the waiting; the job goes on."
        },
        footer = {"", "Exit codes: 0 done, 1 failed, 2 usage, 3 done with skipped videos, 130/143 stopped."})
final class ResultCommand extends BaseCommand {
    @Parameters(paramLabel = "JOB", description = "Id of the job, as flowcut submit printed it.")
    private String job;

    @Option(
            names = {"-o", "--out"},
            paramLabel = "DIR",
            description = "Folder to copy the labels to; default: they stay where the workers wrote them.")
    private Optional<String> out = Optional.empty();

    @Option(
            names = "--price",
            paramLabel = "P",
            description = "Hourly price of a worker of the GPU queue; the MLflow run shows what the job costs.")
    private double price;

    @Mixin
    private ConfigOptions config;

    @Mixin
    private OutputOptions output;

    @Mixin
    private TemporalOptions temporal;

    @Override
    public Integer call() {
        FlowCutConfig loaded = config.load(environment());
        StopSignal stop = Signals.install(terminal(), "stopping; the job goes on");
        RunTracking tracking = new RunTracking(environment(), price);
        ProgressDisplay display = new ProgressDisplay(program(), tracking, output.quiet);
        try (RemoteService service = temporal.connect(environment())) {
            ResultJob result = new ResultJob(service, loaded);
            LabelReporter reporter = new LabelReporter(terminal(), tracking, output);
            Optional<Integer> exitCode;
            if (result.learns(job)) {
                require(out.isEmpty(), "--out: the labels of a job that learns a model stay beside that model");
                exitCode = result.awaitLearned(job, display, stop).map(reporter::report);
            } else {
                exitCode = result.finish(job, out, display, stop)
                        .map(labelled -> reporter.report(labelled, loaded.storage()));
            }
            return exitCode.orElseGet(() -> stop.exitCode().orElseThrow());
        } finally {
            tracking.stop();
        }
    }
}
