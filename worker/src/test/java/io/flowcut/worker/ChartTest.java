package io.flowcut.worker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.worker.cli.RootCommand;
import io.flowcut.worker.cli.Terminal;
import io.flowcut.worker.config.ConfigKey;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.ConfigSchema;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.service.StandardPipeline;
import io.flowcut.worker.service.WorkerQueue;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.Settings.Setting;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** What the chart in helm/ says to the program is what the program understands. */
class ChartTest {
    private static final Path HELM = Path.of("..", "helm");
    private static final String CONFIG = "/etc/flowcut/config/flowcut.yaml";

    @TempDir
    Path folder;

    private static JsonNode json(String file) throws IOException {
        return new ObjectMapper().readTree(HELM.resolve(file).toFile());
    }

    private static JsonNode definitions() throws IOException {
        return json("flowcut/values.schema.json").get("$defs");
    }

    private static CommandLine commands() {
        Terminal quiet = new Terminal(new PrintWriter(new StringWriter()), new PrintWriter(new StringWriter()), false);
        return RootCommand.commandLine(quiet, Map.of(), new StandardPipeline(Map.of()));
    }

    /** The Go tests of the chart write this file from what the chart renders. */
    @Test
    void everyCommandLineOfTheChartIsUnderstood() throws IOException {
        JsonNode commands = json("test/testdata/commands.json");
        assertThat(commands.size()).isGreaterThan(15);
        String manual = Files.readString(Path.of("..", "docs", "operations.md"))
                + Files.readString(Path.of("..", "docs", "security.md"));
        for (JsonNode command : commands) {
            String from = command.get("from").asText();
            Path file = Files.writeString(
                    folder.resolve("flowcut.yaml"), command.get("config").asText());
            List<String> arguments = new ArrayList<>();
            command.get("args").forEach(argument -> arguments.add(argument.asText()));
            arguments.replaceAll(argument -> argument.equals(CONFIG) ? file.toString() : argument);

            CommandLine.ParseResult parsed = commands().parseArgs(arguments.toArray(String[]::new));
            while (parsed.hasSubcommand()) {
                parsed = parsed.subcommand();
            }
            assertThat(parsed.unmatched()).as(from).isEmpty();
            if (parsed.hasMatchedOption("--queues")) {
                assertThat(WorkerQueue.parse(parsed.matchedOptionValue("--queues", "")))
                        .as(from)
                        .isNotEmpty();
            }
            FlowCutConfig config =
                    new ConfigLoader(Map.of()).load(Optional.of(file), parsed.matchedOptionValue("--set", List.of()));
            assertThat(config.metrics().port()).as(from).isIn(0, 9464);
            for (JsonNode variable : command.get("env")) {
                String name = variable.asText();
                if (name.startsWith("TEMPORAL_") || name.startsWith("FLOWCUT_")) {
                    assertThat(manual).as(from).contains("`" + name + "`");
                }
            }
        }
    }

    @Test
    void theSchemaOfTheChartHasEverySetting() throws IOException {
        ObjectNode sections = JsonNodeFactory.instance.objectNode();
        for (ConfigKey key : ConfigSchema.keys(FlowCutConfig.DEFAULT)) {
            sections.withObjectProperty(key.section())
                    .put("type", "object")
                    .put("additionalProperties", false)
                    .withObjectProperty("properties")
                    .set(key.name(), schema(key));
        }
        if (Boolean.getBoolean("flowcut.record")) {
            JsonNode whole = json("flowcut/values.schema.json");
            whole.withObject("/$defs/config").set("properties", sections);
            DefaultIndenter lines = new DefaultIndenter("  ", "\n");
            DefaultPrettyPrinter layout = new DefaultPrettyPrinter(
                            Separators.createDefaultInstance().withObjectFieldValueSpacing(Separators.Spacing.AFTER))
                    .withObjectIndenter(lines)
                    .withArrayIndenter(lines);
            Files.writeString(
                    HELM.resolve("flowcut/values.schema.json"),
                    new ObjectMapper().writer(layout).writeValueAsString(whole) + "\n");
        }
        assertThat(definitions().at("/config/properties").toPrettyString())
                .as("after a change of settings, run this test with -Dflowcut.record=true")
                .isEqualTo(sections.toPrettyString());
    }

    private static ObjectNode schema(ConfigKey key) {
        Setting setting = key.setting();
        ObjectNode schema = JsonNodeFactory.instance
                .objectNode()
                .put(
                        "description",
                        key.setting().value() + (key.expected().isEmpty() ? "" : " (" + key.expected() + ")"));
        if (key.type() == boolean.class) {
            return schema.put("type", "boolean");
        }
        if (key.type() == double.class) {
            return schema.put("type", "number").put("minimum", setting.min()).put("maximum", setting.max());
        }
        if (key.type() != String.class) {
            return schema.put("type", "integer")
                    .put("minimum", (long) setting.min())
                    .put("maximum", (long) setting.max());
        }
        schema.put("type", "string");
        Settings.words(setting).forEach(word -> schema.withArrayProperty("enum").add(word));
        return setting.form() == Settings.Form.ANY
                ? schema
                : schema.put("pattern", "^(" + setting.form().pattern() + ")$");
    }

    @Test
    void theSchemaOfTheChartHasEveryQueue() throws IOException {
        List<String> allowed = new ArrayList<>();
        definitions().at("/pool/properties/queues/items/enum").forEach(queue -> allowed.add(queue.asText()));
        assertThat(allowed)
                .isEqualTo(Arrays.stream(WorkerQueue.values())
                        .map(queue -> queue.name().toLowerCase(Locale.ROOT))
                        .toList());
    }
}
