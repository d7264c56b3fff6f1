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

/** A file of a {@link LabelFolder}, wherever it lies: on a disk, in S3 or in a zip. As text, it is what messages call it. */
public interface LabelFile {
    /** That of a file in a zip lies below the zip's. */
    Location location();

    /** Its path from a folder above the labels, with slashes. A folder on that path may name its video. */
    String name();

    long size();

    InputStream open() throws IOException;

    /** The file on this machine, for readers that seek in it. That may be a copy. */
    Path path();

    /** As it was listed; only in S3 does that have a time and a stamp. */
    default FileSystem.Entry entry() {
        return new FileSystem.Entry(location(), /* folder= */ false, size(), Instant.EPOCH, "");
    }

    /** All of a small file. */
    default byte[] bytes() {
        if (size() > LabelFolder.LARGEST_IN_MEMORY) {
            throw broken("is too large for a file of its kind: " + size() + " bytes");
        }
        try (InputStream in = open()) {
            return in.readNBytes(LabelFolder.LARGEST_IN_MEMORY);
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    default String text() {
        return TextFile.text(toString(), bytes());
    }

    default FlowCutException broken(String cause) {
        return FlowCutException.badInput(this, cause);
    }

    default FlowCutException unreadable(IOException cause) {
        return broken("cannot be read: " + FlowCutException.oneLine(cause.getMessage()));
    }

    /** A single file of this machine. */
    static LabelFile of(Path file, String name) {
        return new OnDisk(Location.of(file), name, file.toFile().length());
    }

    /** A file of this machine. */
    record OnDisk(Location location, String name, long size) implements LabelFile {
        @Override
        public InputStream open() throws IOException {
            return Files.newInputStream(path());
        }

        @Override
        public Path path() {
            return location.path().orElseThrow();
        }

        @Override
        public String toString() {
            return location.toString();
        }
    }
}
