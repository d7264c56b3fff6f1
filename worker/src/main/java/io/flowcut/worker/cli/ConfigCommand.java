package io.flowcut.worker.cli;

import io.flowcut.worker.config.ConfigKey;
import io.flowcut.worker.config.ConfigSchema;
import io.flowcut.worker.config.FlowCutConfig;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "config",
        description = {
            "Show the settings (--common: the most useful ones).",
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

    /** The settings that only presets and ablations set. The manual has a separate table for them. */
    static final Set<String> RARE = Set.of(
            "flow.stride",
            "flow.maxSide",
            "features.size",
            "features.flowImage",
            "ncut.alpha",
            "ncut.tau",
            "ncut.maxMasks",
            "ncut.minArea",
            "crf.iterations",
            "crf.maxSide",
            "crf.minScore",
            "matching.minIou",
            "matching.minMaskScore",
            "instances.without",
            "assembly.pairsOnly",
            "network.head",
            "network.open",
            "network.queries",
            "network.published",
            "training.recipe");

    @Option(names = "--common", description = "Print only the dozen settings that most people change.")
    private boolean common;

    @Mixin
    private ConfigOptions config;

    @Option(names = "--markdown", description = "Print Markdown tables instead: key, default, allowed values, meaning.")
    private boolean markdown;

    @Option(names = "--json", description = "Print the effective values as one line of JSON instead.")
    private boolean json;

    @Override
    void execute() {
        refuseIf(markdown, "with --markdown, which prints the defaults", "--json", "--config", "--set", "--preset");
        List<ConfigKey> keys = shown(config.load(environment()));
        if (json) {
            terminal().json(ConfigSchema.sections(keys));
        } else if (markdown) {
            printTables(shown(FlowCutConfig.DEFAULT));
        } else {
            printYaml(keys);
        }
    }

    private List<ConfigKey> shown(FlowCutConfig settings) {
        List<ConfigKey> keys = ConfigSchema.keys(settings);
        return common ? keys.stream().filter(key -> COMMON.contains(key.key())).toList() : keys;
    }

    private void printYaml(List<ConfigKey> keys) {
        String section = "";
        for (ConfigKey key : keys) {
            if (!key.section().equals(section)) {
                section = key.section();
                println(section + ":");
            }
            println("  # " + key.setting().value() + (key.expected().isEmpty() ? "" : " (" + key.expected() + ")"));
            // A single-quoted scalar takes every character as it is, except the quote.
            Object value = key.value() instanceof String text ? "'" + text.replace("'", "''") + "'" : key.value();
            println("  " + key.name() + ": " + value);
        }
    }

    private void printTables(List<ConfigKey> defaults) {
        printTable(defaults.stream().filter(key -> !RARE.contains(key.key())).toList());
        List<ConfigKey> rare =
                defaults.stream().filter(key -> RARE.contains(key.key())).toList();
        if (!rare.isEmpty()) {
            printf("%n## Settings for presets and ablations%n%n");
            printf("You rarely set these yourself, but they are accepted like all others.%n%n");
            printTable(rare);
        }
    }

    private void printTable(List<ConfigKey> defaults) {
        printf("| key | default | allowed | meaning |%n|---|---|---|---|%n");
        for (ConfigKey key : defaults) {
            String value = key.value().equals("") ? "" : "`" + key.value() + "`";
            String meaning = key.setting().value().replace("|", "\\|");
            printf("| `%s` | %s | %s | %s |%n", key.key(), value, key.expected().replace("|", "\\|"), meaning);
        }
    }
}
