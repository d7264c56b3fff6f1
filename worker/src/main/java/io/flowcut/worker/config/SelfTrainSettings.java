package io.flowcut.worker.config;

import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.PromptsConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * The defaults in which a self-training differs from its single stages. A request does not name them, so it is the same job for every release. Learning from
 * a person's frames has none of them.
 */
public final class SelfTrainSettings {

    private static final String CONFIRM = "assembly.confirm";

    /** A scene is validated after each of the phases of its training. */
    private static final int VALIDATIONS = 5;

    private SelfTrainSettings() {}

    /** @param loader gives the configuration, with some settings in the place of the defaults */
    public static FlowCutConfig load(Function<Map<String, Object>, FlowCutConfig> loader) {
        return loader.apply(defaults(loader.apply(Map.of(CONFIRM, true))));
    }

    /** @throws FlowCutException of type Config for settings that do not go together */
    public static void check(FlowCutConfig config) {
        config.training().checkSizes();
        PromptsConfig prompts = config.pipeline().prompts();
        if (prompts.learn() && config.training().trainer().named()) {
            throw FlowCutException.config(
                    "trainer.model: cannot be combined with --learn-from, which trains FlowCut's scene model");
        }
        if (config.training().rounds().sample() > 0 && (prompts.given() || prompts.learn())) {
            throw FlowCutException.config(
                    "rounds.sample: cannot be combined with prompts, since the sample would leave some of them out");
        }
    }

    /** The settings that {@link #load} makes this configuration of. */
    public static Map<String, Object> asRequest(FlowCutConfig config) {
        Map<String, Object> settings = ConfigLoader.asRequest(config);
        Map<String, Object> values = ConfigSchema.values(config.assembly(), config.training());
        defaults(config)
                .forEach((key, usual) ->
                        settings.compute(key, (same, any) -> usual.equals(values.get(key)) ? null : values.get(key)));
        return settings;
    }

    private static Map<String, Object> defaults(FlowCutConfig config) {
        if (config.pipeline().prompts().learn()) {
            return Map.of();
        }
        Map<String, Object> defaults = new HashMap<>(Map.of(CONFIRM, true));
        if (!config.assembly().confirm()) {
            return defaults;
        }
        // The model is to label these very videos, and is judged on windows of each.
        defaults.put("assembly.valShare", 0.0);
        defaults.put("rounds.minScore", 0.55);
        defaults.put(
                "rounds.mirroredCopy",
                !config.pipeline().prompts().given() && config.assembly().copy().isEmpty());
        if (config.training().trainer().named()) {
            return defaults;
        }
        NetworkConfig network = config.training().network();
        if (network.ofScene()) {
            defaults.put("training.validationSteps", config.training().loop().steps() / VALIDATIONS);
            defaults.put("training.patience", 2);
        } else if (network.onDinov2()
                && network.head().equals(NetworkConfig.PRETRAINED)
                && network.weights().isEmpty()) {
            // The head is pretrained, and a longer training teaches it which objects the labels miss.
            defaults.put("training.steps", 1000);
            defaults.put("training.learningRate", 1e-3);
        }
        return defaults;
    }
}
