package io.flowcut.workflows.config;

import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;
import io.flowcut.workflows.upgrade.Strict;

/** Background subtraction, which finds and separates the objects before a fixed camera. */
@Section("fixed")
public record FixedConfig(
        @Setting(
                value = "when background subtraction is used: in suitable shots, in the whole video, or never",
                oneOf = {FixedConfig.AUTO, FixedConfig.ALWAYS, FixedConfig.NEVER})
        String camera,

        @Setting(
                value =
                        "the number of individuals, in each region if several are given; without a detector or a trained model it implies fixed.camera=always; 0 = unknown",
                min = 0,
                max = 1000)
        int count)
        implements Strict {
    static final String AUTO = "auto";
    static final String ALWAYS = "always";
    static final String NEVER = "never";

    public static final FixedConfig DEFAULT = new FixedConfig(AUTO, 0);

    /** For a video that background subtraction suits as a whole. */
    public static final FixedConfig WHOLE_VIDEO = new FixedConfig(ALWAYS, 0);

    /** Whether it takes the place of the default method, without a test. A detector or a trained model takes the place of both. */
    public boolean forced() {
        return count > 0 || always();
    }

    boolean always() {
        return camera.equals(ALWAYS);
    }

    boolean never() {
        return camera.equals(NEVER);
    }

    boolean automatic() {
        return count == 0 && camera.equals(AUTO);
    }
}
