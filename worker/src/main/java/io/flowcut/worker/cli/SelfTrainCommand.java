package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.video.input.FolderListing;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.SelfTrainSettings;
import io.flowcut.worker.experiments.RegisteredModels;
import io.flowcut.worker.run.Job;
import io.flowcut.worker.run.JobOutput;
import io.flowcut.worker.run.Submissions;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.api.Comparison;
import io.flowcut.workflows.api.LabelResult;
import io.flowcut.workflows.api.SelfTrainResult;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import java.util.ArrayList;
import java.util.List;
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
                    + " the output folder. The model learns only from the pseudo-labels that evidence confirms, and is judged on"
                    + " tracks that were held back. comparison.json says which labels of each video to use. The method and the"
                    + " classes apply to the first labels; ranges and regions apply to both. The same command resumes after"
                    + " a stop. If you have corrected labels/, it trains on your corrections."
        },
        footer = {
            "",
            "flowcut label --help names the models that some options need.",
            "",
            "Examples:",
            "  flowcut self-train videos/ --out out/loop",
            "  flowcut self-train recordings/ --out out/cages --scene --sample 8 --rounds 3",
            "  flowcut self-train videos/ --out out/street --detector detr-resnet-50 --classes person ",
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
            names = "--scene",
            description =
                    "Train the small model of a scene, in minutes. It suits one set-up: the same kind of object, scale and light.")
    private boolean scene;

    @Option(
            names = "--sample",
            paramLabel = "N",
            description = "Label only N short parts that cover the videos, and let the model label all.")
    private Optional<Integer> sample = Optional.empty();

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description =
                    "Train at most N times; default: 1. A further round learns from the model's labels. With --sample, it adds parts of the videos that are unlike the sample.")
    private Optional<Integer> rounds = Optional.empty();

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
        FlowCutConfig given = SelfTrainSettings.load(defaults -> config.load(environment(), defaults, settings()));
        FlowCutConfig loaded = withModel(given, storage -> Job.store(storage, out));
        require(
                !loaded.pipeline().prompts().learn(),
                "--learn-from: flowcut label takes this option, and trains a model too");
        SelfTrainSettings.check(loaded);
        tracking().artifactTrouble().ifPresent(this::note);
        SelfTrainResult result = run(job, loaded, out, temporal.services(environment()), output);
        for (LabelResult labels : List.of(result.labels(), result.predicted())) {
            videos.keepArena(Location.of(labels.annotations()).parent(), loaded.storage(), this::note);
        }
        output.report(terminal(), result, () -> print(result));
        return ExitCode.of(result.state());
    }

    private List<String> settings() {
        List<String> settings = new ArrayList<>(videos.settings());
        if (scene) {
            settings.add("network.backbone=" + NetworkConfig.SCENE);
        }
        sample.ifPresent(parts -> settings.add("rounds.sample=" + parts));
        rounds.ifPresent(count -> settings.add("rounds.count=" + count));
        return settings;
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
        comparison.verdict().ifPresent(verdict -> print(comparison.videos(), verdict));
        result.runUrl().ifPresent(url -> println("MLflow: " + url));
        println("comparison: " + Location.of(comparison.file()));
    }

    private void print(List<Comparison.Video> videos, Comparison.Verdict verdict) {
        println("USE        VIDEO");
        videos.stream()
                .limit(LISTED_VIDEOS)
                .forEach(video -> video.advice()
                        .ifPresent(advice -> printf("%-9s  %s: %s%n", advice.use(), video.videoId(), advice.reason())));
        println("");
        verdict.score()
                .ifPresentOrElse(
                        score -> printf(
                                "the model %s its check, with a score of %.3f on held-back tracks%n",
                                verdict.passed() ? "passes" : "fails", score),
                        () -> println("the model was not checked, since no confirmed track was held back"));
        String neither = verdict.useNeither() == 0 ? "" : ", neither for " + verdict.useNeither();
        printf(
                "estimated without ground truth: use predicted/ for %s, labels/ for %d%s%n",
                Markdown.count(verdict.usePredicted(), "video"), verdict.useLabels(), neither);
        if (!verdict.unlike().isEmpty()) {
            println("a further round (--rounds) samples these first: "
                    + FolderListing.some(verdict.unlike(), LISTED_VIDEOS));
        }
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
