package io.flowcut.worker.output;

import io.flowcut.activities.base.storage.DiskErrors;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.SharedFolders;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Keeps the other processes of this machine, and those that share the locks of its disk, from changing an output folder. It ends with its process. */
final class FolderLock implements AutoCloseable {
    /** Closing any channel of a file releases the process's lock on it. So a file that is locked here is not opened again. */
    private static final Map<Path, FileChannel> HELD = new HashMap<>();

    private final Location root;
    private final FileChannel channel;

    /**
     * @param local the folder of this machine that stands for the output
     * @throws FolderInUse when another writer has the lock
     */
    FolderLock(Location root, Path local) {
        this.root = root;
        try {
            channel = acquire(local.toRealPath().resolve(OutputNames.LOCK)).orElseThrow(() -> new FolderInUse(root));
        } catch (IOException e) {
            throw DiskErrors.failure(root, e);
        }
    }

    private static synchronized Optional<FileChannel> acquire(Path file) throws IOException {
        HELD.values().removeIf(held -> !held.isOpen());
        if (HELD.containsKey(file)) {
            return Optional.empty();
        }
        FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        SharedFolders.share(file);
        try {
            if (channel.tryLock() != null) {
                HELD.put(file, channel);
                return Optional.of(channel);
            }
        } catch (OverlappingFileLockException e) {
            // This process holds it under another name.
        }
        channel.close();
        return Optional.empty();
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw FlowCutException.storage(root, "cannot be unlocked: " + e.getMessage(), e);
        }
    }
}
