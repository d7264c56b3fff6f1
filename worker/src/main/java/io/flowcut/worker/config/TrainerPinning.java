package io.flowcut.worker.config;

import static io.flowcut.workflows.error.FlowCutException.missingModel;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.flowcut.activities.base.storage.AnyFiles;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.PythonSource;
import io.flowcut.activities.models.store.install.TrainerAdder;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.TrainerConfig;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Binds a job to one version of a user's trainer before it begins: its settings get the digest by which workers find the code in their own model caches. */
public final class TrainerPinning {

    private static final JsonMapper SORTED = JsonMapper.builder()
            .enable(JsonNodeFeature.WRITE_PROPERTIES_SORTED)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    /** The settings of FlowCut's own models. */
    private static final Pattern UNUSED = Pattern.compile("(network|augmentation|training)[.](?!device$).*");

    private TrainerPinning() {}

    /**
     * Checks the trainer that the user of a command has named by its path, and adds it to this machine's model cache. Only a command may call this, with its own settings.
     *
     * @throws FlowCutException that names the file, the line and the cause
     */
    public static FlowCutConfig allowNamed(FlowCutConfig given) {
        TrainerConfig trainer = given.training().trainer();
        requireUsed(given.training());
        if (!trainer.model().contains("/")) {
            return pin(given);
        }
        if (trainer.model().contains(":/")) {
            throw missingModel(
                    trainer.model(),
                    "a trainer is code, which is never loaded from a store or a registry; add it with flowcut models add, and give its name");
        }
        String digest = new TrainerAdder(given.models().inPython(), DiskFiles.FAST)
                .add(Path.of(trainer.model()), trainer.sha256());
        return pin(given.with("trainer.sha256", digest));
    }

    /**
     * The settings with the digest of their trainer, and with its parameters in one spelling. It runs no code.
     *
     * @throws FlowCutException when the trainer is not known, or a setting would have no effect
     */
    public static FlowCutConfig pin(FlowCutConfig given) {
        TrainerConfig trainer = given.training().trainer();
        requireUsed(given.training());
        if (!trainer.named()) {
            return given;
        }
        return given.with("trainer.sha256", trainer.sha256().isEmpty() ? digest(given) : trainer.sha256())
                .with("trainer.params", withParams(trainer.params(), Map.of()));
    }

    private static void requireUsed(TrainingConfig config) {
        Map<String, Object> changed = ConfigSchema.values(config);
        ConfigSchema.values(TrainingConfig.DEFAULT).forEach(changed::remove);
        boolean named = config.trainer().named();
        changed.keySet().stream()
                .filter(key -> named ? UNUSED.matcher(key).matches() : key.startsWith("trainer."))
                .findFirst()
                .ifPresent(key -> {
                    throw FlowCutException.config(key + ": has no effect "
                            + (named
                                    ? "with a trainer, which gets only its own parameters (--param)"
                                    : "without a trainer"));
                });
    }

    private static String digest(FlowCutConfig config) {
        String name = config.training().trainer().model();
        if (!ModelCard.isName(name)) {
            throw missingModel(
                    name,
                    "a worker runs no code that a request names; add it on the workers with flowcut models add, and give its name");
        }
        ModelCache cache = config.models().open();
        try (AnyFiles files = new AnyFiles(config.storage().options(""))) {
            Optional<ModelCard> listed = cache.names().contains(name)
                    ? Optional.empty()
                    : PythonCatalog.of(config.storage(), files).flatMap(catalog -> catalog.byName(name));
            ModelCard card = listed.orElseGet(() -> cache.find(name).card());
            if (!card.file().equals(PythonSource.MAIN)) {
                throw missingModel("model " + name, "not a model in Python, so it cannot train");
            }
            return card.sha256().orElseThrow();
        }
    }

    /**
     * A trainer's parameters with further ones, sorted by name.
     *
     * @param params a JSON object, or empty
     * @param further each value is JSON, or else a text
     */
    public static String withParams(String params, Map<String, String> further) {
        ObjectNode all = params.isEmpty()
                ? SORTED.createObjectNode()
                : (ObjectNode)
                        parse(params).orElseThrow(() -> Settings.invalid("trainer.params", params, "a JSON object"));
        // Python's own spelling is as likely as JSON's.
        Map<String, String> python = Map.of("True", "true", "False", "false", "None", "null");
        further.forEach((name, value) ->
                all.set(name, parse(python.getOrDefault(value, value)).orElseGet(() -> TextNode.valueOf(value))));
        try {
            return all.isEmpty() ? "" : SORTED.writeValueAsString(all);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Optional<JsonNode> parse(String text) {
        try {
            return Optional.of(SORTED.reader()
                            .with(JsonReadFeature.ALLOW_LEADING_DECIMAL_POINT_FOR_NUMBERS)
                            .readTree(text))
                    .filter(node -> !node.isMissingNode());
        } catch (JsonProcessingException e) {
            return Optional.empty();
        }
    }
}
