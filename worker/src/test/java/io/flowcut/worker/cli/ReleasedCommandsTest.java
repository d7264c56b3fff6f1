package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import io.flowcut.activities.testing.TestData;
import io.flowcut.worker.service.StandardPipeline;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;

/** The command lines and the settings file of the last release are still understood. */
class ReleasedCommandsTest extends CommandTest {
    private static final Pattern SYNOPSIS = Pattern.compile("^Usage: .*(?:\\n {8,}.*)*");
    private static final Pattern OPTION = Pattern.compile(
            "(?m)^ {2,6}(?:(-\\w|(?<= {6})--[a-z-]+), )?(--[a-z0-9-]+)(\\[?)=?(\\S*)(.*(?:\\n {8,}.*)*)");
    private static final Pattern PARAMETER = Pattern.compile("(?m)^ {6}\\[?[A-Z]+]?(\\.{3})?(?= {2})");
    private static final Pattern SUBCOMMAND = Pattern.compile("(?m)^ {2}([a-z-]+) {2,}");
    private static final Pattern CHOICE = Pattern.compile("(?:One of|:) ([\\w-]+(?:, [\\w-]+)+)(?:\\.| \\()");

    /** The help describes each preset after its name. */
    private static final Pattern DESCRIBED =
            Pattern.compile("(?:^|[.,;:]|or|and) ([a-z][\\w-]*)(?=: | \\(| and paper-| are )");

    /** What is given where the help does not name a word; the others take any text. */
    private static final Map<String, String> VALUES = Map.of(
            "KEY=VALUE", "flow.stride=1",
            "WxH", "64x48",
            "N[-M]", "1-2",
            "[VIDEO=]DIR", "clip=masks",
            "1..5", "1");

    private Path released() throws IOException {
        return TestData.unpackRelease("75b017e7", folder);
    }

    private static CommandLine program() {
        PrintWriter nowhere = new PrintWriter(new StringWriter());
        return RootCommand.commandLine(new Terminal(nowhere, nowhere, false), Map.of(), new StandardPipeline(Map.of()));
    }

    @TestFactory
    Stream<DynamicTest> everyOptionAndParameterIsAccepted() throws IOException {
        CommandLine program = program();

        try (Stream<Path> files = Files.list(released().resolve("help"))) {
            return files
                    .sorted()
                    .map(file -> DynamicTest.dynamicTest(file.getFileName().toString(), () -> check(program, file)))
                    .toList()
                    .stream();
        }
    }

    /** An option as the help of a command shows it. */
    private record Option(List<String> names, List<String> values, boolean required) {}

    private static List<Option> options(String help) {
        String synopsis =
                SYNOPSIS.matcher(help).results().findFirst().orElseThrow().group();
        List<Option> options = new ArrayList<>();
        for (MatchResult row : OPTION.matcher(help).results().toList()) {
            List<String> names = Stream.of(row.group(1), row.group(2))
                    .filter(Objects::nonNull)
                    .toList();
            options.add(new Option(
                    names, values(row), names.stream().anyMatch(name -> synopsis.contains(" " + name + "="))));
        }
        return options;
    }

    private static List<String> subcommands(String help) {
        String[] parts = help.split("\nCommands:\n");
        return parts.length < 2
                ? List.of()
                : SUBCOMMAND
                        .matcher(parts[1].split("\n\n")[0])
                        .results()
                        .map(row -> row.group(1))
                        .toList();
    }

    private static void check(CommandLine program, Path file) throws IOException {
        String help = Files.readString(file);
        String name = file.getFileName().toString().replace(".txt", "");
        List<String> command = List.of(name.split(" ")).subList(1, name.split(" ").length);
        List<String> parameters = new ArrayList<>();
        PARAMETER
                .matcher(help)
                .results()
                .forEach(row -> parameters.addAll(row.group(1) == null ? List.of("1") : List.of("1", "2")));
        CommandLine today = program;
        for (String word : command) {
            today = Objects.requireNonNull(today.getSubcommands().get(word), word);
        }
        assertThat(today.getSubcommands().keySet()).containsAll(subcommands(help));
        List<Option> options = options(help);
        assertThat(options).hasSizeGreaterThan(2);
        for (Option option : options) {
            for (String each : option.names()) {
                for (String value : option.values()) {
                    List<String> line = new ArrayList<>(command);
                    options.stream()
                            .filter(other -> other.required() && other != option)
                            .forEach(other -> line.add(
                                    other.names().get(0) + "=" + other.values().get(0)));
                    line.add(value.isEmpty() ? each : each + "=" + value);
                    line.addAll(parameters);
                    ParseResult parsed = program.parseArgs(line.toArray(String[]::new));
                    while (parsed.hasSubcommand()) {
                        parsed = parsed.subcommand();
                    }
                    assertThat(parsed.hasMatchedOption(each)).as("%s", line).isTrue();
                }
            }
        }
    }

    /** Values that an option takes; the empty one where it can stand alone. */
    private static List<String> values(MatchResult option) {
        String label = option.group(4);
        if (label.isEmpty()) {
            return List.of("");
        }
        if (option.group(3).equals("[")) {
            return List.of("", "1");
        }
        String text = option.group(5).replaceAll("\\s+", " ");
        Matcher choice = CHOICE.matcher(text);
        if (label.equals("KIND") && text.contains("shapes")) {
            return List.of("shapes", "mice");
        }
        if (List.of("FORMAT", "PRESET").contains(label)) {
            if (choice.find()) {
                return List.of(choice.group(1).split(", "));
            }
            List<String> described =
                    DESCRIBED.matcher(text).results().map(name -> name.group(1)).toList();
            assertThat(described).as(option.group()).hasSizeGreaterThanOrEqualTo(4);
            return described;
        }
        return List.of(VALUES.getOrDefault(label, label.contains(",") && !label.contains("[") ? label : "1"));
    }

    @Test
    void aFileWithAllSettingsIsReadWhole() throws IOException {
        Path file = released().resolve("config.yaml");
        assertThat(run("config", "--config", file.toString()))
                .as(err.toString())
                .isZero();
        ObjectMapper yaml = new ObjectMapper(new YAMLFactory());
        JsonNode effective = yaml.readTree(out.toString());
        JsonNode given = yaml.readTree(file.toFile());
        assertThat(given).isNotEmpty();
        given.properties()
                .forEach(section -> section.getValue()
                        .properties()
                        .forEach(setting -> assertThat(
                                        effective.path(section.getKey()).path(setting.getKey()))
                                .as(section.getKey() + "." + setting.getKey())
                                .isEqualTo(setting.getValue())));
    }
}
