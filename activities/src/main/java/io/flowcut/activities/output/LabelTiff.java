package io.flowcut.activities.output;

import com.twelvemonkeys.imageio.metadata.tiff.TIFF;
import com.twelvemonkeys.imageio.metadata.tiff.TIFFEntry;
import com.twelvemonkeys.imageio.plugins.tiff.TIFFImageMetadata;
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
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.imageio.IIOImage;
import javax.imageio.ImageWriteParam;
import javax.imageio.ImageWriter;
import javax.imageio.stream.ImageOutputStream;
import javax.imageio.stream.MemoryCacheImageOutputStream;

/** Label maps as the pages of a TIFF file, whose numbers are the labels. What is wrong with one throws a {@link FlowCutException} of type BadInput. */
public final class LabelTiff {
    /** The description of a page in a stack that leaves frames out. */
    private static final Pattern FRAME = Pattern.compile("frame=(\\d{1,9})");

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

    /** The frame that a page says it shows; empty in a stack that has all frames. */
    public static OptionalInt statedFrame(Tiff tiff, long page) {
        Matcher stated = FRAME.matcher(tiff.description(page));
        return stated.matches() ? OptionalInt.of(Integer.parseInt(stated.group(1))) : OptionalInt.empty();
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
        write(pages, IntStream.range(0, pages.size()).toArray(), to);
    }

    /** @param frames the frame of each page, ascending; the pages state them unless they count from 0 without a gap */
    public static void write(List<LabelMap> pages, int[] frames, OutputStream to) throws IOException {
        boolean stated = frames.length > 0 && frames[frames.length - 1] >= frames.length;
        ImageWriter writer = new TIFFImageWriterSpi().createWriterInstance(null);
        try (ImageOutputStream out = new MemoryCacheImageOutputStream(to)) {
            ImageWriteParam deflate = writer.getDefaultWriteParam();
            deflate.setCompressionMode(ImageWriteParam.MODE_EXPLICIT);
            deflate.setCompressionType("ZLib");
            writer.setOutput(out);
            writer.prepareWriteSequence(null);
            for (int number = 0; number < frames.length; number++) {
                LabelMap page = pages.get(number);
                BufferedImage image = new BufferedImage(page.width(), page.height(), BufferedImage.TYPE_USHORT_GRAY);
                short[] samples = ((DataBufferUShort) image.getRaster().getDataBuffer()).getData();
                for (int i = 0; i < samples.length; i++) {
                    samples[i] = (short) page.label(i);
                }
                TIFFImageMetadata tags = stated
                        ? new TIFFImageMetadata(
                                List.of(new TIFFEntry(TIFF.TAG_IMAGE_DESCRIPTION, "frame=" + frames[number])))
                        : null;
                writer.writeToSequence(new IIOImage(image, null, tags), deflate);
            }
            writer.endWriteSequence();
        } finally {
            writer.dispose();
        }
    }
}
