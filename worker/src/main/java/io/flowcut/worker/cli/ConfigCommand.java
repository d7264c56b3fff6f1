package io.flowcut.worker.cli;

import io.flowcut.worker.config.ConfigKey;
import io.flowcut.worker.config.ConfigSchema;
import io.flowcut.worker.config.FlowCutConfig;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "config",
        description = {
            "Show the settings; --common shows those that matter most.",
            "",
            "Prints the effective values as YAML that --config reads. Later sources override earlier ones: the"
                    + " defaults, --preset, --config, environment variables (matching.minTrackScore is"
                    + " FLOWCUT_MATCHING_MIN_TRACK_SCORE), and --set."
        },
        footer = {
            "",
            "Example:",
            "  flowcut config --common > settings.yaml",
            "  flowcut label clip.mp4 --out out --config settings.yaml"
        })
final class ConfigCommand extends BaseCommand {
    /** Those that most people change, and that no option of flowcut label stands for. */
    private static final Set<String> COMMON = Set.of(
            "matching.relinkGap",
            "matching.minTrackFrames",
            "matching.minTrackScore",
            "prediction.minScore",
            "classes.keepUnnamed",
            "instances.movingOnly",
            "detector.minScore",
            "detector.tiles",
            "assembly.valShare",
            "training.steps",
            "storage.uri",
            "models.device");

    @Option(names = "--common", description = "Print only the dozen settings that most people change.")
    private boolean common;

    @Mixin
    private ConfigOptions config;

    @Option(
            names = "--markdown",
            description = "Print a Markdown table instead: key, default, allowed values, meaning.")
    private boolean markdown;

    @Option(names = "--json", description = "Print the effective values as one line of JSON instead.")
    private boolean json;

    @Override
    public Integer call() {
        FlowCutConfig effective = config.load(environment());
        ConfigSchema schema = new ConfigSchema();
        Predicate<ConfigKey> shown = key -> !common || COMMON.contains(key.key());
        List<ConfigKey> keys = schema.keys().stream().filter(shown).toList();
        Map<String, Map<String, Object>> values = schema.sections(effective, shown);
        if (json) {
            terminal().json(values);
        } else if (markdown) {
            printTable(keys);
        } else {
            printYaml(keys, values);
        }
        return ExitCode.DONE;
    }

    private void printYaml(List<ConfigKey> keys, Map<String, Map<String, Object>> values) {
        PrintWriter out = terminal().out();
        String section = "";
        for (ConfigKey key : keys) {
            if (!key.section().equals(section)) {
                section = key.section();
                out.println(section + ":");
            }
            String allowed = key.expected().isEmpty() ? "" : " (" + key.expected() + ")";
            out.println("  # " + key.description() + allowed);
            Object value = values.getOrDefault(section, Map.of()).get(key.name());
            out.println("  " + key.name() + ": " + (value instanceof String text ? quoted(text) : value));
        }
    }

    /** A YAML single-quoted scalar takes every character as it is, except the quote. */
    private static String quoted(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    private void printTable(List<ConfigKey> keys) {
        PrintWriter out = terminal().out();
        out.println("| key | default | allowed | meaning |");
        out.println("|---|---|---|---|");
        for (ConfigKey key : keys) {
            String defaultValue = String.valueOf(key.defaultValue());
            out.printf(
                    "| `%s` | %s | %s | %s |%n",
                    key.key(),
                    defaultValue.isEmpty() ? "" : "`" + defaultValue + "`",
                    key.expected().replace("|", "\\|"),
                    key.description().replace("|", "\\|"));
        }
    }
}
