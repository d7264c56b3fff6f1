package io.flowcut.activities.base.storage;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Ints;
import io.flowcut.activities.base.storage.StorageListener.Quantity;
import io.flowcut.workflows.error.FlowCutException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;

/**
 * Reads a large file in S3 at any position. Only the blocks that are read are fetched, and {@link Scratch} keeps them for other readers, within its
 * limit. Not thread-safe.
 */
public final class FileBlocks extends InputStream {
    /** A request for so many bytes takes about as long to answer as to transfer. */
    public static final int BLOCK = 2 << 20;

    private final Storage storage;
    private final FileSystem.Entry file;
    private long position;
    private long number = -1;
    private byte[] block = new byte[0];

    /** @param file reads fail with a BadInput once it is no longer like this */
    public FileBlocks(Storage storage, FileSystem.Entry file) {
        this.storage = storage;
        this.file = file;
    }

    public long size() {
        return file.size();
    }

    public long position() {
        return position;
    }

    /** Fetches nothing. Beyond the end, there is nothing to read. */
    public void seek(long wanted) {
        position = wanted;
    }

    @Override
    public int read() {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, target.length);
        if (length == 0 || position >= size()) {
            return length == 0 ? 0 : -1;
        }
        if (number != position / BLOCK) {
            block = load(position / BLOCK);
            number = position / BLOCK;
        }
        int first = (int) (position % BLOCK);
        int count = Math.min(length, block.length - first);
        System.arraycopy(block, first, target, offset, count);
        position += count;
        return count;
    }

    private byte[] load(long wanted) {
        String key = new Sha256().text("block " + wanted).state(file).hex();
        int length = (int) Math.min(BLOCK, size() - wanted * BLOCK);
        Optional<byte[]> kept = storage.scratch().read(key).filter(bytes -> isWhole(bytes, length));
        storage.listener().count(kept.isPresent() ? Quantity.CACHE_HITS : Quantity.CACHE_MISSES, 1);
        if (kept.isPresent()) {
            return Arrays.copyOf(kept.get(), length);
        }
        byte[] fetched = storage.files()
                .read(file, wanted * BLOCK, length)
                .orElseThrow(() -> FlowCutException.badInput(file.location(), "the file changed while it was read"));
        storage.scratch().write(key, out -> {
            out.write(fetched);
            out.write(Ints.toByteArray(checksum(fetched, length)));
        });
        return fetched;
    }

    /** A file in scratch may not outlive a power cut, so each block ends with its checksum. */
    private static boolean isWhole(byte[] kept, int length) {
        return kept.length == length + Integer.BYTES && ByteBuffer.wrap(kept).getInt(length) == checksum(kept, length);
    }

    private static int checksum(byte[] bytes, int length) {
        return Hashing.crc32().hashBytes(bytes, 0, length).asInt();
    }
}
