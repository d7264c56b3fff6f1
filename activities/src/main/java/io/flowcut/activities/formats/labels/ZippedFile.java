package io.flowcut.activities.formats.labels;

import io.flowcut.activities.base.storage.Location;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** A label file in a zip. */
record ZippedFile(ZipFile zip, ZipEntry member, Location location, String name, LocalCopies copies)
        implements LabelFile {
    /** No file of labels shrinks as much in a zip as one that is made to fill a disk. */
    private static final long MOST_PACKING = 500;

    @Override
    public long size() {
        return member.getSize();
    }

    @Override
    public InputStream open() throws IOException {
        if (size() > LabelFolder.LARGEST_IN_MEMORY && size() / MOST_PACKING > member.getCompressedSize()) {
            throw broken("unpacks to " + size() + " bytes from " + member.getCompressedSize());
        }
        return zip.getInputStream(member);
    }

    @Override
    public Path path() {
        return copies.of(this, this::open);
    }

    @Override
    public String toString() {
        return location.toString();
    }
}
