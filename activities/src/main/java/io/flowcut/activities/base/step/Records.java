package io.flowcut.activities.base.step;

import com.google.common.primitives.Ints;
import io.flowcut.activities.base.storage.RecordStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.workflows.error.FlowCutException;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.apache.commons.lang3.function.FailableConsumer;

/**
 * What a step made of a chunk: a record for each frame, read in order. In the file, each record follows its length and its
 * CRC-32C, which are big-endian numbers of four bytes. Not thread-safe.
 */
public final class Records implements AutoCloseable {
    private final String name;
    private final DataInputStream in;
    private final Runnable remove;

    /** @param remove removes the file, which turned out to be damaged */
    Records(String name, InputStream in, Runnable remove) {
        this.name = name;
        this.remove = remove;
        this.in = new DataInputStream(new BufferedInputStream(in, 1 << 16));
    }

    /** @throws FlowCutException of type LostArtifact when it is not there */
    public static Records open(RecordStore store, StepKey key) {
        return of(store, key, store.open(key.hex()));
    }

    static Records of(RecordStore store, StepKey key, Optional<InputStream> opened) {
        String name = key.step() + " " + key.hex();
        InputStream in = opened.orElseThrow(() -> FlowCutException.lost(name, "gone", null));
        return new Records(name, in, () -> store.remove(key.hex()));
    }

    /** Reads so many records of what is stored under a key. */
    public static <E extends Exception> void forEach(
            RecordStore store, StepKey key, int count, FailableConsumer<byte[], E> reader) throws E {
        try (Records records = open(store, key)) {
            for (int i = 0; i < count; i++) {
                reader.accept(records.next());
            }
        }
    }

    /** Writes the next record to a file. */
    public static void append(OutputStream out, byte[] record) throws IOException {
        out.write(Ints.toByteArray(record.length));
        out.write(Ints.toByteArray(checksum(record)));
        out.write(record);
    }

    /** Stores finished records under a key. */
    public static void write(RecordStore store, String key, Iterable<byte[]> records) {
        store.write(key, out -> {
            for (byte[] record : records) {
                append(out, record);
            }
        });
    }

    private static int checksum(byte[] record) {
        CRC32C checksum = new CRC32C();
        checksum.update(record);
        return (int) checksum.getValue();
    }

    /**
     * Reads the next record.
     *
     * @throws FlowCutException of type LostArtifact when the file ends before it or is damaged, and is removed, so that it
     *     is made again
     */
    public byte[] next() {
        try {
            int length = in.readInt();
            int checksum = in.readInt();
            // A damaged length may be any number, and is not to take memory that the file does not fill.
            byte[] record = in.readNBytes(Math.max(0, length));
            if (record.length != length || checksum(record) != checksum) {
                // A store that knows the digest of the whole file removes the content as well when it is read to its
                // end.
                in.transferTo(OutputStream.nullOutputStream());
                throw damaged("damaged");
            }
            return record;
        } catch (EOFException e) {
            throw damaged("ends early");
        } catch (IOException e) {
            throw FlowCutException.storage(name, "cannot be read: " + e.getMessage(), e);
        }
    }

    private FlowCutException damaged(String cause) {
        remove.run();
        return FlowCutException.lost(name, cause, null);
    }

    @Override
    public void close() {
        try {
            in.close();
        } catch (IOException e) {
            throw FlowCutException.storage(name, "cannot be closed: " + e.getMessage(), e);
        }
    }
}
