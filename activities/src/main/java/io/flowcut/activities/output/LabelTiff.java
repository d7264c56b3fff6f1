package io.flowcut.activities.output;

import com.twelvemonkeys.imageio.plugins.tiff.TIFFImageWriterSpi;
import io.flowcut.activities.image.OmeSet;
import io.flowcut.activities.image.Tiff;
import io.flowcut.activities.image.TiffStack;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.workflows.error.FlowCutException;
import java.awt.image.BufferedImage;
import java.awt.image.DataBuffer;
import java.awt.image.DataBufferUShort;
import java.awt.image.Raster;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import javax.imageio.IIOImage;
import javax.imageio.ImageWriteParam;
import javax.imageio.ImageWriter;
import javax.imageio.stream.ImageOutputStream;
import javax.imageio.stream.MemoryCacheImageOutputStream;

/** Label maps as the pages of a TIFF file, whose numbers are the labels. What is wrong with one throws a {@link FlowCutException} of type BadInput. */
public final class LabelTiff {
    private LabelTiff() {}

    /** The places of the frames of a file. */
    public static long[] frames(Tiff tiff, Runnable alive) {
        TiffStack stack = TiffStack.inFileOrder(tiff, alive).described(OmeSet.Folder.NONE, alive);
        if (stack.channels() * stack.samples() * stack.slices() > 1) {
            throw tiff.broken("not an image of labels: it has colours, channels or slices");
        }
        if (!stack.warnings().isEmpty()) {
            throw tiff.broken(stack.warnings().get(0));
        }
        return stack.frames(0, 0).values().stream()
                .mapToLong(TiffStack.Page::place)
                .toArray();
    }

    /** As in a PNG file, 8 bits with nothing but 0 and 255 are a mask of one object. */
    public static LabelMap read(Tiff tiff, long page) {
        Raster raster = tiff.read(page, /* shown= */ false);
        float[] values = raster.getSamples(0, 0, raster.getWidth(), raster.getHeight(), 0, (float[]) null);
        boolean binary = raster.getTransferType() == DataBuffer.TYPE_BYTE;
        for (float value : values) {
            if (value != (char) value) {
                throw tiff.broken("not an image of labels: it has the value " + value
                        + ", and not only whole numbers from 0 to " + LabelMap.DEEP_VOID);
            }
            binary &= value == 0 || value == 255;
        }
        LabelMap map = LabelMap.deep(raster.getWidth(), raster.getHeight(), i -> (int) values[i]);
        return binary ? map.asOneObject() : map;
    }

    /** Writes pages of 16 bits with Deflate; they are asked for one by one. */
    public static void write(List<LabelMap> pages, OutputStream to) throws IOException {
        ImageWriter writer = new TIFFImageWriterSpi().createWriterInstance(null);
        try (ImageOutputStream out = new MemoryCacheImageOutputStream(to)) {
            ImageWriteParam deflate = writer.getDefaultWriteParam();
            deflate.setCompressionMode(ImageWriteParam.MODE_EXPLICIT);
            deflate.setCompressionType("ZLib");
            writer.setOutput(out);
            writer.prepareWriteSequence(null);
            for (LabelMap page : pages) {
                BufferedImage image = new BufferedImage(page.width(), page.height(), BufferedImage.TYPE_USHORT_GRAY);
                short[] samples = ((DataBufferUShort) image.getRaster().getDataBuffer()).getData();
                for (int i = 0; i < samples.length; i++) {
                    samples[i] = (short) page.label(i);
                }
                writer.writeToSequence(new IIOImage(image, null, null), deflate);
            }
            writer.endWriteSequence();
        } finally {
            writer.dispose();
        }
    }
}
