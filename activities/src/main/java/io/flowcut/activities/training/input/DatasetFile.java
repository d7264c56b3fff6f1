package io.flowcut.activities.training.input;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.workflows.error.FlowCutException;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;

/** A file of a dataset, of which spans are read where it lies. Thread-safe. */
final class DatasetFile {
    /** S3 sends so many bytes in about the time of one, and neighbouring spans then share a request. */
    private static final int BLOCK = 64 << 10;

    private static final int KEPT_BLOCKS = 256;

    record Span(long offset, int length) {
        long end() {
            return offset + length;
        }
    }

    private final FileSystem files;
    private final FileSystem.Entry entry;
    private final Cache<Long, byte[]> blocks = Caffeine.newBuilder()
            .initialCapacity(KEPT_BLOCKS)
            .maximumSize(KEPT_BLOCKS)
            .executor(Runnable::run)
            .build();

    DatasetFile(FileSystem files, FileSystem.Entry entry) {
        this.files = files;
        this.entry = entry;
    }

    /** Tells it from any other file that takes its place. */
    String state() {
        return new Sha256().state(entry).hex();
    }

    Location location() {
        return entry.location();
    }

    InputStream open() {
        return files.open(location()).orElseThrow(this::changed);
    }

    byte[] read(Span span) {
        if (span.length() > BLOCK || location().path().isPresent()) {
            return fetch(span);
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(span.length());
        for (long at = span.offset(); at < span.end(); at = span.offset() + bytes.size()) {
            int within = (int) (at % BLOCK);
            bytes.write(blocks.get(at - within, this::block), within, (int) Math.min(BLOCK - within, span.end() - at));
        }
        return bytes.toByteArray();
    }

    private byte[] block(long offset) {
        return fetch(new Span(offset, (int) Math.min(BLOCK, entry.size() - offset)));
    }

    private byte[] fetch(Span span) {
        return files.read(entry, span.offset(), span.length())
                .filter(bytes -> bytes.length == span.length())
                .orElseThrow(this::changed);
    }

    FlowCutException changed() {
        return badInput(this, "the file changed while it was read; train again");
    }

    @Override
    public String toString() {
        return location().toString();
    }
}
