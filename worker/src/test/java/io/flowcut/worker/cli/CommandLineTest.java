package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flowcut.worker.config.ConfigSchema;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.workflows.config.NcutConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class CommandLineTest extends CommandTest {
    private void assertOneLineOnErr(String... parts) {
        assertThat(err.toString().strip())
                .hasLineCount(1)
                .startsWith("flowcut: ")
                .contains(parts);
    }

    @Test
    void helpBeginsWithTheFirstStepsAndTheWaysToLabelAndTrain() {
        assertThat(run("--help")).isZero();
        assertThat(out.toString().lines().limit(5)).contains("First steps:");
        assertThat(out.toString())
                .containsSubsequence(
                        "flowcut demo", "flowcut select", "flowcut label", "flowcut review", "flowcut train")
                .containsSubsequence(
                        "Which way", "label --prompts", "label --learn-from", "self-train", "Label videos:");
        assertThat(err.toString()).isEmpty();
    }

    @Test
    void helpListsEveryCommandOnceUnderTheHeadingOfItsJob() {
        succeed("--help");
        assertThat(out.toString())
                .containsSubsequence(
                        "Label videos:",
                        "  label ",
                        "Train a model and use it:",
                        "  train ",
                        "Operate a cluster:",
                        "  worker ");
        Terminal nowhere = new Terminal(new PrintWriter(err), new PrintWriter(err), false);
        assertThat(RootCommand.commandLine(nowhere, Map.of(), pipeline)
                        .getSubcommands()
                        .keySet())
                .allSatisfy(name -> assertThat(out.toString())
                        .as("its place is in HelpPages")
                        .containsOnlyOnce("\n  " + name + "  "));
    }

    @ParameterizedTest
    @ValueSource(strings = {"label", "predict", "self-train", "submit"})
    void theOptionsOfLabellingStandUnderHeadingsAndBeginWithTheOutputAndTheMethod(String command) {
        succeed(command, "--help");
        assertThat(out.toString())
                .containsSubsequence(
                        "\nOutput:\n  -o, --out",
                        "\nMethod",
                        "--prompts=",
                        "--preset=",
                        "\nClasses",
                        "\nOther options:");
        assertThat(Pattern.compile("(?m)^ {2}(?:-\\w,| {3}) (--[a-z-]+)")
                        .matcher(out.toString().split("Other options:", -1)[1])
                        .results()
                        .map(row -> row.group(1)))
                .as("every other option has its place in HelpPages")
                .isSubsetOf("--json", "--quiet", "--debug", "--help", "--version");
    }

    @Test
    void configShowsTheDozenCommonSettingsAsAFileThatItReads() throws IOException {
        succeed("config", "--common", "--set", "detector.tiles=2");
        assertThat(out.toString().lines().filter(line -> line.matches(" {2}\\w+: .*")))
                .hasSize(12)
                .contains("  tiles: 2");
        Path yaml = Files.writeString(folder.resolve("common.yaml"), out.toString());
        succeed("config", "--config", yaml.toString(), "--common", "--json");
        assertThat(new ObjectMapper().readTree(lastLine()).get("detector"))
                .hasToString("{\"minScore\":0.0,\"tiles\":2}");
    }

    @Test
    void allowedValuesAreSaidInWords() {
        assertThat(ConfigSchema.keys(FlowCutConfig.DEFAULT))
                .allSatisfy(key -> assertThat(key.expected()).doesNotContainPattern("[\\[{*?]"));
        assertThat(run("config", "--set", "models.device=cuda")).isEqualTo(2);
        assertOneLineOnErr("models.device: cuda is not allowed; allowed: auto, cpu, gpu, or gpu:N");
    }

    @Test
    void aPresetIsNamedInAnyCaseAndAnUnknownOneIsRefused() {
        succeed("config", "--json", "--preset", "PAPER");
        assertThat(lastLine()).contains("raft-large");
        assertUsageError(
                "allowed: paper-light, paper-medium, paper, paper-experiment, paper-cpu, best",
                "config",
                "--preset",
                "quick");
    }

    @Test
    void theManualHasTheTableOfAllSettings() throws IOException {
        succeed("config", "--markdown");
        Path manual = Path.of("..", "docs", "configuration.md");
        if (Boolean.getBoolean("flowcut.record")) {
            Files.writeString(manual, Files.readString(manual).split("\\| key ", 2)[0] + out);
        }
        assertThat(Files.readString(manual))
                .as("after a change of settings, run this test with -Dflowcut.record=true")
                .endsWith(out.toString());
    }

    @Test
    void rareSettingsHaveATableOfTheirOwnAndAreAccepted() {
        succeed("config", "--markdown");
        String[] tables = out.toString().split("## Settings for presets", -1);
        assertThat(tables).hasSize(2);
        assertThat(ConfigCommand.RARE).allSatisfy(key -> {
            assertThat(tables[0]).doesNotContain("| `" + key + "` |");
            assertThat(tables[1]).contains("| `" + key + "` |");
        });
        succeed("config", "--json", "--set", "ncut.maxMasks=5");
        assertThat(lastLine()).contains("\"maxMasks\":5");
    }

    @Test
    void theSiteGetsTheHelpOfAllCommands() {
        succeed("--markdown");
        Terminal nowhere = new Terminal(new PrintWriter(err), new PrintWriter(err), false);
        assertHasHelp(out.toString(), RootCommand.commandLine(nowhere, Map.of(), pipeline));
        assertThat(out.toString()).contains("\n## flowcut dataset assemble\n", "--learn-from=PATH");
    }

    private static void assertHasHelp(String page, CommandLine command) {
        String name = command.getCommandSpec().qualifiedName();
        assertThat(page).containsOnlyOnce("\n## " + name + "\n\n```text\nUsage: " + name + " ");
        command.getSubcommands().values().forEach(below -> assertHasHelp(page, below));
    }

    @Test
    void everyCommandHasHelp() {
        for (String command : new String[] {"demo", "label", "config"}) {
            out.getBuffer().setLength(0);
            assertThat(run(command, "--help")).as(command).isZero();
            assertThat(out.toString()).as(command).contains("Usage: flowcut " + command, "Example");
        }
    }

    @Test
    void versionNamesWhatLabelsDependOn() {
        assertThat(run("--version")).isZero();
        assertThat(out.toString())
                .containsPattern("flowcut \\d+\\.\\d+\\.\\d+ \\(git [0-9a-z-]+\\)")
                .containsPattern(
                        "Java " + Runtime.version().feature() + ".*, OpenCV 4\\.\\d+\\.\\d+, Temporal SDK 1\\.\\d+");
    }

    @Test
    void usageErrorsExitWithTwoAndOneLine() {
        assertThat(run()).isEqualTo(2);
        assertOneLineOnErr("a command is missing");
        assertUsageError("did you mean", "lable", "x");
        assertUsageError("--out", "label", "x");
        assertUsageError("INPUT", "label", "--out", "x");
        assertUsageError("--sett", "label", "x", "--out", "y", "--sett", "a=b");
    }

    private void assertUsageError(String part, String... arguments) {
        err.getBuffer().setLength(0);
        assertThat(run(arguments)).isEqualTo(2);
        assertOneLineOnErr(part, "--help)");
    }

    @Test
    void configurationErrorsExitWithTwoBeforeAnythingIsWritten() {
        Path target = folder.resolve("out");
        assertThat(run("label", folder.toString(), "--out", target.toString(), "--set", "ncut.tua=1", "--json"))
                .isEqualTo(2);
        assertOneLineOnErr("unknown key ncut.tua; did you mean ncut.tau?");
        assertThat(target).doesNotExist();
    }

    @Test
    void badInputExitsWithOneAndAlsoSaysSoInJson() throws IOException {
        assertThat(run(
                        "label",
                        folder.resolve("missing").toString(),
                        "--out",
                        folder.resolve("out").toString(),
                        "--json"))
                .isEqualTo(1);
        assertOneLineOnErr("missing");
        JsonNode json = new ObjectMapper().readTree(lastLine());
        assertThat(json.get("state").asText()).isEqualTo("failed");
        assertThat(json.get("exitCode").asInt()).isEqualTo(1);
        assertThat(json.get("error").asText()).contains("missing");
    }

    @Test
    void anOutputFolderThatIsAFileIsNamed() throws IOException {
        Path file = Files.writeString(folder.resolve("file"), "precious");
        assertThat(run("label", folder.toString(), "--out", file.toString())).isEqualTo(1);
        assertOneLineOnErr(file.toString(), "is a file, not a folder");
        assertThat(file).hasContent("precious");
    }

    @Test
    void configPrintsYamlThatConfigReads() throws IOException {
        environment = Map.of("FLOWCUT_NCUT_TAU", "0.35");
        assertThat(run("config", "--set", "flow.stride=2")).isZero();
        assertThat(out.toString()).contains("  tau: 0.35", "  stride: 2", "  # ");
        Path yaml = Files.writeString(folder.resolve("config.yaml"), out.toString());

        environment = Map.of();
        out.getBuffer().setLength(0);
        assertThat(run("config", "--config", yaml.toString(), "--json")).isZero();
        JsonNode json = new ObjectMapper().readTree(lastLine());
        assertThat(json.at("/ncut/tau").asDouble()).isEqualTo(0.35);
        assertThat(json.at("/flow/stride").asInt()).isEqualTo(2);
        assertThat(json.at("/storage/uri").asText()).isEmpty();
    }

    @Test
    void configPrintsTheTableForTheReadme() {
        assertThat(run("config", "--markdown")).isZero();
        assertThat(out.toString())
                .contains("| `ncut.tau` | `" + NcutConfig.DEFAULT.tau() + "` | a number from -1 to 1 |")
                .contains("| `crf.enabled` | `true` | true \\| false |");
    }

    private String lastLine() {
        return out.toString().strip().lines().reduce("", (first, second) -> second);
    }
}
