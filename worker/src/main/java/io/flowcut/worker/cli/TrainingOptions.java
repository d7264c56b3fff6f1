package io.flowcut.worker.cli;

import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.Preset;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Where the configuration of a training comes from. */
public final class TrainingOptions {
    @Option(
            names = "--preset",
            paramLabel = "PRESET",
            description =
                    "The model: dinov2 (the default), tiny (small and convolutional) or r50 (the paper's, for a GPU)."
                            + " Other settings override the preset.")
    Preset.Training preset = Preset.Training.DINOV2;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Maximum number of self-training rounds; the same as --set rounds.count=N.")
    Integer rounds;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "YAML file with settings, as flowcut config prints it.")
    Path file;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "One setting, such as --set training.steps=1000; overrides the file and the environment."
                    + " Repeatable.")
    List<String> assignments = new ArrayList<>();

    /** Loads the configuration; what is logged from now on has the format that it names. */
    FlowCutConfig load(Map<String, String> environment) {
        List<String> all = new ArrayList<>(assignments);
        if (rounds != null) {
            all.add("rounds.count=" + rounds);
        }
        FlowCutConfig config = new ConfigLoader(environment).load(preset.settings(), Optional.ofNullable(file), all);
        config.training().checkSizes();
        Logging.format(config.log());
        return config;
    }
}
