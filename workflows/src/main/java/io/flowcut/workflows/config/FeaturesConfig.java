package io.flowcut.workflows.config;

import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;
import io.flowcut.workflows.upgrade.Added;
import io.flowcut.workflows.upgrade.Strict;

/** Features of the tokens of a frame and of the image of its flow. */
@Section("features")
public record FeaturesConfig(
        @Setting(
                value = "how instances are found: flowcut = from motion over a whole shot and objectness;"
                        + " motion = from motion alone;"
                        + " no-davis = another name for flowcut; or normalised cuts of each frame on the features of"
                        + " a network: shipped-dinov2, a name in the model cache, or a model's folder",
                form = Settings.Form.MODEL)
        String model,

        @Setting(
                value =
                        "size in pixels of the image that features are extracted from: HEIGHTxWIDTH, or fitN for N pixels"
                                + " on the shorter side; auto = 480x480 for a network that takes any size",
                form = Settings.Form.FEATURE_SIZE)
        String size,

        @Setting("whether cuts by DINOv2 use the features of the flow's colour image, as the paper and other"
                + " networks do; otherwise they use the motion relative to the camera, which is better")
        @Added
        boolean flowImage)
        implements Strict {
    /** Objects are found by their motion and objectness. */
    public static final String FLOWCUT = "flowcut";

    /** Objects are found by their motion alone. */
    public static final String MOTION = "motion";

    /** What stored outputs of 0.9.0 say if their networks were trained on DAVIS, whose terms are non-commercial. No new job may ask for it. */
    public static final String DAVIS = "davis";

    /** Another name for {@link #FLOWCUT}, from releases whose default networks were trained on DAVIS. */
    private static final String NO_DAVIS = "no-davis";

    /** Frames are cut by the features of the DINOv2 that ships with FlowCut. */
    public static final String SHIPPED = "shipped-dinov2";

    private static final String AUTO = "auto";

    public static final FeaturesConfig DEFAULT = new FeaturesConfig(FLOWCUT, AUTO, /* flowImage= */ false);

    public FeaturesConfig {
        model = NO_DAVIS.equals(model) ? FLOWCUT : model;
    }

    /** Whether a network describes tokens. */
    public boolean byNetwork() {
        return !model.equals(MOTION) && !model.equals(FLOWCUT) && !model.equals(DAVIS);
    }

    /** What outputs call the model, without the folder that it lies in. */
    public String name() {
        return model.substring(model.lastIndexOf('/') + 1);
    }

    /** Whether the size is the method's own. */
    public boolean sizeIsAuto() {
        return size.equals(AUTO);
    }

    public String effectiveSize() {
        return sizeIsAuto() ? "480x480" : size;
    }

    /** These settings under no name of a model, for keys that hold the digest of the model instead. */
    public FeaturesConfig withoutModel() {
        return new FeaturesConfig("any", size, flowImage);
    }
}
