package io.flowcut.activities.training.input;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.workflows.config.AugmentationConfig;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.TrainingConfig;
import java.util.Map;

/** Training configurations for tests. */
public final class Configs {
    /** The network of the preset tiny. */
    public static final NetworkConfig TINY = new NetworkConfig(
            "tiny",
            "",
            96,
            160,
            64,
            4,
            12,
            3,
            128,
            false,
            2,
            true,
            true,
            true,
            "",
            0,
            /* published= */ false,
            /* open= */ false);

    private Configs() {}

    /** The default model at another size, without augmentation. */
    public static TrainingConfig dinov2(int height, int width, int steps) {
        JsonMapper mapper = new JsonMapper();
        ObjectNode config = mapper.valueToTree(TrainingConfig.DEFAULT);
        config.withObject("network").put("height", height).put("width", width);
        config.withObject("loop").put("steps", steps).put("batch", 1).put("warmupSteps", 5);
        config.set("augmentation", mapper.valueToTree(new AugmentationConfig(0, 1, 1, 0, 0)));
        return mapper.convertValue(config, TrainingConfig.class);
    }

    /** The preset scene for objects and crops of less than half the size. */
    public static TrainingConfig scene(int steps, String weights) {
        TrainingConfig all = TrainingConfig.DEFAULT;
        return new TrainingConfig(
                new NetworkConfig(
                        "scene",
                        weights,
                        32,
                        32,
                        8,
                        0,
                        100,
                        0,
                        0,
                        false,
                        0,
                        false,
                        false,
                        false,
                        "",
                        12,
                        /* published= */ false,
                        /* open= */ false),
                Settings.with(all.loop(), Map.of("steps", steps, "batch", 8, "learningRate", 6e-3, "clipNorm", 2.0)),
                all.augmentation(),
                all.rounds());
    }

    /**
     * The preset tiny with other values.
     *
     * @param network keys of the section network
     * @param loop keys of the section training
     */
    public static TrainingConfig training(
            Map<String, Object> network, Map<String, Object> loop, AugmentationConfig augmentation) {
        JsonMapper mapper = new JsonMapper();
        ObjectNode config = mapper.valueToTree(TrainingConfig.DEFAULT);
        config.set("network", mapper.valueToTree(TINY));
        config.withObject("network").put("look", false);
        config.withObject("loop").put("clipFrames", 2).put("batch", 4);
        config.withObject("network").setAll(mapper.<ObjectNode>valueToTree(network));
        config.withObject("loop").setAll(mapper.<ObjectNode>valueToTree(loop));
        config.set("augmentation", mapper.valueToTree(augmentation));
        return mapper.convertValue(config, TrainingConfig.class);
    }
}
