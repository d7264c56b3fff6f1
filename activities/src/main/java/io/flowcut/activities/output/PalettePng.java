package io.flowcut.activities.output;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Longs;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.awt.image.BufferedImage;
import java.awt.image.DataBufferByte;
import java.awt.image.IndexColorModel;
import java.awt.image.Raster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.imageio.ImageIO;
import javax.imageio.stream.MemoryCacheImageInputStream;

/**
 * Label maps as PNG images whose palette index is the label, in the colours that PASCAL VOC and DAVIS use: the bits
 * of the index, three at a time from the lowest, are the bits of red, green and blue from the highest. A map with 16 bits is a grey image.
 */
public final class PalettePng {
    private static final long SIGNATURE = 0x89504e470d0a1a0aL;
    private static final int IHDR = 0x49484452;
    private static final int PLTE = 0x504c5445;
    private static final int IDAT = 0x49444154;
    private static final int IEND = 0x49454e44;
    /** Length, type and checksum around a chunk's content. */
    private static final int CHUNK = 12;
    /** Signature and first chunk. */
    private static final int HEADER = 33;
    /** Where the colour type stands. */
    private static final int COLOUR = 25;

    private static final byte GREY = 0;
    private static final byte PALETTE = 3;
    /** An image of more pixels is taken for a malicious one; 8K has 33 million. */
    private static final long MAX_PIXELS = 1L << 27;
    /** Deflate packs at most 1032 bytes into one (RFC 1951: a bit each for length and distance of 258 bytes). */
    private static final long MAX_PACKING = 1032;

    /** So many images of a video say whether its masks have soft edges. */
    private static final int SAMPLED = 8;

    private PalettePng() {}

    /** The palette: red, green, blue of index 0, then of index 1, to 255. */
    public static byte[] palette() {
        byte[] colours = new byte[3 * 256];
        for (int index = 0; index < 256; index++) {
            int bits = index;
            for (int bit = 7; bits != 0; bit--) {
                for (int channel = 0; channel < 3; channel++) {
                    colours[3 * index + channel] |= (byte) ((bits >> channel & 1) << bit);
                }
                bits >>= 3;
            }
        }
        return colours;
    }

    /**
     * Equal labels give equal bytes. The JDK's writer tries filters on each row, which takes
     * twice as long and makes nothing of labels smaller.
     */
    public static byte[] encode(LabelMap map) {
        int width = map.width();
        byte[] high = map.high();
        int length = (high == null ? width : 2 * width) + 1;
        byte[] rows = new byte[length * map.height()];
        for (int y = 0; y < map.height(); y++) {
            // The first byte of a row says that it has no filter.
            System.arraycopy(map.labels(), y * width, rows, y * length + 1, width);
            for (int x = 0; high != null && x < width; x++) {
                rows[y * length + 2 * x + 1] = high[y * width + x];
                rows[y * length + 2 * x + 2] = map.labels()[y * width + x];
            }
        }
        ByteBuffer header = ByteBuffer.allocate(13).putInt(width).putInt(map.height());
        header.put((byte) (high == null ? Byte.SIZE : Short.SIZE)).put(high == null ? PALETTE : GREY);
        ByteArrayOutputStream png = new ByteArrayOutputStream(1 << 14);
        png.writeBytes(Longs.toByteArray(SIGNATURE));
        write(png, IHDR, header.array());
        if (high == null) {
            write(png, PLTE, palette());
        }
        write(png, IDAT, SparseDeflater.deflate(rows));
        write(png, IEND, new byte[0]);
        return png.toByteArray();
    }

    private static void write(ByteArrayOutputStream png, int type, byte[] content) {
        ByteBuffer chunk = ByteBuffer.allocate(CHUNK + content.length);
        chunk.putInt(content.length).putInt(type).put(content);
        png.writeBytes(chunk.putInt(checksum(chunk.array(), 0, content.length)).array());
    }

    /** Of the type and the content of the chunk that begins at some place. */
    private static int checksum(byte[] png, int at, int length) {
        return Hashing.crc32().hashBytes(png, at + 4, length + 4).asInt();
    }

    /** Reads a file as {@link #decode} does. One that is missing or cannot be read is a BadInput too. */
    public static LabelMap read(Path file) {
        return decode(bytes(file), file.toString());
    }

    private static byte[] bytes(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (NoSuchFileException e) {
            throw badInput(file, "missing");
        } catch (IOException e) {
            throw badInput(file, "cannot be read: " + e.getMessage());
        }
    }

    /**
     * Reads an image with a palette or with grey levels, whose sample values are the labels. A grey image that holds
     * nothing but 0 and 255 is a mask of one object, label 1: so DAVIS 2016 and many tools write them. So is one with soft
     * edges, see {@link FeatheredMask}.
     *
     * @param source name of the file, for messages
     * @throws FlowCutException of type BadInput when it is no such image
     */
    public static LabelMap decode(byte[] png, String source) {
        Samples samples = samples(png, source);
        if (samples.isSoft()) {
            return FeatheredMask.harden(samples.levels().orElseThrow());
        }
        LabelMap labels = samples.labels();
        boolean grey = samples.levels()
                .filter(shown -> Arrays.equals(shown.labels(), labels.labels()))
                .isPresent();
        return grey && labels.highest(LabelMap.VOID - 1) == 0 ? labels.asOneObject() : labels;
    }

    /** Whether the images of a video are masks with soft edges, as a sample of them shows. The first must be grey for that. */
    public static boolean areSoft(List<Path> files) {
        int step = (files.size() + SAMPLED - 1) / SAMPLED;
        for (int i = 0; i < files.size(); i += step) {
            Samples samples = samples(bytes(files.get(i)), files.get(i).toString());
            if (samples.isSoft() || (i == 0 && samples.levels().isEmpty())) {
                return samples.isSoft();
            }
        }
        return false;
    }

    /** Like {@link #read}, for an image among masks with soft edges: what is left of an object may be an edge alone. */
    public static LabelMap readSoft(Path file) {
        Samples samples = samples(bytes(file), file.toString());
        return samples.levels().map(FeatheredMask::harden).orElse(samples.labels());
    }

    /** @param levels what the image shows, where that is grey; tools that make files smaller give greys a palette, in any order */
    private record Samples(LabelMap labels, Optional<LabelMap> levels) {
        boolean isSoft() {
            return levels.filter(FeatheredMask::isSoft).isPresent();
        }
    }

    private static Samples samples(byte[] png, String source) {
        check(png, source);
        try {
            BufferedImage image = ImageIO.read(new MemoryCacheImageInputStream(new ByteArrayInputStream(png)));
            LabelMap labels = labels(image.getRaster(), png[COLOUR - 1] > Byte.SIZE);
            if (image.getColorModel() instanceof IndexColorModel colours && png[COLOUR] == PALETTE) {
                return new Samples(labels, levels(labels, colours));
            }
            return new Samples(labels, labels.isDeep() ? Optional.empty() : Optional.of(labels));
        } catch (IOException | RuntimeException e) {
            // The reader of the JDK answers some damaged images with unchecked exceptions.
            throw new FlowCutException(ErrorType.BAD_INPUT, source + ": not a readable PNG: " + e.getMessage(), e);
        }
    }

    private static LabelMap labels(Raster raster, boolean deep) {
        int width = raster.getWidth();
        int height = raster.getHeight();
        if (Arrays.equals(raster.getSampleModel().getSampleSize(), new int[] {Byte.SIZE})
                && raster.getDataBuffer() instanceof DataBufferByte bytes) {
            return new LabelMap(width, height, bytes.getData());
        }
        int[] values = raster.getSamples(0, 0, width, height, 0, (int[]) null);
        return LabelMap.of(width, height, deep, i -> values[i]);
    }

    /** The levels of a palette of greys; empty for one with colours, as labels have. */
    private static Optional<LabelMap> levels(LabelMap labels, IndexColorModel colours) {
        byte[] levels = new byte[256];
        for (int i = 0; i < colours.getMapSize(); i++) {
            if (colours.getRed(i) != colours.getGreen(i) || colours.getRed(i) != colours.getBlue(i)) {
                return Optional.empty();
            }
            levels[i] = (byte) colours.getRed(i);
        }
        return Optional.of(labels.relabelled(index -> levels[index]));
    }

    /**
     * Refuses what is no PNG file of labels (ISO/IEC 15948). The JDK's reader fills up what is cut short, passes over wrong
     * checksums, and makes room for whatever size the header says.
     */
    private static void check(byte[] bytes, String source) {
        ByteBuffer png = ByteBuffer.wrap(bytes);
        if (png.limit() < HEADER || png.getLong(0) != SIGNATURE || png.getInt(12) != IHDR) {
            throw badInput(source, "not a readable PNG: it has no PNG signature");
        }
        long packed = 0;
        int type = 0;
        for (int at = 8; type != IEND; ) {
            int length = at <= png.limit() - CHUNK ? png.getInt(at) : -1;
            if (length < 0 || length > png.limit() - at - CHUNK) {
                throw badInput(source, "not a readable PNG: it is cut short");
            }
            type = png.getInt(at + 4);
            if (checksum(bytes, at, length) != png.getInt(at + 8 + length)) {
                throw badInput(source, "not a readable PNG: it is damaged (checksum)");
            }
            packed += type == IDAT ? length : 0;
            at += length + CHUNK;
        }
        int width = png.getInt(16);
        int height = png.getInt(20);
        if (width < 1 || height < 1 || (long) width * height > MAX_PIXELS) {
            throw badInput(source, "the image is empty or too large: " + width + "x" + height);
        }
        int depth = png.get(24);
        if ((png.get(COLOUR) != PALETTE && png.get(COLOUR) != GREY) || depth < 1 || depth > 16) {
            throw badInput(source, "not an image of labels: it has neither a palette nor grey levels");
        }
        if (packed * MAX_PACKING < (long) height * (((long) width * depth + 7) / 8)) {
            throw badInput(source, "not a readable PNG: too few data for " + width + "x" + height + " pixels");
        }
    }
}
