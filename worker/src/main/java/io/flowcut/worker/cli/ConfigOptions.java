package io.flowcut.worker.cli;

import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.Preset;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Where the configuration comes from. */
public final class ConfigOptions {
    @Mixin
    private Sources sources = new Sources();

    @Option(
            names = "--preset",
            paramLabel = "PRESET",
            converter = PresetName.class,
            description =
                    "best: better masks from SAM 2.1, which takes longer. paper: the paper's method and networks, for a"
                            + " GPU; paper-medium and paper-light are cheaper forms of it. All need a download (docs/models.md)."
                            + " Other settings override the preset.")
    Preset preset;

    /** Loads the configuration; what is logged from now on has the format that it names. */
    FlowCutConfig load(Map<String, String> environment) {
        return load(environment, List.of());
    }

    /** With some assignments that win over those of the command line. */
    FlowCutConfig load(Map<String, String> environment, List<String> more) {
        return sources.load(environment, preset == null ? Map.of() : preset.settings(), more);
    }

    /** The options that are the same whatever the presets are. */
    static final class Sources {
        @Option(
                names = "--config",
                paramLabel = "FILE",
                description = "YAML file with settings, as flowcut config prints it.")
        Path file;

        @Option(
                names = "--set",
                paramLabel = "KEY=VALUE",
                description =
                        "One setting; overrides the file and the environment. Repeatable. To see the most useful ones:"
                                + " flowcut config --common.")
        List<String> assignments = new ArrayList<>();

        FlowCutConfig load(Map<String, String> environment, Map<String, Object> preset, List<String> more) {
            List<String> all = new ArrayList<>(assignments);
            all.addAll(more);
            FlowCutConfig config = new ConfigLoader(environment).load(preset, Optional.ofNullable(file), all);
            Logging.format(config.log());
            return config;
        }
    }

    static final class PresetName implements ITypeConverter<Preset> {
        @Override
        public Preset convert(String name) {
            return Preset.named(name)
                    .orElseThrow(
                            () -> new TypeConversionException(name + " is not allowed; allowed: " + Preset.names()));
        }
    }
}
