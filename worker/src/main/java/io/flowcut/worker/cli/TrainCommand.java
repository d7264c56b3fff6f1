package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.Preset;
import io.flowcut.worker.experiments.RegisteredModels;
import io.flowcut.worker.run.Job;
import io.flowcut.worker.run.JobOutput;
import io.flowcut.worker.run.Submissions;
import io.flowcut.workflows.training.RoundResult;
import io.flowcut.workflows.training.TrainingResult;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "train",
        description = {
            "Train a video instance segmentation model on a dataset.",
            "",
            "Writes model/ (for flowcut predict), curves/, config.json and training.json. After a stop or a kill,"
                    + " the same command resumes from the last checkpoint, and ends with the same weights on the same kind"
                    + " of CPU. Losses and metrics go to the MLflow server that MLFLOW_TRACKING_URI names; without one,"
                    + " flowcut tracking push sends them later."
        },
        footer = {
            "",
            "Examples:",
            "  flowcut train --data out/dataset --out out/model",
            "  flowcut train --data out/dataset --out out/model --rounds 2 --set training.steps=1000",
            "",
            "Exit codes: 0 done, 1 failed, 2 usage, 130/143 stopped."
        })
final class TrainCommand extends BaseCommand {
    @Option(
            names = "--data",
            required = true,
            paramLabel = "DATASET",
            description = "Folder that flowcut dataset assemble wrote, or s3://bucket/prefix.")
    private String data;

    @Option(
            names = {"-o", "--out"},
            required = true,
            paramLabel = "DIR",
            description = "Folder for the model, or s3://bucket/prefix.")
    private String out;

    @Option(names = "--name", paramLabel = "NAME", description = "Name of the training; default: that of the folder.")
    private String name;

    @Option(
            names = "--register",
            paramLabel = "MODEL",
            description = "Register the model under this name in MLflow; default: flowcut.")
    private String register = "flowcut";

    @Option(
            names = "--preset",
            paramLabel = "PRESET",
            description =
                    "The model: dinov2 (the default), scene (from a few frames, in minutes), tiny (small and convolutional) or r50 (the paper's, for a GPU)."
                            + " Other settings override the preset.")
    private Preset.Training preset = Preset.Training.DINOV2;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Maximum number of self-training rounds; the same as --set rounds.count=N.")
    private Integer rounds;

    @Mixin
    private ConfigOptions.Sources config;

    @Mixin
    private OutputOptions output;

    @Mixin
    private TemporalOptions temporal;

    @Override
    void execute() {
        FlowCutConfig settings = config.load(
                environment(), preset.settings(), rounds == null ? List.of() : List.of("rounds.count=" + rounds));
        settings.training().checkSizes();
        Location folder = Location.of(JobOutput.of(out).uri());
        String folderName = folder.name().isEmpty() ? "training" : folder.name();
        Optional<String> model = register.isBlank() ? Optional.empty() : Optional.of(register);
        RegisteredModels.checkName("--register", model);
        Job.Kind<TrainingResult> job = Submissions.training(data, name == null ? folderName : name, model);
        tracking().artifactTrouble().ifPresent(this::note);
        TrainingResult result = run(job, settings, folder.toString(), temporal.services(environment()), output);
        output.report(terminal(), json(result), () -> {
            result.rounds().forEach(round -> println(line(round)));
            terminal().warn(result.warnings());
            result.runUrl().ifPresent(url -> println("MLflow: " + url));
            println("model: " + Location.of(result.modelUri()));
        });
    }

    private static Map<String, Object> json(TrainingResult result) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("state", "done");
        json.put("best", result.best());
        json.put("steps", result.bestRound().model().step());
        result.bestRound().model().validation().ifPresent(metrics -> {
            json.put("ap50", metrics.ap50());
            json.put("ap", metrics.ap());
            metrics.score().ifPresent(score -> json.put("score", score));
        });
        json.put("rounds", result.rounds().size());
        json.put("model", result.modelUri());
        result.runUrl().ifPresent(url -> json.put("mlflow", url));
        json.put("warnings", result.warnings());
        return json;
    }

    private static String line(RoundResult round) {
        String metrics = round.model()
                .validation()
                .map(best -> String.format(Locale.ROOT, "AP50 %.1f, AP %.1f", 100 * best.ap50(), 100 * best.ap())
                        + (best.segments() > 0 ? " on " + best.segments() + " validation segments" : "")
                        + best.score()
                                .map(score -> String.format(Locale.ROOT, ", score %.2f on held-back tracks", score))
                                .orElse(""))
                .orElse("not validated");
        return "round " + round.round() + ": " + round.steps() + " steps" + (round.early() ? " (ended early)" : "")
                + ", model of step " + round.model().step() + ": " + metrics
                + (round.counts() ? "" : "; not better, left out");
    }
}
