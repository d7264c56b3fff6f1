package io.flowcut.activities.image;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * How the images of a folder are read, all in the same way.
 *
 * @param upright whether they are turned and mirrored as their EXIF orientation says
 * @param black level of an image with more than 8 bits that becomes 0
 * @param white level that becomes 255; where it is not above black, 8 of the bits are taken as they are
 * @param byPercentiles where the levels were fitted to the noise or to the usual exposure, the reading without that; else null. The digest of a video follows from it, so that
 *     stored labels and corrections still belong to the video
 */
public record ImageReading(
        boolean upright,
        double black,
        double white,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ImageReading byPercentiles) {
    public static final ImageReading AS_STORED = new ImageReading(/* upright= */ false, 0, 0);

    public ImageReading(boolean upright, double black, double white) {
        this(upright, black, white, null);
    }

    boolean spreads() {
        return white > black;
    }
}
