package io.flowcut.activities.image;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.twelvemonkeys.imageio.metadata.Directory;
import com.twelvemonkeys.imageio.metadata.Entry;
import com.twelvemonkeys.imageio.metadata.tiff.TIFF;
import com.twelvemonkeys.imageio.metadata.tiff.TIFFReader;
import com.twelvemonkeys.imageio.plugins.tiff.TIFFImageReaderSpi;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.TextFile;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.awt.image.Raster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import javax.imageio.ImageReader;
import javax.imageio.stream.ImageInputStreamImpl;

/**
 * A TIFF or BigTIFF file, of which only the pages that are asked for are fetched. TwelveMonkeys decodes them. It would first read the directories of all pages,
 * so it is shown each page as a file of its own. A page is known by its place: the offset of its directory or, where the first directory stands for all
 * pages, the negated distance of its pixels from those of the first. Not thread-safe.
 */
public final class Tiff implements AutoCloseable {
    private static final int BLOCK = 1 << 16;
    private static final int LONGEST_TEXT = 1 << 27;
    private static final Set<String> SIGNATURES = Set.of("49492a00", "4d4d002a", "49492b00", "4d4d002b");

    /** None, the kinds of JPEG, LZW, the two numbers of Deflate, and PackBits. */
    private static final Set<Long> COMPRESSIONS = Set.of(1L, 6L, 7L, 5L, 8L, 32946L, 32773L);

    private final String name;
    private final long size;
    private final Source source;
    private final Cache<Long, byte[]> blocks =
            Caffeine.newBuilder().maximumSize(32).executor(Runnable::run).build();
    private InputStream in = InputStream.nullInputStream();
    private long position = Long.MAX_VALUE;

    /** Opens the file at its beginning. The stream should be able to skip without reading. */
    public interface Source {
        InputStream open() throws IOException;
    }

    /** @param name for messages */
    public Tiff(String name, long size, Source source) {
        this.name = name;
        this.size = size;
        this.source = source;
    }

    public static Tiff of(FileSystem files, FileSystem.Entry file) {
        Location place = file.location();
        Source source = () -> files.open(place).orElseThrow(() -> FlowCutException.badInput(place, "no such file"));
        return new Tiff(place.toString(), file.size(), source);
    }

    /** What a file says if it is named like a TIFF file. It is empty for a damaged one too, whose damage is named when its pixels are read. */
    public static <T> Optional<T> ask(FileSystem files, FileSystem.Entry file, Function<Tiff, Optional<T>> question) {
        try (Tiff tiff = of(files, file)) {
            return isNamedLikeOne(file.location().name()) ? question.apply(tiff) : Optional.empty();
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_INPUT);
            return Optional.empty();
        }
    }

    /** A file that is in memory. */
    public static Tiff of(String name, byte[] content) {
        return new Tiff(name, content.length, () -> new ByteArrayInputStream(content));
    }

    /** Opens the files that lie beside one. */
    public static OmeSet.Folder beside(FileSystem files, Location file) {
        return name -> files.stat(file.parent().resolve(name))
                .filter(entry -> !entry.folder())
                .map(entry -> of(files, entry));
    }

    /** Whether a file's ending is that of a TIFF file. */
    public static boolean isNamedLikeOne(String name) {
        return name.matches("(?is).+\\.(tiff?|btf|tf[28])");
    }

    public static boolean begins(byte[] head) {
        return head.length >= 16 && SIGNATURES.contains(HexFormat.of().formatHex(head, 0, 4));
    }

    public boolean isTiff() {
        return begins(block(0));
    }

    long size() {
        return size;
    }

    String fileName() {
        return name.substring(Math.max(name.lastIndexOf('/'), name.lastIndexOf(File.separatorChar)) + 1);
    }

    /** All of a file that is text, as OME's companion files are. */
    String text() {
        if (size > LONGEST_TEXT) {
            throw broken("is too large for a file of metadata: " + size + " bytes");
        }
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        for (long number = 0; number * BLOCK < size; number++) {
            text.writeBytes(block(number));
        }
        return TextFile.text(name, text.toByteArray());
    }

    /** A copy of this file's content in which another page is the first, for decoders that read only that. */
    byte[] beginningAt(long directory, byte[] content) {
        byte[] copy = content.clone();
        System.arraycopy(pointer(directory), 0, copy, word(), word());
        return copy;
    }

    private byte[] pointer(long directory) {
        ByteBuffer bytes = ByteBuffer.allocate(word()).order(order());
        return (word() == 8 ? bytes.putLong(directory) : bytes.putInt((int) directory)).array();
    }

    /** Bytes of an offset. */
    private int word() {
        return block(0)[2] + block(0)[3] == '+' ? 8 : 4;
    }

    private ByteOrder order() {
        return block(0)[0] == 'I' ? ByteOrder.LITTLE_ENDIAN : ByteOrder.BIG_ENDIAN;
    }

    /** The place of the first page. */
    public long first() {
        if (!isTiff()) {
            throw broken("not a TIFF file");
        }
        return unsigned(word(), word());
    }

    /** The place of the page after one; 0 after the last. */
    long next(long directory) {
        return unsigned(link(directory), word());
    }

    /** Where a directory has the offset of the next one. */
    private long link(long directory) {
        int count = word() == 8 ? 8 : 2;
        return directory + count + unsigned(directory, count) * (4 + 2L * word());
    }

    private long unsigned(long at, int length) {
        if (at < 0 || at > size - length) {
            throw broken("the file is truncated");
        }
        long value = 0;
        for (int i = 0; i < length; i++) {
            long place = at + (order() == ByteOrder.BIG_ENDIAN ? i : length - 1 - i);
            value = value << 8 | (block(place / BLOCK)[(int) (place % BLOCK)] & 0xff);
        }
        return value;
    }

    /** What the directory of a page says. */
    record Tags(Directory all) {
        /** The first value of a tag. */
        double number(int tag, double usual) {
            Entry entry = all.getEntryById(tag);
            Object value = entry == null ? null : entry.getValue();
            boolean several = value != null && value.getClass().isArray() && Array.getLength(value) > 0;
            Object first = several ? Array.get(value, 0) : value;
            return first instanceof Number number ? number.doubleValue() : usual;
        }

        long whole(int tag, long usual) {
            return (long) number(tag, (double) usual);
        }

        FrameSize size() {
            return new FrameSize((int) whole(TIFF.TAG_IMAGE_WIDTH, 0), (int) whole(TIFF.TAG_IMAGE_HEIGHT, 0));
        }

        int samples() {
            return (int) whole(TIFF.TAG_SAMPLES_PER_PIXEL, 1);
        }

        long bytes() {
            return (size().width() * whole(TIFF.TAG_BITS_PER_SAMPLE, 1) * samples() + 7) / 8 * size().height();
        }

        /** Some programs write two, of which the first has the dimensions. */
        String description() {
            StringBuilder text = new StringBuilder();
            for (Entry entry : all) {
                if (entry.getIdentifier().equals(TIFF.TAG_IMAGE_DESCRIPTION) && text.isEmpty()) {
                    text.append(entry.getValue() instanceof String[] parts ? parts[0] : entry.getValue());
                }
            }
            return text.toString();
        }
    }

    /** The text that describes a page, given as for {@link #read}; empty where it has none. */
    public String description(long place) {
        return tags(place > 0 ? place : first()).description();
    }

    Tags tags(long directory) {
        try (Page page = new Page(directory)) {
            return new Tags(new TIFFReader().read(page));
        } catch (IOException | RuntimeException e) {
            throw unreadable(e);
        }
    }

    /**
     * Decodes a page.
     *
     * @param shown whether it is to look as viewers show it, where that differs from its numbers
     * @throws FlowCutException of type BadInput when it is damaged, or of a kind that is not read
     */
    public Raster read(long place, boolean shown) {
        long directory = place > 0 ? place : first();
        Tags tags = tags(directory);
        long compression = tags.whole(TIFF.TAG_COMPRESSION, 1);
        if (!COMPRESSIONS.contains(compression)) {
            throw broken("has the compression " + (compression == 50000 ? "Zstandard" : "number " + compression)
                    + "; save it with Deflate, LZW or none");
        }
        boolean floats = tags.whole(TIFF.TAG_SAMPLE_FORMAT, 1) == 3;
        if (tags.whole(TIFF.TAG_BITS_PER_SAMPLE, 1) > 32 && !floats) {
            throw broken("has integers of 64 bits; save it with 16 or 32");
        }
        if ((long) tags.size().width() * tags.size().height() > FrameSize.MOST_PIXELS) {
            throw broken("the image is too large: " + tags.size());
        }
        // White is zero, or the samples are YCbCr.
        boolean converted =
                shown && !floats && Set.of(0L, 6L).contains(tags.whole(TIFF.TAG_PHOTOMETRIC_INTERPRETATION, 1));
        ImageReader reader = new TIFFImageReaderSpi().createReaderInstance(null);
        try (Page page = new Page(directory)) {
            reader.setInput(page);
            // The directory is read before the pixels are moved.
            reader.getRawImageType(0);
            page.shift = Math.max(0, -place);
            return converted ? reader.read(0).getRaster() : reader.readRaster(0, null);
        } catch (IOException | RuntimeException e) {
            throw unreadable(e);
        } finally {
            reader.dispose();
        }
    }

    public FlowCutException broken(String cause) {
        return FlowCutException.badInput(name, cause);
    }

    /** The library answers some damaged files with unchecked exceptions. */
    private FlowCutException unreadable(Exception cause) {
        if (cause instanceof FlowCutException own) {
            return own;
        }
        String text = cause instanceof EOFException ? "it is truncated" : FlowCutException.oneLine(cause.getMessage());
        return new FlowCutException(ErrorType.BAD_INPUT, name + ": not a readable TIFF: " + text, cause);
    }

    private byte[] block(long number) {
        return blocks.get(number, any -> {
            try {
                if (position > number * BLOCK) {
                    close();
                    in = source.open();
                    position = 0;
                }
                in.skipNBytes(number * BLOCK - position);
                byte[] block = in.readNBytes(BLOCK);
                position = number * BLOCK + block.length;
                if (position < Math.min(size, (number + 1) * BLOCK)) {
                    throw broken("the file changed while it was read");
                }
                return block;
            } catch (IOException e) {
                close();
                throw FlowCutException.storage(name, "cannot be read: " + e.getMessage(), e);
            }
        });
    }

    @Override
    public void close() {
        position = Long.MAX_VALUE;
        try {
            in.close();
        } catch (IOException e) {
            throw FlowCutException.storage(name, "cannot be closed: " + e.getMessage(), e);
        }
    }

    /** The file with a header that points to one directory, which points to no other. */
    private final class Page extends ImageInputStreamImpl {
        private final byte[] pointer;
        private final long link;
        private long shift;

        Page(long directory) {
            pointer = pointer(directory);
            link = link(directory);
        }

        @Override
        public int read() {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        /** Fills the array, which the methods that read numbers rely on. */
        @Override
        public int read(byte[] target, int offset, int length) {
            bitOffset = 0;
            long start = streamPos + shift;
            int count = (int) Math.max(0, Math.min(length, size - start));
            for (int done = 0; done < count; ) {
                int at = (int) ((start + done) % BLOCK);
                int part = Math.min(count - done, BLOCK - at);
                System.arraycopy(block((start + done) / BLOCK), at, target, offset + done, part);
                done += part;
            }
            for (int i = 0; i < pointer.length; i++) {
                long inHeader = pointer.length + i - start;
                long inLink = link + i - start;
                if (inHeader >= 0 && inHeader < count) {
                    target[offset + (int) inHeader] = pointer[i];
                }
                if (inLink >= 0 && inLink < count) {
                    target[offset + (int) inLink] = 0;
                }
            }
            streamPos += count;
            return count == 0 && length > 0 ? -1 : count;
        }

        /** The library takes a file that unpacks to 512 times its length for malicious, but images of labels do. */
        @Override
        public long length() {
            return Math.max(size, 1 << 22);
        }
    }
}
