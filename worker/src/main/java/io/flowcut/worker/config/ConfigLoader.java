package io.flowcut.worker.config;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.google.common.collect.Maps;
import com.google.common.io.Resources;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.workflows.config.FeaturesConfig;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.Spelling;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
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

    private static final Map<String, ConfigKey> KEYS =
            Maps.uniqueIndex(ConfigSchema.keys(FlowCutConfig.DEFAULT), ConfigKey::key);

    private final Map<String, String> environment;

    public ConfigLoader(Map<String, String> environment) {
        this.environment = environment;
    }

    public FlowCutConfig load(Optional<Path> file, List<String> assignments) {
        return load(Map.of(), file, assignments);
    }

    /** @param base settings by key that take the place of the defaults, such as those of a {@link Preset} */
    public FlowCutConfig load(Map<String, Object> base, Optional<Path> file, List<String> assignments) {
        return read(file, assignments).on(base);
    }

    /** What the user has set, by key. */
    public record Given(Map<String, Object> settings) {
        /** @param base settings by key that take the place of the defaults */
        public FlowCutConfig on(Map<String, Object> base) {
            Map<String, Object> all = new LinkedHashMap<>(base);
            all.putAll(settings);
            return buildNew(all);
        }
    }

    /** The file may be a pipe, so a command reads it only once. */
    public Given read(Optional<Path> file, List<String> assignments) {
        Map<String, Object> given = new LinkedHashMap<>();
        file.ifPresent(path -> given.putAll(flatten(path.toString(), "", readFile(path))));
        given.putAll(readEnvironment());
        for (String assignment : assignments) {
            int equals = assignment.indexOf('=');
            if (equals < 1) {
                throw FlowCutException.config(
                        "--set " + assignment + ": expected section.key=value, such as ncut.tau=0.3");
            }
            ConfigKey key = require(assignment.substring(0, equals).trim(), "--set");
            given.put(key.key(), key.parse(assignment.substring(equals + 1)));
        }
        return new Given(given);
    }

    /**
     * Loads the settings of a request, which another program made, on top of the defaults. How this process is set up does not
     * count: the same request is the same job, whichever worker opens it.
     *
     * @param settings values by key, or by section and name
     * @param parts of the configuration that a request decides; what belongs to workers is refused
     */
    public static FlowCutConfig ofRequest(Map<String, Object> settings, Record... parts) {
        return ofRequest(Map.of(), settings, parts);
    }

    /** @param base settings by key that take the place of the defaults */
    public static FlowCutConfig ofRequest(Map<String, Object> base, Map<String, Object> settings, Record... parts) {
        Map<String, Object> given = flatten("settings", "", Json.COMPACT.valueToTree(settings));
        base.forEach(given::putIfAbsent);
        Set<String> allowed = ConfigSchema.values(parts).keySet();
        for (String key : given.keySet()) {
            if (!allowed.contains(key)) {
                String sections = allowed.stream()
                        .map(name -> name.replaceFirst("[.].*", ".*"))
                        .distinct()
                        .collect(Collectors.joining(", "));
                throw FlowCutException.config("settings: " + key + " is not for a request; allowed: " + sections);
            }
        }
        return buildNew(given);
    }

    /** The keys that the settings of a request give, whether they are nested or not. */
    public static Set<String> keysOfRequest(Map<String, Object> settings) {
        return flatten("settings", "", Json.COMPACT.valueToTree(settings)).keySet();
    }

    /** Loads the settings that run.json has recorded. */
    public static FlowCutConfig ofRun(JsonNode sections) {
        return build(flatten("run.json", "", sections));
    }

    /** The settings, by their keys, with which a request gets the labelling, assembly and training of a configuration. */
    public static Map<String, Object> asRequest(FlowCutConfig config) {
        NetworkConfig network = config.training().network();
        // A backbone brings defaults of its own.
        Map<String, Object> backbone =
                Map.of("network.backbone", network.backbone(), "network.published", network.published());
        Map<String, Object> settings = computing(config);
        // So does a recipe. Only the default model has a choice of recipes, so only its request names one.
        int recipe = config.training().loop().recipe();
        Map<String, Object> usual = computing(build(Map.of(Preset.Training.RECIPE, recipe)));
        if (!network.onDinov2() || network.published()) {
            usual.entrySet().retainAll(computing(build(backbone)).entrySet());
        }
        usual.forEach(settings::remove);
        if (network.predictsBoxes() && recipe == 0) {
            settings.put(Preset.Training.RECIPE, recipe);
        }
        if (config.pipeline().prompts().learn()) {
            // Learning has another default.
            settings.put("network.backbone", network.backbone());
        }
        return settings;
    }

    /** The settings, by their keys, of a request that only labels. */
    public static Map<String, Object> asRequest(PipelineConfig config) {
        Map<String, Object> settings = asRequest(FlowCutConfig.DEFAULT.with(config));
        settings.remove("network.backbone");
        return settings;
    }

    private static Map<String, Object> computing(FlowCutConfig config) {
        return new TreeMap<>(ConfigSchema.values(config.pipeline(), config.assembly(), config.training()));
    }

    /** Loads the configuration of a worker inside another application, whose settings win over the environment. */
    public FlowCutConfig ofApplication(Map<String, ?> settings) {
        Map<String, Object> given = readEnvironment();
        given.putAll(flatten("settings", "", Json.COMPACT.valueToTree(settings)));
        return build(given);
    }

    /** Refuses what only stored outputs may still say. */
    private static FlowCutConfig buildNew(Map<String, Object> given) {
        if (FeaturesConfig.DAVIS.equals(given.get("features.model"))) {
            throw FlowCutException.config(
                    "features.model: davis has been removed, since the default method scores nearly as high; remove the setting");
        }
        return build(given);
    }

    private static FlowCutConfig build(Map<String, Object> given) {
        return (FlowCutConfig) ConfigSchema.rebuild(FlowCutConfig.DEFAULT, Preset.Training.forBackbone(given));
    }

    /** The settings in a YAML file of the program, by their keys. */
    static Map<String, Object> ofResource(String name) {
        try (InputStream in = Resources.getResource(ConfigLoader.class, name).openStream()) {
            return flatten(name, "", new YAMLMapper().readTree(in));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static JsonNode readFile(Path file) {
        byte[] content = new byte[0];
        try {
            content = Files.readAllBytes(file);
            JsonNode root = new YAMLMapper()
                    .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
                    .readTree(content);
            if (root.isObject() || root.isMissingNode() || root.isNull()) {
                return root;
            }
        } catch (NoSuchFileException e) {
            throw FlowCutException.config(file + ": no such configuration file", e);
        } catch (JsonProcessingException e) {
            throw FlowCutException.config(file + ": not YAML: " + cause(e, content), e);
        } catch (IOException e) {
            throw FlowCutException.config(file + ": cannot be read: " + e.getMessage(), e);
        }
        throw FlowCutException.config(
                file + ": expected sections with keys, such as \"ncut:\" and below it \"tau: 0.3\"");
    }

    private static String cause(JsonProcessingException e, byte[] content) {
        // The parser's first line says only what it was doing, such as "while scanning for the next token".
        if (e.getCause() instanceof MarkedYAMLException marked && marked.getProblemMark() != null) {
            int line = marked.getProblemMark().getLine();
            Stream<String> lines = new String(content, StandardCharsets.UTF_8).lines();
            boolean tab = lines.skip(line).findFirst().orElse("").matches(" *\t.*");
            return "line " + (line + 1) + ": "
                    + (tab ? "it is indented with a tab; YAML allows only spaces" : marked.getProblem());
        }
        String where = e.getLocation() == null ? "" : "line " + e.getLocation().getLineNr() + ": ";
        return where + e.getOriginalMessage().lines().findFirst().orElse("");
    }

    /** The values below a node by their keys. */
    private static Map<String, Object> flatten(String source, String prefix, JsonNode node) {
        Map<String, Object> given = new LinkedHashMap<>();
        node.forEachEntry((property, value) -> {
            String name = prefix + property;
            if (value.isObject() && !KEYS.containsKey(name)) {
                given.putAll(flatten(source, name + ".", value));
            } else if (!value.isNull() || !isSection(name)) {
                ConfigKey key = require(name, source);
                given.put(name, key.parse(text(key, value)));
            }
        });
        return given;
    }

    private static String text(ConfigKey key, JsonNode value) {
        if (value.isValueNode()) {
            return value.isNull() ? "" : value.asText();
        }
        if (value.isObject() && key.setting().form() == Settings.Form.OBJECT_OR_EMPTY) {
            return value.toString();
        }
        // Class names and phrases may be given as a list.
        if (!value.isArray() || !key.section().equals("classes") || key.type() != String.class) {
            throw Settings.invalid(key.key(), value, key.expected());
        }
        for (JsonNode entry : value) {
            if (!entry.isTextual() || entry.asText().isBlank() || entry.asText().contains(",")) {
                throw Settings.invalid(key.key(), value, "a list of texts that are not empty and have no comma");
            }
        }
        return value.valueStream().map(JsonNode::asText).collect(Collectors.joining(","));
    }

    private Map<String, Object> readEnvironment() {
        Map<String, ConfigKey> byVariable = Maps.uniqueIndex(KEYS.values(), ConfigKey::environmentName);
        Map<String, Object> given = new LinkedHashMap<>();
        new TreeMap<>(environment).forEach((variable, value) -> {
            ConfigKey key = byVariable.get(variable);
            if (key != null) {
                given.put(key.key(), key.parse(value));
            } else if (variable.startsWith(ENVIRONMENT_PREFIX)) {
                refuseIfMisspelled(variable);
            }
        });
        return given;
    }

    /** Variables that name no section belong to the launcher or to the cluster. */
    private static void refuseIfMisspelled(String variable) {
        String rest = variable.substring(ENVIRONMENT_PREFIX.length());
        String[] parts = rest.toLowerCase(Locale.ROOT).split("_", 2);
        if (isSection(parts[0]) && !SERVICE_VARIABLE.matcher(rest).matches()) {
            Matcher words = Pattern.compile("_([a-z0-9])").matcher(String.join(".", parts));
            String name = words.replaceAll(word -> word.group(1).toUpperCase(Locale.ROOT));
            require(name, "environment variable " + variable);
        }
    }

    private static boolean isSection(String name) {
        return KEYS.values().stream().anyMatch(key -> key.section().equals(name));
    }

    /** @param source where the name stands, for the message that suggests the nearest known key */
    private static ConfigKey require(String name, String source) {
        ConfigKey known = KEYS.get(name);
        if (known != null) {
            return known;
        }
        String ending = name.substring(name.lastIndexOf('.') + 1);
        String nearest = Collections.min(KEYS.keySet(), Comparator.comparingInt(key -> {
            int distance = Spelling.distance(name, key);
            // A right name in the wrong section is nearer than its letters say.
            return key.endsWith(ending) ? Math.min(distance, 1) : distance;
        }));
        throw FlowCutException.config(
                source + ": unknown key " + name + "; did you mean " + nearest + "? (flowcut config lists all keys)");
    }
}
