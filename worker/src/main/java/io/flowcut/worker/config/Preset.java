package io.flowcut.worker.config;

import io.flowcut.workflows.config.NetworkConfig;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Settings that belong together: the paper's method with its own models, from the exact one to cheaper ones, and the best labels. A preset
 * comes before the configuration file, so whatever is set there, in the environment or on the command line wins over it.
 */
public enum Preset {
    /** RAFT-large with 12 updates on images of half the size, and DINO in bfloat16. */
    PAPER_LIGHT(Map.of("flow.model", "raft-large-12", "flow.maxSide", 428, "features.model", "dino-vits8-bf16")),
    /** RAFT-large with 20 updates on images of half the size; DINO as in the paper. */
    PAPER_MEDIUM(Map.of("flow.model", "raft-large", "flow.maxSide", 428, "features.model", "dino-vits8")),
    /** The paper: RAFT-large with 20 updates and DINO ViT-S/8, both in single precision. */
    PAPER(Map.of("flow.model", "raft-large", "flow.maxSide", 854, "features.model", "dino-vits8", "crf.maxSide", 1280)),
    /** The default method, with instances that SAM 2.1 proposes and tracks. */
    BEST(Map.of("outline.model", "sam2.1-hiera-tiny"));

    /** Released names. They did not say that these are the paper's method, which on a CPU is slower than the default even at its lightest. */
    private static final Map<String, Preset> EARLIER_NAMES =
            Map.of("fast", PAPER_LIGHT, "balanced", PAPER_MEDIUM, "exact", PAPER);

    private final Map<String, Object> settings;

    Preset(Map<String, Object> settings) {
        this.settings = settings;
    }

    public Map<String, Object> settings() {
        return settings;
    }

    /** The preset of a name as users type it. */
    public static Optional<Preset> named(String name) {
        return Stream.of(values())
                .filter(preset -> preset.label().equalsIgnoreCase(name))
                .findFirst()
                .or(() -> Optional.ofNullable(EARLIER_NAMES.get(name.toLowerCase(Locale.ROOT))));
    }

    public static String names() {
        return Stream.of(values()).map(Preset::label).collect(Collectors.joining(", "));
    }

    private String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Settings of a training that belong together; the same wins over them. */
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

        /** Given settings on top of what suits their backbone: a residual one needs those of {@link #TINY}. Learning from prompts takes {@link #SCENE}. */
        static Map<String, Object> forBackbone(Map<String, Object> given) {
            boolean learns = Boolean.parseBoolean(String.valueOf(given.get("prompts.learn")));
            Object backbone = given.getOrDefault(BACKBONE, learns ? NetworkConfig.SCENE : NetworkConfig.DINOV2);
            Training preset = backbone.equals(NetworkConfig.DINOV2)
                    ? DINOV2
                    : backbone.equals(NetworkConfig.SCENE) ? SCENE : TINY;
            Map<String, Object> settings = preset.settings();
            settings.putAll(given);
            return settings;
        }

        public Map<String, Object> settings() {
            Map<String, Object> settings = new LinkedHashMap<>();
            if (this == SCENE) {
                settings.put(BACKBONE, NetworkConfig.SCENE);
                settings.put("network.head", "");

                settings.put("network.height", 96);
                settings.put("network.width", 96);
                settings.put("network.channels", 16);
                settings.put("network.queries", 1000);
                settings.put("training.steps", 2400);
                settings.put("training.batch", 4);
                settings.put("training.learningRate", 6e-3);
                settings.put("training.clipNorm", 2.0);
                settings.put("training.checkpointSteps", 240);
                settings.put("training.logSteps", 25);
            } else if (this != DINOV2) {
                settings.put(BACKBONE, "tiny");
                settings.put("network.head", "");
                settings.put("network.height", 96);
                settings.put("network.width", 160);
                settings.put("network.channels", 64);
                settings.put("network.heads", 4);
                settings.put("network.queries", 12);
                settings.put("network.layers", 3);
                settings.put("network.feedForward", 128);
                settings.put("network.encoderLayers", 2);
                settings.put("network.motion", true);
                settings.put("network.look", true);
                settings.put("network.fineMasks", true);
                settings.put("training.steps", 1800);
                settings.put("training.batch", 4);
                settings.put("training.learningRate", 1e-3);
                settings.put("training.clipFrames", 2);
                settings.put("augmentation.scaleMin", 1.0);
                settings.put("augmentation.scaleMax", 1.2);
                settings.put("augmentation.copyPaste", 0.0);
                settings.put("augmentation.colour", 0.1);
            }
            if (this == R50) {
                settings.put(BACKBONE, "resnet50");
                settings.put("network.height", 384);
                settings.put("network.width", 640);
                settings.put("network.channels", 256);
                settings.put("network.heads", 8);
                settings.put("network.queries", 100);
                settings.put("network.layers", 9);
                settings.put("network.feedForward", 2048);
                settings.put("network.deformable", true);
                settings.put("network.encoderLayers", 6);
                settings.put("network.motion", false);
                settings.put("network.look", false);
                settings.put("network.fineMasks", false);
                settings.put("training.steps", 6000);
                settings.put("training.batch", 4);
                settings.put("training.accumulation", 4);
                settings.put("training.learningRate", 1e-4);
                settings.put("training.backboneRate", 0.1);
                settings.put("training.warmupSteps", 10);
                settings.put("training.schedule", "step");
                settings.put("training.clipNorm", 0.01);
                settings.put("training.validationSteps", 1000);
                settings.put("training.lossPoints", 12544);
                settings.put("augmentation.scaleMin", 0.75);
                settings.put("augmentation.scaleMax", 1.5);
                settings.put("augmentation.copyPaste", 0.3);
                settings.put("augmentation.colour", 0.3);
            }
            return settings;
        }
    }
}
