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

/** Reads how a camera was held from the EXIF data of an image, which have the form of a TIFF file. */
final class ExifOrientation {
    private ExifOrientation() {}

    /** Finds the orientation; data that cannot be read say none, as viewers take them. */
    static Orientation of(byte[] content, int from, int length) {
        ImageReader reader = ImageIO.getImageReadersByFormatName("tiff").next();
        try (ImageInputStream exif = new MemoryCacheImageInputStream(new ByteArrayInputStream(content, from, length))) {
            reader.setInput(exif);
            TIFFField field = TIFFDirectory.createFromMetadata(reader.getImageMetadata(0))
                    .getTIFFField(BaselineTIFFTagSet.TAG_ORIENTATION);
            return field == null ? Orientation.AS_STORED : Orientation.ofExif(field.getAsInt(0));
        } catch (IOException | RuntimeException e) {
            return Orientation.AS_STORED;
        } finally {
            reader.dispose();
        }
    }
}
