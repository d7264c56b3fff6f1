package io.flowcut.workflows.config;

import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;
import io.flowcut.workflows.upgrade.Strict;

/** Optical flow from frame t to the frames t + stride and t - stride. */
@Section("flow")
public record FlowConfig(
        @Setting(
                value = "optical flow estimator: dis = OpenCV's DIS; or a network, given by its name in the"
                        + " model cache or by its folder",
                form = Settings.Form.MODEL)
        String model,

        @Setting(
                value = "distance in frames over which optical flow is estimated; footage.autoStride handles"
                        + " slow motion automatically",
                min = 1,
                max = 16)
        int stride,

        @Setting(value = "longer side in pixels of the image that optical flow is estimated on", min = 64, max = 4096)
        int maxSide)
        implements Strict {
    /** OpenCV's dense inverse search, which needs no network. */
    public static final String DIS = "dis";

    public static final FlowConfig DEFAULT = new FlowConfig(DIS, 1, 432);

    /** Whether a network estimates flow. */
    public boolean byNetwork() {
        return !model.equals(DIS);
    }

    /** These settings under no name of a model, for keys that hold the digest of the model instead. */
    public FlowConfig withoutModel() {
        return new FlowConfig("any", stride, maxSide);
    }
}
