package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.StorageOptions;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.SelfTrainSettings;
import io.flowcut.worker.config.StorageConfig;
import io.flowcut.worker.experiments.RegisteredModels;
import io.flowcut.worker.jobs.client.SelfTrainingJob;
import io.flowcut.worker.jobs.client.Submission;
import io.flowcut.worker.jobs.ownership.JobOutput;
import io.flowcut.worker.output.Output;
import io.flowcut.workflows.api.SelfTrainResult;
import io.flowcut.workflows.config.NetworkConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "self-train",
        customSynopsis = "flowcut self-train INPUT... -o=DIR [OPTIONS]",
        description = {
            "Label videos, train a model and predict, in one job.",
            "",
            "Runs label, dataset assemble, train and predict. Their results go to labels/, dataset/, training/ and"
                    + " predicted/ in the output folder. The model is trained only on confirmed pseudo-labels, and is validated"
                    + " on held-out tracks. comparison.json recommends which labels to use for each video. The method and class"
                    + " options apply to the first labels, while ranges and regions also apply to the predictions. Repeat the"
                    + " command to resume it, or to train on your corrections in labels/."
        },
        footer = {
            "",
            "flowcut label --help lists the models that some options need.",
            "",
            "Examples:",
            "  flowcut self-train videos/ --out out/loop",
            "  flowcut self-train recordings/ --out out/cages --scene --sample 8 --rounds 3",
            "  flowcut self-train videos/ --out out/street --detector detr-resnet-50 --classes person ",
            "",
            "Exit codes: 0 done, 1 failed, 2 usage, 3 done with skipped videos, 5 the model failed its check, 130/143 stopped."
        })
final class SelfTrainCommand extends BaseCommand {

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
                    "Train the small scene model, which takes minutes. Use it if all videos have the same kind of object,"
                            + " scale and lighting.")
    private boolean scene;

    @Mixin
    private TrainerOptions trainer;

    @Option(
            names = "--sample",
            paramLabel = "N",
            description = "Label only N selected clips, and let the model label all videos.")
    private Optional<Integer> sample = Optional.empty();

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description =
                    "Maximum number of training rounds; default: 1. Each later round trains on the model's predictions. With"
                            + " --sample, it adds clips from the videos that differ from the sample.")
    private Optional<Integer> rounds = Optional.empty();

    @Option(
            names = "--register",
            paramLabel = "MODEL",
            description = "Register the model under this name in MLflow; default: flowcut.")
    private String register = "flowcut";

    @Option(names = "--detach", description = Submitter.DETACH)
    private boolean detach;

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
        Optional<String> model = register.isBlank() ? Optional.empty() : Optional.of(register);
        RegisteredModels.checkName("--register", model);
        var job = new SelfTrainingJob(
                videos.inputs, videos.name.orElseGet(JobOutput.of(out)::name), model, replace.wanted);
        refuseIf(isGiven("--trainer"), "with --trainer", "--scene");
        FlowCutConfig given =
                trainer.pin(SelfTrainSettings.load(defaults -> config.load(environment(), defaults, settings())));
        Function<StorageConfig, StorageOptions> store =
                storage -> detach ? storage.shared() : Output.store(storage, out);
        FlowCutConfig loaded = withInitialWeights(withModel(given, videos.inputs, store), store);
        require(
                !loaded.pipeline().prompts().learn(),
                "prompts.learn has no effect in flowcut self-train; use flowcut label --learn-from, which trains a model too");
        SelfTrainSettings.check(loaded);
        tracking().artifactTrouble().ifPresent(this::note);
        if (detach) {
            new Submitter(this, temporal, order.order(this), output.json)
                    .submit(job, loaded, out, Submission.Existing.RUN_AGAIN);

            return ExitCode.DONE;
        }
        SelfTrainResult result = run(job, loaded, out, temporal.services(environment()), order.order(this), output);

        return new SelfTrainingReporter(terminal(), output)
                .report(result, tracking().registered(result.training().model(), loaded.storage()));
    }

    private List<String> settings() {
        List<String> settings = new ArrayList<>(videos.settings());
        settings.addAll(trainer.settings());
        if (scene) {
            settings.add("network.backbone=" + NetworkConfig.SCENE);
        }
        sample.ifPresent(parts -> settings.add("rounds.sample=" + parts));
        rounds.ifPresent(count -> settings.add("rounds.count=" + count));
        return settings;
    }
}
