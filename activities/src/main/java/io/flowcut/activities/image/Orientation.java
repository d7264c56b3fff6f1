package io.flowcut.activities.image;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import javax.imageio.ImageIO;
import javax.imageio.ImageReader;
import javax.imageio.plugins.tiff.BaselineTIFFTagSet;
import javax.imageio.plugins.tiff.TIFFDirectory;
import javax.imageio.plugins.tiff.TIFFField;
import javax.imageio.stream.ImageInputStream;
import javax.imageio.stream.MemoryCacheImageInputStream;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.opencv_core.Mat;

/**
 * How a stored image is laid to be seen upright: first mirrored left to right or not, then turned.
 *
 * @param quarterTurns clockwise turns by 90 degrees, 0 to 3
 */
public record Orientation(boolean mirrored, int quarterTurns) {
    public static final Orientation AS_STORED = new Orientation(false, 0);

    /**
     * The orientation that a display matrix comes closest to.
     *
     * @param a what x adds to x; the y axis points down
     * @param b what x adds to y
     * @param c what y adds to x
     * @param d what y adds to y
     */
    public static Orientation ofMatrix(double a, double b, double c, double d) {
        return a * d < b * c ? new Orientation(true, turns(-a, -b)) : new Orientation(false, turns(a, b));
    }

    private static int turns(double x, double y) {
        return (int) Math.floorMod(Math.round(Math.atan2(y, x) / (Math.PI / 2)), 4L);
    }

    /** The orientation with this axis of x, and without the mirroring. */
    public Orientation unmirrored() {
        return mirrored ? new Orientation(false, (quarterTurns + 2) % 4) : this;
    }

    /** What EXIF data say, which have the form of a TIFF file. Data that cannot be read say nothing, as viewers take them. */
    static Orientation ofExif(byte[] content, int from, int length) {
        ImageReader reader = ImageIO.getImageReadersByFormatName("tiff").next();
        try (ImageInputStream exif = new MemoryCacheImageInputStream(new ByteArrayInputStream(content, from, length))) {
            reader.setInput(exif);
            TIFFField field = TIFFDirectory.createFromMetadata(reader.getImageMetadata(0))
                    .getTIFFField(BaselineTIFFTagSet.TAG_ORIENTATION);
            return field == null ? AS_STORED : ofExif(field.getAsInt(0));
        } catch (IOException | RuntimeException e) {
            return AS_STORED;
        } finally {
            reader.dispose();
        }
    }

    /** The orientation of a number from 1 to 8, as EXIF has it; any other number says nothing. */
    static Orientation ofExif(int number) {
        return switch (number) {
            case 2 -> new Orientation(true, 0);
            case 3 -> new Orientation(false, 2);
            case 4 -> new Orientation(true, 2);
            case 5 -> new Orientation(true, 3);
            case 6 -> new Orientation(false, 1);
            case 7 -> new Orientation(true, 1);
            case 8 -> new Orientation(false, 3);
            default -> AS_STORED;
        };
    }

    /** Whether width and height change places. */
    public boolean swapsSides() {
        return quarterTurns % 2 == 1;
    }

    /** The image as it is seen. */
    public RgbImage apply(RgbImage image) {
        FrameSize upright = image.size().turned(this);
        return new RgbImage(upright.width(), upright.height(), apply(image.pixels(), image.size(), 3));
    }

    /** The image as it is seen, for pixels of any number of bytes. */
    public byte[] apply(byte[] source, FrameSize stored, int channels) {
        if (equals(AS_STORED)) {
            return source;
        }
        try (Mat image = PlaneFilter.mat(source, stored.width(), stored.height(), channels)) {
            if (mirrored) {
                opencv_core.flip(image, image, /* flipCode= */ 1);
            }
            if (quarterTurns > 0) {
                // OpenCV numbers one, two and three clockwise turns from 0.
                opencv_core.rotate(image, image, quarterTurns - 1);
            }
            return PlaneFilter.bytes(image);
        }
    }
}
