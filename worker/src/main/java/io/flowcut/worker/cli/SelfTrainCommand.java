package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.experiments.RegisteredModels;
import io.flowcut.worker.run.Job;
import io.flowcut.worker.run.JobOutput;
import io.flowcut.worker.run.Submissions;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.api.Comparison;
import io.flowcut.workflows.api.LabelResult;
import io.flowcut.workflows.api.SelfTrainResult;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "self-train",
        customSynopsis = "flowcut self-train INPUT... -o=DIR [OPTIONS]",
        description = {
            "Label videos, train on the labels, and label them again.",
            "",
            "Runs label, dataset assemble, train and predict, into labels/, dataset/, training/ and predicted/ of"
                    + " the output folder. comparison.json says which tracks the model added and dropped. The method and the"
                    + " classes apply to the first labels; ranges and regions apply to both. The same command resumes after"
                    + " a stop. If you have corrected labels/, it trains on your corrections."
        },
        footer = {
            "",
            "flowcut label --help names the models that some options need.",
            "",
            "Examples:",
            "  flowcut self-train videos/ --out out/loop",
            "  flowcut self-train videos/ --out out/street --detector detr-resnet-50 --classes person --set training.steps=1000",
            "",
            "Exit codes: 0 done, 1 failed, 2 usage, 3 done with skipped videos, 130/143 stopped."
        })
final class SelfTrainCommand extends BaseCommand {
    private static final int LISTED_VIDEOS = 20;

    @Mixin
    private VideoOptions videos;

    @Option(
            names = {"-o", "--out"},
            required = true,
            paramLabel = "DIR",
            description = "Folder for the outputs of all stages, or s3://bucket/prefix.")
    private String out;

    @Option(
            names = "--register",
            paramLabel = "MODEL",
            description = "Register the model under this name in MLflow; default: flowcut.")
    private String register = "flowcut";

    @Mixin
    private ConfigOptions config;

    @Mixin
    private OutputOptions output;

    @Mixin
    private TemporalOptions temporal;

    @Override
    public Integer call() {
        Optional<String> model = register.isBlank() ? Optional.empty() : Optional.of(register);
        RegisteredModels.checkName("--register", model);
        var job = Submissions.selfTraining(videos.inputs, videos.name.orElseGet(JobOutput.of(out)::name), model);
        FlowCutConfig loaded = loadWithModel(config, videos.settings(), storage -> Job.store(storage, out));
        require(
                !loaded.pipeline().prompts().learn(),
                "--learn-from: flowcut label takes this option, and trains a model too");
        loaded.training().checkSizes();
        tracking().artifactTrouble().ifPresent(this::note);
        SelfTrainResult result = run(job, loaded, out, temporal.services(environment()), output);
        output.report(terminal(), result, () -> print(result));
        return ExitCode.of(result.state());
    }

    private void print(SelfTrainResult result) {
        print("first labels", result.labels());
        println("model: " + Location.of(result.training().model()));
        print("the model's labels", result.predicted());

        Comparison comparison = result.comparison();
        printf("%n%23s  %29s%n", "TRACKS", "MASKS");
        println("  ADDED DROPPED    KEPT      ADDED   DROPPED      KEPT  VIDEO");
        comparison.videos().stream().limit(LISTED_VIDEOS).forEach(video -> print(video.counts(), video.videoId()));
        boolean more = comparison.videos().size() > LISTED_VIDEOS;
        print(comparison.total(), more ? "(all, also those not listed)" : "(all)");
        println("");
        terminal().warn(result.warnings());
        Stream<FailedVideo> failures =
                Stream.of(result.labels(), result.predicted()).flatMap(labels -> labels.failures().stream());
        terminal().failures("skipped", failures.distinct());
        result.runUrl().ifPresent(url -> println("MLflow: " + url));
        println("comparison: " + Location.of(comparison.file()));
    }

    private void print(Comparison.Counts counts, String video) {
        printf("%7d %7d %7d  ", counts.addedTracks(), counts.droppedTracks(), counts.keptTracks());
        printf("%9d %9d %9d  %s%n", counts.addedMasks(), counts.droppedMasks(), counts.keptMasks(), video);
    }

    private void print(String title, LabelResult labels) {
        String masks = Markdown.count(labels.counts().masks(), "mask");
        String tracks = Markdown.count(labels.counts().tracks(), "track");
        printf(
                "%s: %s in %s, %s%n",
                title, masks, tracks, Location.of(labels.annotations()).parent());
    }
}
