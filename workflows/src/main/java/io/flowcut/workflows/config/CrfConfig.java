package io.flowcut.workflows.config;

import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;
import io.flowcut.workflows.upgrade.Strict;

/**
 * Refinement of a mask by a dense conditional random field. Spatial deviations are those for an image of 854 pixels on
 * its longer side; for other images they scale with that side.
 *
 * @param confidence probability that the given mask is right, at each pixel
 * @param gaussianSxy spatial deviation of the Gaussian kernel in pixels
 * @param bilateralSxy spatial deviation of the bilateral kernel in pixels
 * @param bilateralSrgb colour deviation of the bilateral kernel in grey levels
 * @param minIou masks are dropped whose IoU before and after refinement is below this
 */
@Section("crf")
public record CrfConfig(
        @Setting("whether masks are refined by a dense CRF, or by a guided filter for the default trained model")
        boolean enabled,

        @Setting(value = "maximum number of mean-field iterations", min = 1, max = 100)
        int iterations,

        double confidence,
        double gaussianSxy,
        double gaussianCompat,
        double bilateralSxy,
        double bilateralSrgb,
        double bilateralCompat,
        double minIou,

        @Setting(
                value = "maximum length in pixels of a frame's longer side during refinement; larger frames are"
                        + " scaled down",
                min = 64,
                max = 8192)
        int maxSide,

        @Setting(
                value = "masks whose quality score is at most this are dropped and not refined; -1 = all are refined",
                min = -1,
                max = 1)
        double minScore)
        implements Strict {
    public static final CrfConfig DEFAULT = new CrfConfig(true, 10, 0.9, 3, 7, 50, 5, 10, 0.5, 480, 0.2);
}
