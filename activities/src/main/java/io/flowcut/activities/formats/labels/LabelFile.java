package io.flowcut.activities.formats.labels;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.TextFile;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.function.Supplier;

/**
 * A file of a {@link LabelFolder}, wherever it lies: on a disk, in S3 or in a zip. As text, it is what messages call it.
 *
 * @param entry as it was listed; only in S3 does that have a time and a stamp. The location of a file in a zip lies below the zip's
 * @param name its path from a folder above the labels, with slashes. A folder on that path may name its video
 * @param local gives the file on this machine, which may be a copy
 */
public record LabelFile(FileSystem.Entry entry, String name, boolean zipped, Opener opener, Supplier<Path> local) {
    static final int LARGEST_IN_MEMORY = 1 << 28;

    interface Opener {
        InputStream open() throws IOException;
    }

    static LabelFile onDisk(Path file, String name, long size) {
        FileSystem.Entry entry = entry(Location.of(file), size);
        return new LabelFile(entry, name, /* zipped= */ false, () -> Files.newInputStream(file), () -> file);
    }

    static FileSystem.Entry entry(Location location, long size) {
        return new FileSystem.Entry(location, /* folder= */ false, size, Instant.EPOCH, "");
    }

    public Location location() {
        return entry.location();
    }

    long size() {
        return entry.size();
    }

    InputStream open() throws IOException {
        return opener.open();
    }

    /** For readers that seek in the file. */
    Path path() {
        return local.get();
    }

    /** All of a small file. */
    public byte[] bytes() {
        if (size() > LARGEST_IN_MEMORY) {
            throw broken("is too large for a file of its kind: " + size() + " bytes");
        }
        try (InputStream in = open()) {
            return in.readNBytes(LARGEST_IN_MEMORY);
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    String text() {
        return TextFile.text(toString(), bytes());
    }

    FlowCutException broken(String cause) {
        return FlowCutException.badInput(this, cause);
    }

    FlowCutException unreadable(IOException cause) {
        return broken("cannot be read: " + FlowCutException.oneLine(cause.getMessage()));
    }

    @Override
    public String toString() {
        return location().toString();
    }
}
