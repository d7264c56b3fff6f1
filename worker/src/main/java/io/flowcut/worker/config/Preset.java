package io.flowcut.worker.config;

import io.flowcut.workflows.config.NetworkConfig;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Settings that belong together: the paper's method with its own models, from the exact one to cheaper ones, and the best labels. A preset
 * comes before the configuration file, so whatever is set there, in the environment or on the command line wins over it.
 */
public enum Preset {
    /** RAFT-large with 12 updates on images of half the size, and DINO in bfloat16. */
    PAPER_LIGHT(Map.of("flow.model", "raft-large-12", "flow.maxSide", 428, "features.model", "dino-vits8-bf16")),
    /** RAFT-large with 20 updates on images of half the size, and DINO in single precision. */
    PAPER_MEDIUM(Map.of("flow.model", "raft-large", "flow.maxSide", 428, "features.model", "dino-vits8")),
    /** The paper's cuts: RAFT-large with 20 updates and DINO ViT-S/8, both in single precision. */
    PAPER(Map.of("flow.model", "raft-large", "flow.maxSide", 854, "features.model", "dino-vits8", "crf.maxSide", 1280)),
    /** All three stages of the paper, for {@code self-train}. Its file says where each value comes from. */
    PAPER_EXPERIMENT,
    /** The paper's stages with the networks that ship with FlowCut, for a CPU. */
    PAPER_CPU,
    /** The default method, whose tracks SAM 2.1 then refines. */
    BEST(Map.of("outline.model", "sam2.1-hiera-tiny"));

    private final Supplier<Map<String, Object>> settings;

    /** One whose settings are in a file of its name. */
    Preset() {
        settings = () -> ConfigLoader.ofResource("/presets/" + this + ".yaml");
    }

    Preset(Map<String, Object> settings) {
        this.settings = () -> settings;
    }

    public Map<String, Object> settings() {
        return settings.get();
    }

    /** The preset of a name as users type it. */
    public static Optional<Preset> named(String name) {
        return Stream.of(values())
                .filter(preset -> preset.toString().equalsIgnoreCase(name))
                .findFirst();
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Settings of a training that belong together. All other sources override them. */
    public enum Training {
        /** A head on the DINOv2 that ships with FlowCut: the defaults. */
        DINOV2,
        /** A small convolutional model that sees optical flow as well. */
        TINY,
        /** The paper's model: ResNet-50, 100 queries, 9 layers, deformable attention; for a GPU. */
        R50,
        /** A small U-Net that learns one scene from a few labelled frames. */
        SCENE;

        private static final String BACKBONE = "network.backbone";

        static final String RECIPE = "training.recipe";

        /** Stands where a preset leaves a setting alone. */
        private static final Object USUAL = new Object();

        private record Row(String key, Object tiny, Object r50, Object scene) {}

        private static final List<Row> TABLE = List.of(
                new Row(BACKBONE, "tiny", "resnet50", NetworkConfig.SCENE),
                new Row("network.head", "", "", ""),
                new Row("network.height", 96, 384, 96),
                new Row("network.width", 160, 640, 96),
                new Row("network.channels", 64, 256, 16),
                new Row("network.heads", 4, 8, USUAL),
                new Row("network.queries", 12, 100, 1000),
                new Row("network.layers", 3, 9, USUAL),
                new Row("network.feedForward", 128, 2048, USUAL),
                new Row("network.encoderLayers", 2, 6, USUAL),
                new Row("network.motion", true, false, USUAL),
                new Row("network.look", true, false, USUAL),
                new Row("network.fineMasks", true, false, USUAL),
                new Row("network.deformable", USUAL, true, USUAL),
                new Row("training.steps", 1800, 6000, 2400),
                new Row("training.batch", 4, 4, 4),
                new Row("training.learningRate", 1e-3, 1e-4, 6e-3),
                new Row("training.clipFrames", 2, 2, USUAL),
                new Row("training.accumulation", USUAL, 4, USUAL),
                new Row("training.backboneRate", USUAL, 0.1, USUAL),
                new Row("training.warmupSteps", USUAL, 10, USUAL),
                new Row("training.schedule", USUAL, "step", USUAL),
                new Row("training.clipNorm", USUAL, 0.01, 2.0),
                new Row("training.validationSteps", USUAL, 1000, USUAL),
                new Row("training.lossPoints", USUAL, 12544, USUAL),
                new Row("training.checkpointSteps", USUAL, USUAL, 240),
                new Row("training.logSteps", USUAL, USUAL, 25),
                new Row("augmentation.scaleMin", 1.0, 0.75, USUAL),
                new Row("augmentation.scaleMax", 1.2, 1.5, USUAL),
                new Row("augmentation.copyPaste", 0.0, 0.3, USUAL),
                new Row("augmentation.colour", 0.1, 0.3, USUAL));

        /** Given settings on top of what suits their backbone: a residual one needs those of {@link #TINY}, or of {@link #R50} in the published layout. Learning from prompts takes {@link #SCENE}. */
        static Map<String, Object> forBackbone(Map<String, Object> given) {
            boolean learns = Boolean.parseBoolean(String.valueOf(given.get("prompts.learn")));
            boolean published = Boolean.parseBoolean(String.valueOf(given.get("network.published")));
            Object usual = published ? "resnet50" : NetworkConfig.DINOV2;
            Object backbone = given.getOrDefault(BACKBONE, learns ? NetworkConfig.SCENE : usual);
            Training residual = published ? R50 : TINY;
            Training convolutional = backbone.equals(NetworkConfig.SCENE) ? SCENE : residual;
            Map<String, Object> settings = (backbone.equals(NetworkConfig.DINOV2) ? DINOV2 : convolutional).settings();
            settings.putAll(given);
            if (!backbone.equals(NetworkConfig.DINOV2) || "".equals(given.get("network.head"))) {
                // The other models have only one recipe.
                settings.put(RECIPE, 0);
            }
            if (Integer.valueOf(0).equals(settings.get(RECIPE))) {
                settings.putIfAbsent("training.steps", 3000);
                settings.putIfAbsent("training.batch", 8);
            }
            return settings;
        }

        public Map<String, Object> settings() {
            Map<String, Object> settings = new LinkedHashMap<>();
            for (Row row : TABLE) {
                Object value = switch (this) {
                    case DINOV2 -> USUAL;
                    case TINY -> row.tiny();
                    case R50 -> row.r50();
                    case SCENE -> row.scene();
                };
                settings.put(row.key(), value);
            }
            settings.values().removeIf(USUAL::equals);
            return settings;
        }
    }
}
