package io.flowcut.worker.cli;

import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * Refuses the options that would have no effect. Commands share groups of options, so some have one that they never use; their help leaves it out. For an option
 * that depends on a format or a mode, the command calls {@link BaseCommand#refuseIf}.
 */
final class UnusedOptions {
    private static final List<String> PRESET = List.of("--preset");

    /** By the name of a command, the options that it never uses. */
    private static final Map<String, List<String>> NEVER_USED = Map.ofEntries(
            Map.entry("flowcut self-train", List.of("--learn-from")),
            Map.entry("flowcut predict", List.of("--learn-from", "--detector")),
            Map.entry("flowcut select", PRESET),
            Map.entry("flowcut gc", PRESET),
            Map.entry("flowcut import", PRESET),
            Map.entry("flowcut remove", PRESET),
            Map.entry("flowcut result", PRESET),
            Map.entry("flowcut models list", PRESET),
            Map.entry("flowcut models info", PRESET),
            Map.entry("flowcut tracking push", PRESET),
            Map.entry("flowcut temporal set-current", PRESET));

    private UnusedOptions() {}

    /** Removes from the help of a command, and of those below it, the options that are never used. */
    static void hide(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        for (String name : neverUsed(spec)) {
            OptionSpec option = spec.findOption(name);
            spec.remove(option).addOption(option.toBuilder().hidden(true).build());
        }
        command.getSubcommands().values().forEach(UnusedOptions::hide);
    }

    static void refuseNeverUsed(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        refuse(command, "in " + spec.qualifiedName(), neverUsed(spec));
    }

    private static List<String> neverUsed(CommandSpec command) {
        return NEVER_USED.getOrDefault(command.qualifiedName(), List.of());
    }

    /**
     * Throws a usage error if any of these options is given.
     *
     * @param when ends the message, such as "without --serve"
     */
    static void refuse(CommandLine command, String when, List<String> options) {
        for (String option : options) {
            if (command.getParseResult().hasMatchedOption(option)) {
                throw new ParameterException(command, option + " has no effect " + when);
            }
        }
    }
}
