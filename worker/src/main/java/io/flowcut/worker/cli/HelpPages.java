package io.flowcut.worker.cli;

import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_DESCRIPTION;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_FOOTER;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_OPTION_LIST;

import com.google.common.collect.ImmutableMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.OptionSpec;

/** The order of the help: commands and long lists of options stand under headings, and what most people need comes first. */
final class HelpPages {
    /** A command with no more options than this lists them without headings. */
    private static final int FEW_OPTIONS = 20;

    /** Headings, each with the names of its commands between spaces. */
    private static final Map<String, String> COMMANDS = ImmutableMap.of(
            "Label videos", "demo select label remove models config doctor",
            "Correct and export labels", "review import export",
            "Train a model and use it", "self-train dataset train predict compare",
            "Measure quality", "evaluate ablate generate",
            "Run jobs on a cluster", "submit status result pause resume cancel retry-failed plan",
            "Operate a cluster", "worker temporal tracking gc");

    private static final Map<String, String> OPTIONS = ImmutableMap.of(
            "Estimate",
            "--frames --videos --measured --workers --price --cores",
            "Output",
            "--out --name --append --replace --layout --preview --register",
            "Clips",
            "--clips --seconds --unlike",
            "Method",
            "--count --model --detector --learn-from --prompts --preset",
            "Classes (by default, every track is an \"object\")",
            "--classes --examples --clusters",
            "Self-training",
            "--scene --trainer --param --sample --rounds",
            "Part of the video",
            "--start --end --fps --region --arena --ignore --channel --slice",
            "Reading your own labels",
            "--add-missing --first-frame --prompts-size --prompts-step --prompts-format",
            "Settings",
            "--config --set",
            "On a cluster",
            "--temporal --detach --again --priority --fairness-key");

    private HelpPages() {}

    /** Called when the program has all of its commands. */
    static void arrange(CommandLine program) {
        Map<String, IHelpSectionRenderer> sections = new HashMap<>(program.getHelpSectionMap());
        sections.put(SECTION_KEY_DESCRIPTION, help -> help.description() + System.lineSeparator());
        sections.put(SECTION_KEY_FOOTER, HelpPages::footer);
        sections.put(SECTION_KEY_OPTION_LIST, HelpPages::options);
        sections.put(SECTION_KEY_COMMAND_LIST, HelpPages::commands);
        program.setHelpSectionMap(sections);
    }

    /** The help of a command and of all commands below it, each under a heading. */
    static String markdown(CommandLine command) {
        String help = command.getUsageMessage(Help.Ansi.OFF).replaceAll("(?m) +$", "");
        StringBuilder page = new StringBuilder(
                "\n## " + command.getCommandSpec().qualifiedName() + "\n\n```text\n" + help + "```\n");
        command.getSubcommands().values().stream()
                .distinct()
                .filter(below -> !below.getCommandSpec().usageMessage().hidden())
                .forEach(below -> page.append(markdown(below)));
        return page.toString();
    }

    /** As it is: an example that is wrapped cannot be copied. */
    private static String footer(Help help) {
        String[] lines = help.commandSpec().usageMessage().footer();
        return Stream.of(lines).map(line -> line + System.lineSeparator()).collect(Collectors.joining());
    }

    private static String commands(Help help) {
        if (help.commandSpec().parent() != null) {
            return help.commandList();
        }
        StringBuilder text = new StringBuilder();
        COMMANDS.forEach((heading, names) -> {
            Map<String, String> rows = new LinkedHashMap<>();
            for (String name : names.split(" ", -1)) {
                Help command = Objects.requireNonNull(help.subcommands().get(name));
                // Padded, so that all groups have their descriptions in one column.
                rows.put(
                        "%-12s".formatted(name),
                        command.commandSpec().usageMessage().description()[0]);
            }
            text.append(heading(heading)).append(help.createTextTable(rows));
        });
        return text.toString();
    }

    private static String options(Help help) {
        List<OptionSpec> rest = new ArrayList<>(help.commandSpec().options());
        rest.removeIf(OptionSpec::hidden);
        if (rest.size() <= FEW_OPTIONS) {
            return help.optionList();
        }
        StringBuilder text = new StringBuilder();
        OPTIONS.forEach((heading, names) -> {
            List<OptionSpec> options = Stream.of(names.split(" "))
                    .flatMap(name -> Stream.ofNullable(help.commandSpec().findOption(name)))
                    .filter(rest::contains)
                    .toList();
            rest.removeAll(options);
            if (!options.isEmpty()) {
                text.append(heading(heading)).append(help.optionListExcludingGroups(options));
            }
        });
        return text + heading("Other options") + help.optionListExcludingGroups(rest);
    }

    private static String heading(String title) {
        return "%n%s:%n".formatted(title);
    }
}
