package io.flowcut.worker.cli;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.MetricsConfig;
import io.flowcut.worker.config.StorageConfig;
import io.flowcut.worker.observability.Observability;
import io.flowcut.worker.run.Job;
import io.flowcut.worker.run.JobOutput;
import io.flowcut.worker.run.Jobs;
import io.flowcut.worker.run.LabelJob;
import io.flowcut.worker.run.Submissions;
import io.flowcut.worker.service.RemoteService;
import io.flowcut.workflows.Markdown;
import io.temporal.common.Priority;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "submit",
        customSynopsis = "flowcut submit INPUT... -o=URI [OPTIONS]",
        description = {
            "Submit a labelling job to the workers of a cluster.",
            "",
            "Prints the id of the job, and exits. The workers (flowcut worker) must reach the inputs, the output"
                    + " and storage.uri under the same names. Submitting the same job again starts nothing, unless its input"
                    + " files have changed."
        },
        footer = {
            "",
            "flowcut label --help names the models that some options need.",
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
            description = "Folder that the workers write to, or s3://bucket/prefix; one for every job.")
    private String out;

    @Option(
            names = "--again",
            description = "Run a finished job again, or restart a running one whose input files have changed."
                    + " Stored results are reused.")
    private boolean again;

    @Option(names = "--replace", description = "Overwrite the labels of another run in the output folder.")
    private boolean replace;

    @Option(
            names = "--priority",
            paramLabel = "1..5",
            description = "Steps of a job with a lower number go first, whenever they come; default: ${DEFAULT-VALUE}.")
    private int priority = 3;

    @Option(
            names = "--fairness-key",
            paramLabel = "TEAM",
            description = "Jobs of the same priority take turns by their keys, however many steps each has waiting. A"
                    + " Temporal server of your own needs matching.enableFairness for it.")
    private String fairnessKey = "";

    @Mixin
    private OutputOptions.Json json;

    @Mixin
    private ConfigOptions config;

    @Mixin
    private TemporalOptions temporal;

    @Override
    void execute() {
        require(priority >= 1 && priority <= 5, "--priority: " + priority + " is not allowed; allowed: 1 to 5");
        Priority order = Priority.newBuilder()
                .setPriorityKey(priority)
                .setFairnessKey(fairnessKey)
                .build();
        FlowCutConfig loaded = loadWithModel(config, videos.settings(), StorageConfig::shared);
        JobOutput output = JobOutput.of(out);
        LabelJob job = new LabelJob(videos.inputs, videos.name.orElseGet(output::name));
        // Traces begin here; metrics are a worker's.
        try (Observability traces = Observability.start(MetricsConfig.DEFAULT, environment());
                RemoteService service = temporal.connect(environment(), traces);
                Storage storage = new Storage(loaded.storage().shared())) {
            Jobs.Existing existing = again ? Jobs.Existing.RUN_AGAIN : Jobs.Existing.KEEP;
            JobOutput.OtherLabels others = JobOutput.OtherLabels.of(replace);
            if (learns(loaded)) {
                Job.Submission<?, ?> learning = Submissions.selfTraining(
                        loaded, job.inputs(), out, job.name(), Optional.empty(), replace, made -> made);
                // Its workers find the videos.
                var state = new Jobs(service.client()).submit(learning, storage, order, existing);
                videos.keepArena(output.place(), loaded.storage(), this::note);
                print(new LabelJob.Submitted(learning.id(), 0, state), output);
                return;
            }
            var submitted = job.submit(
                    service.client(), storage, loaded.pipeline(), output, order, existing, others, this::note);
            videos.keepArena(output.place(), loaded.storage(), this::note);
            print(submitted, output);
        }
        if (VideoOptions.suggestCompleteLabels(loaded.pipeline())) {
            note(VideoOptions.NOT_EVERY_INSTANCE);
        }
    }

    private void print(LabelJob.Submitted job, JobOutput output) {
        if (json.wanted) {
            // No videos are known where the workers find them.
            @JsonInclude(JsonInclude.Include.NON_DEFAULT)
            record Result(String job, String state, int videos, String output) {}
            String state = job.state().name().toLowerCase(Locale.ROOT);
            terminal().json(new Result(job.id(), state, job.videos(), output.uri()));
            return;
        }
        String what = switch (job.state()) {
            case STARTED -> job.videos() == 0 ? "submitted" : "submitted, " + Markdown.count(job.videos(), "video");
            case RUNNING -> "is running already";
            case DONE -> "is done already (--again runs it again)";
        };
        terminal().say("job " + what + "; output " + output.uri());
        println(job.id());
    }
}
