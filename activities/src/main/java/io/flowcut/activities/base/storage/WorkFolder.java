package io.flowcut.activities.base.storage;

import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A folder for files that are needed by their paths for a while, removed with them. */
public final class WorkFolder implements AutoCloseable {
    private final Path path;

    public WorkFolder() {
        this(parent());
    }

    /** One in a folder with more room than the system's may have. */
    public WorkFolder(Path parent) {
        try {
            path = Files.createTempDirectory(
                    Files.isDirectory(parent) ? parent : Files.createDirectories(parent), "flowcut-");
        } catch (IOException e) {
            throw FlowCutException.storage(parent, "no folder can be made there: " + e.getMessage(), e);
        }
    }

    /** The system's folder for temporary files. */
    public static Path parent() {
        return Path.of(System.getProperty("java.io.tmpdir"));
    }

    public Path path() {
        return path;
    }

    /** Removes a folder with all that is in it; nothing happens where there is none. */
    public static void remove(Path folder) {
        DiskFiles.FAST.deleteAll(Location.of(folder));
    }

    @Override
    public void close() {
        remove(path);
    }
}
