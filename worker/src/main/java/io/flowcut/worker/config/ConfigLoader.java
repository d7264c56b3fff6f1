package io.flowcut.worker.config;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.google.common.collect.Maps;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.yaml.snakeyaml.error.MarkedYAMLException;

/**
 * Puts the configuration together. Later layers win: defaults, a preset, the YAML file, environment variables such as {@code
 * FLOWCUT_NCUT_TAU}, then {@code section.key=value} assignments from the command line. Every problem is a
 * {@link FlowCutException} of type Config with one line that names the key.
 */
public final class ConfigLoader {
    static final String ENVIRONMENT_PREFIX = "FLOWCUT_";

    /** Variables that Kubernetes sets in every pod for a service whose name begins with flowcut. */
    private static final Pattern SERVICE_VARIABLE =
            Pattern.compile("(.*_)?(SERVICE_HOST|SERVICE_PORT.*|PORT(_\\d.*)?)");

    private static final ConfigSchema SCHEMA = new ConfigSchema();
    private final Map<String, String> environment;

    /**
     * @param environment environment variables of the process; those without the prefix {@code FLOWCUT_} are not looked
     *     at
     */
    public ConfigLoader(Map<String, String> environment) {
        this.environment = Map.copyOf(environment);
    }

    public FlowCutConfig load(Optional<Path> file, List<String> assignments) {
        return load(Map.of(), file, assignments);
    }

    /**
     * Loads the configuration on top of settings that take the place of the defaults, such as those of a {@link Preset}.
     *
     * @param base settings by key
     * @param assignments {@code section.key=value}, in order
     */
    public FlowCutConfig load(Map<String, Object> base, Optional<Path> file, List<String> assignments) {
        Map<String, Object> given = new LinkedHashMap<>(base);
        file.ifPresent(path -> readFile(path, given));
        readEnvironment(given);
        for (String assignment : assignments) {
            int equals = assignment.indexOf('=');
            if (equals < 1) {
                throw FlowCutException.config(
                        "--set " + assignment + ": expected section.key=value, such as ncut.tau=0.3");
            }
            ConfigKey key = SCHEMA.require(assignment.substring(0, equals).trim(), "--set");
            given.put(key.key(), key.parse(assignment.substring(equals + 1)));
        }
        return build(given);
    }

    /**
     * Loads the settings of a request, which another program made, on top of the defaults. How this process is set up does not
     * count: the same request is the same job, whichever worker opens it.
     *
     * @param settings values by key, or by section and name
     * @param parts of the configuration that a request decides; what belongs to workers is refused
     */
    public static FlowCutConfig ofRequest(Map<String, Object> settings, Record... parts) {
        Map<String, Object> given = new LinkedHashMap<>();
        flatten("settings", "", Json.COMPACT.valueToTree(settings), given);
        List<String> allowed = Stream.of(parts)
                .flatMap(part -> ConfigSchema.values(part).keySet().stream())
                .map(ConfigKey::key)
                .toList();
        for (String key : given.keySet()) {
            if (!allowed.contains(key)) {
                throw FlowCutException.config("settings: " + key + " is not for a request; allowed: "
                        + allowed.stream()
                                .map(name -> name.substring(0, name.indexOf('.')))
                                .distinct()
                                .collect(Collectors.joining(".*, ", "", ".*")));
            }
        }
        return build(given);
    }

    /** Loads the settings that run.json has recorded. */
    public static FlowCutConfig ofRun(JsonNode sections) {
        Map<String, Object> given = new LinkedHashMap<>();
        flatten("run.json", "", sections, given);
        return build(given);
    }

    /** The settings, by their keys, with which a request gets the labelling, assembly and training of a configuration. */
    public static Map<String, Object> asRequest(FlowCutConfig config) {
        // A backbone brings defaults of its own.
        Map<String, Object> backbone =
                Map.of("network.backbone", config.training().network().backbone());
        Map<String, Object> usual = computing(FlowCutConfig.DEFAULT);
        Map<String, Object> withBackbone = computing(build(backbone));
        Map<String, Object> settings = computing(config);
        settings.entrySet()
                .removeIf(one -> usual.entrySet().contains(one)
                        && withBackbone.entrySet().contains(one));
        if (config.pipeline().prompts().learn()) {
            // Learning has another default.
            settings.putAll(backbone);
        }
        return settings;
    }

    private static Map<String, Object> computing(FlowCutConfig config) {
        Map<String, Object> settings = new TreeMap<>();
        Stream.of(config.pipeline(), config.assembly(), config.training())
                .forEach(part -> ConfigSchema.values(part).forEach((key, value) -> settings.put(key.key(), value)));
        return settings;
    }

    /**
     * Loads the configuration of a worker inside another application.
     *
     * @param settings values by key, or by section and name; they win over the environment
     */
    public FlowCutConfig ofApplication(Map<String, ?> settings) {
        Map<String, Object> given = new LinkedHashMap<>();
        readEnvironment(given);
        flatten("settings", "", Json.COMPACT.valueToTree(settings), given);
        return build(given);
    }

    private static FlowCutConfig build(Map<String, Object> given) {
        return (FlowCutConfig) ConfigSchema.rebuild(FlowCutConfig.DEFAULT, Preset.Training.forBackbone(given));
    }

    private static void readFile(Path file, Map<String, Object> given) {
        JsonNode root;
        ObjectMapper mapper = new YAMLMapper().enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
        byte[] content = new byte[0];
        try {
            content = Files.readAllBytes(file);
            root = mapper.readTree(content);
        } catch (NoSuchFileException e) {
            throw FlowCutException.config(file + ": no such configuration file", e);
        } catch (JsonProcessingException e) {
            throw FlowCutException.config(file + ": not YAML: " + cause(e, content), e);
        } catch (IOException e) {
            throw FlowCutException.config(file + ": cannot be read: " + e.getMessage(), e);
        }
        if (root.isMissingNode() || root.isNull()) {
            return;
        }
        if (!root.isObject()) {
            throw FlowCutException.config(
                    file + ": expected sections with keys, such as \"ncut:\" and below it \"tau: 0.3\"");
        }
        flatten(file.toString(), "", root, given);
    }

    private static String cause(JsonProcessingException e, byte[] content) {
        // The parser's first line says only what it was doing, such as "while scanning for the next token".
        if (e.getCause() instanceof MarkedYAMLException marked && marked.getProblemMark() != null) {
            int line = marked.getProblemMark().getLine();
            boolean tab = new String(content, StandardCharsets.UTF_8)
                    .lines()
                    .skip(line)
                    .limit(1)
                    .anyMatch(text -> text.matches(" *\t.*"));
            return "line " + (line + 1) + ": "
                    + (tab ? "it is indented with a tab; YAML allows only spaces" : marked.getProblem());
        }
        String where = e.getLocation() == null ? "" : "line " + e.getLocation().getLineNr() + ": ";
        return where + e.getOriginalMessage().lines().findFirst().orElse("");
    }

    private static void flatten(String source, String prefix, JsonNode node, Map<String, Object> given) {
        for (Map.Entry<String, JsonNode> property : node.properties()) {
            String name = prefix + property.getKey();
            JsonNode value = property.getValue();
            if (value.isObject() && SCHEMA.find(name).isEmpty()) {
                flatten(source, name + ".", value, given);
            } else if (!value.isNull() || !SCHEMA.hasSection(name)) {
                ConfigKey key = SCHEMA.require(name, source);
                if (value.isArray() && key.section().equals("classes") && key.type() == String.class) {
                    value = TextNode.valueOf(joined(key, value));
                }
                if (!value.isValueNode()) {
                    throw Settings.invalid(key.key(), value, key.expected());
                }
                given.put(key.key(), key.parse(value.isNull() ? "" : value.asText()));
            }
        }
    }

    /** Class names and phrases may be given as a list. */
    private static String joined(ConfigKey key, JsonNode list) {
        if (list.valueStream()
                .anyMatch(entry -> !entry.isTextual()
                        || entry.asText().isBlank()
                        || entry.asText().contains(","))) {
            throw Settings.invalid(key.key(), list, "a list of texts that are not empty and have no comma");
        }
        return list.valueStream().map(JsonNode::asText).collect(Collectors.joining(","));
    }

    private void readEnvironment(Map<String, Object> given) {
        Map<String, ConfigKey> byVariable = Maps.uniqueIndex(SCHEMA.keys(), ConfigKey::environmentName);
        new TreeMap<>(environment).forEach((variable, value) -> {
            if (!variable.startsWith(ENVIRONMENT_PREFIX)) {
                return;
            }
            ConfigKey key = byVariable.get(variable);
            if (key != null) {
                given.put(key.key(), key.parse(value));
                return;
            }
            String rest = variable.substring(ENVIRONMENT_PREFIX.length());
            String section = rest.contains("_") ? rest.substring(0, rest.indexOf('_')) : rest;
            // Other FLOWCUT_ variables belong to the launcher or to the cluster.
            if (SCHEMA.hasSection(section.toLowerCase(Locale.ROOT))
                    && !SERVICE_VARIABLE.matcher(rest).matches()) {
                SCHEMA.require(camel(rest), "environment variable " + variable);
            }
        });
    }

    /** {@code NCUT_MAX_MASKS} to {@code ncut.maxMasks}. */
    private static String camel(String screaming) {
        int dot = screaming.indexOf('_');
        if (dot < 0) {
            return screaming.toLowerCase(Locale.ROOT);
        }
        String name = screaming.substring(dot + 1).toLowerCase(Locale.ROOT);
        String joined = Pattern.compile("_([a-z0-9])")
                .matcher(name)
                .replaceAll(match -> match.group(1).toUpperCase(Locale.ROOT));
        return screaming.substring(0, dot).toLowerCase(Locale.ROOT) + "." + joined;
    }
}
