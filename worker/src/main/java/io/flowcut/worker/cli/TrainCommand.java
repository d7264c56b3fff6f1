package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.Preset;
import io.flowcut.worker.experiments.RegisteredModels;
import io.flowcut.worker.jobs.client.Job;
import io.flowcut.worker.jobs.client.Submission;
import io.flowcut.worker.jobs.client.TrainingJob;
import io.flowcut.worker.jobs.ownership.JobOutput;
import io.flowcut.worker.output.Output;
import io.flowcut.workflows.training.TrainingResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "train",
        description = {
            "Train a segmentation model on an assembled dataset.",
            "",
            "Writes model/ (for flowcut predict), curves/, config.json and training.json. If the command is"
                    + " interrupted, repeat it to resume from the last checkpoint. FlowCut's own models get the same weights on the same"
                    + " kind of CPU. Losses and metrics are logged to the MLflow server in MLFLOW_TRACKING_URI. Without a server,"
                    + " you can upload them later with flowcut tracking push."
        },
        footer = {
            "",
            "Examples:",
            "  flowcut train --data out/dataset --out out/model",
            "  flowcut train --data out/dataset --out out/longer --set training.steps=4000",
            "  flowcut train --data out/dataset --out out/yolo --trainer yolo11n-seg.pt",
            "  flowcut train --data out/dataset --out out/own --trainer model.py --param epochs=50",
            "",
            "Exit codes: 0 done, 1 failed, 2 usage, 5 the model failed its check, 130/143 stopped."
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

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "Name of the training run; default: the name of the output folder.")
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
                    "The model: dinov2 (default), scene (for one scene; trains in minutes), tiny (small and convolutional) or"
                            + " r50 (from the paper; needs a GPU). Other settings override the preset.")
    private Preset.Training preset = Preset.Training.DINOV2;

    @Mixin
    private TrainerOptions trainer;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Maximum number of self-training rounds; the same as --set rounds.count=N.")
    private Integer rounds;

    @Option(names = "--detach", description = Submitter.DETACH)
    private boolean detach;

    @Mixin
    private ReplaceOption replace;

    @Mixin
    private OrderOptions order;

    @Mixin
    private ConfigOptions.Sources config;

    @Mixin
    private OutputOptions output;

    @Mixin
    private TemporalOptions temporal;

    @Override
    public Integer call() {
        refuseIf(isGiven("--trainer"), "with --trainer", "--preset");
        List<String> assignments = new ArrayList<>(trainer.settings());
        if (rounds != null) {
            assignments.add("rounds.count=" + rounds);
        }
        ConfigLoader.Given ofUser = config.read(environment(), assignments);
        FlowCutConfig given = trainer.pin(config.load(ofUser, preset.settings()));

        given.training().checkSizes();
        JobOutput.of(out).checkStart(given.training().network());
        FlowCutConfig settings =
                withInitialWeights(given, storage -> detach ? storage.shared() : Output.store(storage, out));
        Location folder = Location.of(JobOutput.of(out).uri());
        String folderName = folder.name().isEmpty() ? "training" : folder.name();
        Optional<String> model = register.isBlank() ? Optional.empty() : Optional.of(register);
        RegisteredModels.checkName("--register", model);
        Job<TrainingResult> job = new TrainingJob(
                data,
                name == null ? folderName : name,
                model,
                replace.wanted,
                ofUser.settings().keySet(),
                new RegisteredModels(environment()));
        tracking().artifactTrouble().ifPresent(this::note);
        if (detach) {
            new Submitter(this, temporal, order.order(this), output.json)
                    .submit(job, settings, folder.toString(), Submission.Existing.RUN_AGAIN);
            return ExitCode.DONE;
        }
        TrainingResult result =
                run(job, settings, folder.toString(), temporal.services(environment()), order.order(this), output);
        return new TrainingReporter(terminal(), output)
                .report(
                        result,
                        settings.training().rounds(),
                        tracking().registered(result.modelUri(), settings.storage()));
    }
}
