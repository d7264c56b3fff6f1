package io.flowcut.workflows.config;

import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.upgrade.Strict;

/**
 * Changes to training clips, the same for all frames of a clip. The defaults are the preset dinov2.
 *
 * @param flip probability that a clip is mirrored
 * @param scaleMin smallest factor that a clip is resized by
 * @param scaleMax largest factor that a clip is resized by; what then lies outside is cropped at random
 * @param copyPaste probability that objects of another clip are pasted into a clip
 * @param colour strength of random changes of brightness, contrast and saturation; 0 = none
 */
@Section("augmentation")
public record AugmentationConfig(double flip, double scaleMin, double scaleMax, double copyPaste, double colour)
        implements Strict {
    public static final AugmentationConfig DEFAULT = new AugmentationConfig(0.5, 0.8, 1.5, 0.8, 0.15);

    /** These settings for frames that are enlarged by a factor first. */
    public AugmentationConfig zoomed(double zoom) {
        return new AugmentationConfig(flip, zoom * scaleMin, zoom * scaleMax, copyPaste, colour);
    }
}
