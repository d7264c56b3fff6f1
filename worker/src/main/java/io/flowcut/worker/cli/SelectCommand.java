package io.flowcut.worker.cli;

import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.jobs.client.SelectionJob;
import io.flowcut.worker.jobs.client.Submission;
import io.flowcut.worker.output.Output;
import io.flowcut.workflows.api.SelectRequest;
import io.flowcut.workflows.api.SelectResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "select",
        customSynopsis = "flowcut select INPUT... -o=DIR [OPTIONS]",
        description = {
            "Choose the clips that are worth labelling in raw footage.",
            "",
            "Scans all footage cheaply, and chooses diverse clips, first by their moving objects and then by their"
                    + " scenes. Writes clips.csv (best clip first), report.html and scan.parquet. Pass clips.csv to label,"
                    + " submit, predict or self-train. Scans are stored, so running it again into the same folder decodes only"
                    + " new footage."
        },
        footer = {
            "",
            "Examples:",
            "  flowcut select recordings/ --clips 500 --seconds 3 --out chosen",
            "  flowcut label chosen/clips.csv --out labels",
            "  flowcut select recordings/ --clips 100 --unlike labels --out chosen",
            "  flowcut select recordings/ --clips 100 --model models:/forklifts@champion --out next",
            "",
            "Exit codes: 0 done, 1 failed, 2 usage, 3 done with skipped videos, 130/143 stopped."
        })
final class SelectCommand extends BaseCommand {
    @Parameters(arity = "1..*", paramLabel = "INPUT", description = VideoOptions.INPUTS)
    private List<String> inputs;

    @Option(
            names = {"-o", "--out"},
            required = true,
            paramLabel = "DIR",
            description = "Folder for the list, the report and the table, or s3://bucket/prefix.")
    private String out;

    @Option(
            names = "--clips",
            paramLabel = "N",
            description = "Number of clips; default: " + SelectRequest.DEFAULT_CLIPS + ".")
    private Optional<Integer> clips = Optional.empty();

    @Option(
            names = "--seconds",
            paramLabel = "S",
            description = "Clip length in seconds, unless the shot is shorter; default: "
                    + (int) SelectRequest.DEFAULT_SECONDS + ".")
    private Optional<Double> seconds = Optional.empty();

    @Option(
            names = "--unlike",
            paramLabel = "OUTPUT",
            description = "Choose clips that differ from the videos in this output folder of flowcut label.")
    private Optional<String> unlike = Optional.empty();

    @Option(
            names = {"-m", "--model"},
            paramLabel = "MODEL",
            description =
                    "Choose first the clips in which this model is probably wrong: motion without a detection, detections that come"
                            + " and go, and uncertain scores. It may be any model that flowcut predict accepts.")
    private Optional<String> model = Optional.empty();

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "Name of the MLflow run; default: the name of the output folder.")
    private Optional<String> name = Optional.empty();

    @Option(names = "--detach", description = Submitter.DETACH)
    private boolean detach;

    @Mixin
    private FootageOptions footage;

    @Mixin
    private ReplaceOption replace;

    @Mixin
    private OrderOptions order;

    @Mixin
    private ConfigOptions config;

    @Mixin
    private OutputOptions output;

    @Mixin
    private TemporalOptions temporal;

    @Override
    public Integer call() {
        SelectionJob job = new SelectionJob(
                new SelectRequest(inputs, out, clips, seconds, unlike, Map.of(), name, replace.wanted));
        List<String> assignments = new ArrayList<>(footage.settings());
        model.ifPresent(named -> assignments.add("prediction.model=" + MethodOptions.forAllWorkers(named)));
        FlowCutConfig loaded = withModel(
                config.load(environment(), assignments),
                inputs,
                storage -> detach ? storage.shared() : Output.store(storage, out));
        if (detach) {
            new Submitter(this, temporal, order.order(this), output.json)
                    .submit(job, loaded, out, Submission.Existing.RUN_AGAIN);
            return ExitCode.DONE;
        }
        SelectResult result = run(job, loaded, out, temporal.services(environment()), order.order(this), output);
        return new SelectionReporter(terminal(), output).report(result);
    }
}
