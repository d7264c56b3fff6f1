package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.run.Job;
import io.flowcut.worker.run.JobOutput;
import io.flowcut.worker.run.Submissions;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.api.Comparison;
import io.flowcut.workflows.api.LabelResult;
import io.flowcut.workflows.api.SelfTrainResult;
import java.io.PrintWriter;
import java.util.Map;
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
    private static final String ROW = "%7s %7s %7s  %9s %9s %9s  %s%n";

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
        Job.Kind<SelfTrainResult> job = Submissions.selfTraining(
                videos.inputs(),
                videos.name().orElseGet(JobOutput.of(out)::name),
                Optional.of(register).filter(model -> !model.isBlank()));
        FlowCutConfig loaded = loadWithModel(config, videos.settings(), storage -> Job.store(storage, out));
        if (loaded.pipeline().prompts().learn()) {
            throw misused("--learn-from: flowcut label takes this option, and trains a model too");
        }
        loaded.training().checkSizes();
        program().tracking().artifactTrouble().ifPresent(this::note);
        return run(job, loaded, out, temporal.services(environment()), output, this::report);
    }

    private int report(SelfTrainResult result) {
        output.report(terminal(), () -> print(result), Json.COMPACT.convertValue(result, Map.class));
        return result.state().equals("done") ? ExitCode.DONE : ExitCode.DONE_WITH_SKIPPED_VIDEOS;
    }

    private void print(SelfTrainResult result) {
        PrintWriter text = terminal().out();
        print("first labels", result.labels());
        text.println("model: " + Location.of(result.training().model()));
        print("the model's labels", result.predicted());

        Comparison comparison = result.comparison();
        printf("%n%23s  %29s%n", "TRACKS", "MASKS");
        printf(ROW, "ADDED", "DROPPED", "KEPT", "ADDED", "DROPPED", "KEPT", "VIDEO");
        comparison.videos().stream().limit(LISTED_VIDEOS).forEach(video -> print(video.counts(), video.videoId()));
        print(
                comparison.total(),
                comparison.videos().size() > LISTED_VIDEOS ? "(all, also those not listed)" : "(all)");
        text.println();
        result.warnings().forEach(warning -> text.println("warning: " + warning));
        Stream.concat(result.labels().failures().stream(), result.predicted().failures().stream())
                .distinct()
                .forEach(failure -> text.println("skipped " + failure.videoId() + ": " + failure.message()));
        result.runUrl().ifPresent(url -> text.println("MLflow: " + url));
        text.println("comparison: " + Location.of(comparison.file()));
    }

    private void print(Comparison.Counts counts, String video) {
        printf(
                ROW,
                counts.addedTracks(),
                counts.droppedTracks(),
                counts.keptTracks(),
                counts.addedMasks(),
                counts.droppedMasks(),
                counts.keptMasks(),
                video);
    }

    private void print(String title, LabelResult labels) {
        printf(
                "%s: %s in %s, %s%n",
                title,
                Markdown.count(labels.counts().masks(), "mask"),
                Markdown.count(labels.counts().tracks(), "track"),
                Location.of(labels.annotations()).parent());
    }
}
