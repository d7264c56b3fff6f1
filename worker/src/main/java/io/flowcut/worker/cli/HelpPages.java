package io.flowcut.worker.cli;

import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_DESCRIPTION;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_FOOTER;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_OPTION_LIST;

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

    /** @param names of its commands or options, between spaces */
    private record Group(String heading, String names) {
        Stream<String> members() {
            return Stream.of(names.split(" "));
        }
    }

    private static final List<Group> COMMANDS = List.of(
            new Group("Label videos", "demo label models config doctor"),
            new Group("Correct and export labels", "review import export"),
            new Group("Train a model and use it", "self-train dataset train predict"),
            new Group("Measure quality", "evaluate ablate generate"),
            new Group("Run jobs on a cluster", "submit status result pause resume cancel retry-failed plan"),
            new Group("Operate a cluster", "worker temporal tracking gc"));

    private static final List<Group> OPTIONS = List.of(
            new Group("Output", "--out --name --preview --register"),
            new Group(
                    "Method (by default, objects are found by their motion and appearance)",
                    "--count --model --detector --learn-from --prompts --preset"),
            new Group("Classes (by default, every track is an \"object\")", "--classes --examples --clusters"),
            new Group("Part of the video", "--start --end --fps --region --ignore --channel --slice"),
            new Group(
                    "With --learn-from or --prompts",
                    "--add-missing --first-frame --prompts-size --prompts-step --prompts-format"),
            new Group("Settings", "--config --set"),
            new Group("On a cluster", "--temporal --again --replace --priority --fairness-key"));

    private HelpPages() {}

    /** Called when the program has all of its commands. */
    static void arrange(CommandLine program) {
        Map<String, IHelpSectionRenderer> sections = new HashMap<>(program.getHelpSectionMap());
        sections.put(SECTION_KEY_DESCRIPTION, help -> help.description() + System.lineSeparator());
        // An example that is wrapped cannot be copied.
        sections.put(
                SECTION_KEY_FOOTER,
                help -> Stream.of(help.commandSpec().usageMessage().footer())
                        .map(line -> line + System.lineSeparator())
                        .collect(Collectors.joining()));
        sections.put(SECTION_KEY_OPTION_LIST, HelpPages::options);
        sections.put(
                SECTION_KEY_COMMAND_LIST,
                help -> help.commandSpec().parent() == null ? commands(help) : help.commandList());
        program.setHelpSectionMap(sections);
    }

    private static String commands(Help help) {
        StringBuilder text = new StringBuilder();
        for (Group group : COMMANDS) {
            Map<String, String> rows = new LinkedHashMap<>();
            // Padded, so that all groups have their descriptions in one column.
            group.members()
                    .forEach(name -> rows.put(
                            "%-12s".formatted(name),
                            Objects.requireNonNull(help.subcommands().get(name))
                                    .commandSpec()
                                    .usageMessage()
                                    .description()[0]));
            text.append(heading(group.heading())).append(help.createTextTable(rows));
        }
        return text.toString();
    }

    private static String options(Help help) {
        List<OptionSpec> rest = new ArrayList<>(help.commandSpec().options());
        if (rest.size() <= FEW_OPTIONS) {
            return help.optionList();
        }
        StringBuilder text = new StringBuilder();
        for (Group group : OPTIONS) {
            List<OptionSpec> options = group.members()
                    .flatMap(name -> Stream.ofNullable(help.commandSpec().findOption(name)))
                    .toList();
            rest.removeAll(options);
            text.append(heading(group.heading())).append(help.optionListExcludingGroups(options));
        }
        return text + heading("Other options") + help.optionListExcludingGroups(rest);
    }

    private static String heading(String title) {
        return "%n%s:%n".formatted(title);
    }
}
