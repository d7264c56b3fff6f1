package io.flowcut.activities.classes;

import io.flowcut.activities.image.ImageDecoder;
import io.flowcut.activities.image.ImageEncoder;
import io.flowcut.activities.image.ImageReading;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.encoder.ObjectCrop;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.error.FlowCutException;
import java.awt.image.BufferedImage;
import java.util.Optional;

/** Crops as image files. The alpha channel is the mask: the object is opaque, and its surroundings show through faintly. */
public final class CropFiles {

    /** The alpha of the surroundings; from half on, a pixel belongs to the object. */
    private static final int FAINT = 96;

    private static final int OPAQUE = 255;

    private CropFiles() {}

    public static byte[] encode(ObjectCrop crop) {
        int side = ObjectCrop.SIDE;
        int[] colours = crop.image().buffered().getRGB(0, 0, side, side, null, 0, side);
        byte[] mask = crop.mask();
        for (int i = 0; i < colours.length; i++) {
            colours[i] = ((mask[i] & 0xff) > OPAQUE / 2 ? OPAQUE : FAINT) << 24 | (colours[i] & 0xffffff);
        }
        BufferedImage image = new BufferedImage(side, side, BufferedImage.TYPE_INT_ARGB);
        image.setRGB(0, 0, side, side, colours, 0, side);
        return ImageEncoder.png(image);
    }

    /**
     * The object that an image of any size shows: its opaque part if some of it is transparent, and otherwise the whole.
     *
     * @param file names it in messages
     * @throws FlowCutException of type BadInput when it is no image
     */
    public static ObjectCrop decode(String file, byte[] content) {
        ImageDecoder decoder = new ImageDecoder();
        // The alpha channel is not turned as EXIF data say.
        Optional<BinaryMask> opaque = decoder.opaque(file, content);
        RgbImage image = decoder.decode(file, content, new ImageReading(opaque.isEmpty(), 0, 0), Integer.MAX_VALUE);
        return opaque.map(mask -> ObjectCrop.of(image, Rle.encode(mask))).orElseGet(() -> ObjectCrop.whole(image));
    }
}
