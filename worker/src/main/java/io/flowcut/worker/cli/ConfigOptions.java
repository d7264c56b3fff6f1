package io.flowcut.worker.cli;

import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.Preset;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.lang3.StringUtils;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Where the configuration comes from. */
final class ConfigOptions {
    @Mixin
    private Sources sources = new Sources();

    @Option(
            names = "--preset",
            paramLabel = "PRESET",
            description =
                    "best: better masks from SAM 2.1, but slower. paper: the method and networks of the paper, for a GPU;"
                            + " paper-medium and paper-light are cheaper variants. paper-experiment: all three stages of the paper, for"
                            + " self-train; paper-cpu: the same for a CPU (docs/paper.md). All except paper-cpu need a download"
                            + " (docs/models.md). Other settings override the preset.")
    private Preset preset;

    FlowCutConfig load(Map<String, String> environment) {
        return load(environment, List.of());
    }

    /** @param more assignments that win over those of the command line */
    FlowCutConfig load(Map<String, String> environment, List<String> more) {
        return load(environment, Map.of(), more);
    }

    /** @param base settings that take the place of the defaults */
    FlowCutConfig load(Map<String, String> environment, Map<String, Object> base, List<String> more) {
        Map<String, Object> first = new HashMap<>(base);
        first.putAll(preset == null ? Map.of() : preset.settings());
        return sources.load(environment, first, more);
    }

    static Preset preset(String name) {
        String allowed = StringUtils.join(Preset.values(), ", ");
        return Preset.named(name)
                .orElseThrow(() -> new TypeConversionException(name + " is not allowed; allowed: " + allowed));
    }

    /** The options that are the same whatever the presets are. */
    static final class Sources {
        @Option(
                names = "--config",
                paramLabel = "FILE",
                description = "YAML file with settings, in the format that flowcut config prints.")
        private Optional<Path> file = Optional.empty();

        @Option(
                names = "--set",
                paramLabel = "KEY=VALUE",
                description =
                        "Change a setting, overriding --config and the environment. Repeatable. flowcut config --common lists the"
                                + " most useful settings.")
        private List<String> assignments = new ArrayList<>();

        /** Loads the configuration; what is logged from now on has the format that it names. */
        FlowCutConfig load(Map<String, String> environment, Map<String, Object> preset, List<String> more) {
            return load(read(environment, more), preset);
        }

        FlowCutConfig load(ConfigLoader.Given given, Map<String, Object> preset) {
            FlowCutConfig config = given.on(preset);
            Logging.format(config.log());
            return config;
        }

        ConfigLoader.Given read(Map<String, String> environment, List<String> more) {
            List<String> all = new ArrayList<>(assignments);
            all.addAll(more);
            return new ConfigLoader(environment).read(file, all);
        }
    }
}
