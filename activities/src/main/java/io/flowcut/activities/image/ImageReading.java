package io.flowcut.activities.image;

/**
 * How the images of a folder are read, all in the same way.
 *
 * @param upright whether they are turned and mirrored as their EXIF orientation says
 * @param black level of an image with more than 8 bits that becomes 0
 * @param white level that becomes 255; where it is not above black, 8 of the bits are taken as they are
 */
public record ImageReading(boolean upright, double black, double white) {
    public static final ImageReading AS_STORED = new ImageReading(/* upright= */ false, 0, 0);

    boolean spreads() {
        return white > black;
    }
}
