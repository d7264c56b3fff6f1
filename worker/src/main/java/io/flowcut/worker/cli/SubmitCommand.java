package io.flowcut.worker.cli;

import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.StorageConfig;
import io.flowcut.worker.jobs.client.Job;
import io.flowcut.worker.jobs.client.LabelJob;
import io.flowcut.worker.jobs.client.LearningJob;
import io.flowcut.worker.jobs.client.Submission;
import io.flowcut.worker.jobs.ownership.JobOutput;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "submit",
        customSynopsis = "flowcut submit INPUT... -o=URI [OPTIONS]",
        description = {
            "Submit a labelling job to the workers of a cluster.",
            "",
            "Prints the job id and exits. The workers (flowcut worker) must be able to access the inputs, the output"
                    + " and storage.uri under the same paths. Submitting the same job again has no effect unless its input files"
                    + " have changed."
        },
        footer = {
            "",
            "flowcut label --help lists the models that some options need.",
            "",
            "Examples:",
            "  flowcut submit /shared/videos --out /shared/labels --set storage.uri=/shared/flowcut",
            "  flowcut status JOB; flowcut result JOB --set storage.uri=/shared/flowcut"
        })
final class SubmitCommand extends BaseCommand {
    @Mixin
    private VideoOptions videos;

    @Option(
            names = {"-o", "--out"},
            required = true,
            paramLabel = "URI",
            description = "Output folder, or s3://bucket/prefix. Only one job can write to it at a time.")
    private String out;

    @Option(
            names = "--again",
            description =
                    "Run a finished job again, or restart a running one whose input files or priority have changed."
                            + " Stored results are reused.")
    private boolean again;

    @Mixin
    private ReplaceOption replace;

    @Mixin
    private AppendOption append;

    @Mixin
    private OrderOptions order;

    @Mixin
    private OutputOptions.Json json;

    @Mixin
    private ConfigOptions config;

    @Mixin
    private TemporalOptions temporal;

    @Override
    void execute() {
        Submitter submitter = new Submitter(this, temporal, order.order(this), json.wanted);
        FlowCutConfig given = config.load(environment(), videos.settings());
        FlowCutConfig loaded = withModel(given, videos.inputs, StorageConfig::shared);
        append.check(this, learns(loaded));
        JobOutput output = JobOutput.of(out);
        String name = videos.name.orElseGet(output::name);
        Job<?> job = learns(loaded)
                ? new LearningJob(videos.inputs, name, out, replace.wanted)
                : append.apply(new LabelJob(videos.inputs, name, replace.wanted, given.pipeline()));
        submitter.submit(job, loaded, out, again ? Submission.Existing.RUN_AGAIN : Submission.Existing.KEEP);

        if (!learns(loaded) && VideoOptions.suggestCompleteLabels(loaded.pipeline())) {
            note(VideoOptions.NOT_EVERY_INSTANCE);
        }
    }
}
