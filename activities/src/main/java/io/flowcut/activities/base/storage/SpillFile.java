package io.flowcut.activities.base.storage;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records that do not fit in memory, in a file of this machine. The file has no name, so nothing is left of it after a kill. It is made for the
 * first record, and its space is free again when it is closed or no longer referred to. Thread-safe.
 */
public final class SpillFile implements AutoCloseable {
    private final Path folder;

    /** Not a channel, which the interruption of one reader would close for all. */
    private @Nullable RandomAccessFile file;

    private long end;

    /** The ranges that are not in the file yet, by their ends. */
    private final NavigableMap<Long, Absent> absent = new TreeMap<>();

    private record Absent(long offset, Supplier<byte[]> content) {}

    public SpillFile(Path folder) {
        this.folder = folder;
    }

    /** Returns where the record is read again. */
    public synchronized long append(byte[] record) {
        long offset = end;
        write(offset, Bytes.concat(Ints.toByteArray(record.length), record));
        end += Integer.BYTES + record.length;
        return offset;
    }

    /** A stream whose content is appended as records, and tells where each is read again. It must be closed. */
    public OutputStream appending(LongConsumer offsets) {
        OutputStream records = new OutputStream() {
            @Override
            public void write(int value) {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                offsets.accept(append(Arrays.copyOfRange(bytes, offset, offset + length)));
            }
        };
        return new BufferedOutputStream(records, 1 << 16);
    }

    /** Appends {@link #bytes} of another spill file, which are asked for when they are first read. */
    public synchronized void appendLater(int length, Supplier<byte[]> content) {
        absent.put(end + length, new Absent(end, content));
        end += length;
    }

    /** In bytes. */
    public synchronized long size() {
        return end;
    }

    private void write(long offset, byte[] content) {
        try {
            file = file == null ? create() : file;
            file.seek(offset);
            file.write(content);
        } catch (IOException e) {
            throw DiskFiles.failure(Location.of(folder), e);
        }
    }

    private RandomAccessFile create() throws IOException {
        Path path = Files.createTempFile(Files.createDirectories(folder), "spill-", null);
        try {
            return new RandomAccessFile(path.toFile(), "rw");
        } finally {
            Files.deleteIfExists(path);
        }
    }

    public synchronized byte[] read(long offset) {
        return bytes(offset + Integer.BYTES, Ints.fromByteArray(bytes(offset, Integer.BYTES)));
    }

    /** A range of the file, wherever its records begin. */
    public synchronized byte[] bytes(long offset, int length) {
        Map.Entry<Long, Absent> next = absent.higherEntry(offset);
        while (next != null && next.getValue().offset() < offset + length) {
            write(next.getValue().offset(), next.getValue().content().get());
            absent.remove(next.getKey());
            next = absent.higherEntry(offset);
        }
        if (file == null) {
            throw new IllegalStateException("the spill file is closed");
        }
        try {
            byte[] range = new byte[length];
            file.seek(offset);
            file.readFully(range);
            return range;
        } catch (IOException e) {
            throw DiskFiles.failure(Location.of(folder), e);
        }
    }

    /** Forgets all records; further ones may be appended. */
    @Override
    public synchronized void close() {
        try (RandomAccessFile open = file) {
            file = null;
            end = 0;
            absent.clear();
        } catch (IOException e) {
            throw DiskFiles.failure(Location.of(folder), e);
        }
    }
}
