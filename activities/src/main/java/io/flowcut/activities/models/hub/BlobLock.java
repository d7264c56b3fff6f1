package io.flowcut.activities.models.hub;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Makes others who want the same blob wait for it, in this process and in others. It saves a second download, no more:
 * some file systems of clusters have no locks, and {@link BlobDownload} does without.
 */
record BlobLock(ReentrantLock own, FileChannel channel) implements AutoCloseable {
    /** A file's lock holds between processes alone. */
    private static final ConcurrentMap<Path, ReentrantLock> OWN = new ConcurrentHashMap<>();

    /** Waits until nobody else has it. */
    static BlobLock take(Path file) throws IOException, InterruptedException {
        ReentrantLock own = OWN.computeIfAbsent(file, any -> new ReentrantLock());
        own.lockInterruptibly();
        try {
            Files.createDirectories(file.getParent());
            FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            lock(channel);
            return new BlobLock(own, channel);
        } catch (IOException | RuntimeException e) {
            own.unlock();
            throw e;
        }
    }

    private static void lock(FileChannel channel) throws IOException {
        try {
            channel.lock();
        } catch (IOException e) {
            if (!channel.isOpen()) {
                // Interrupted.
                throw e;
            }
        }
    }

    @Override
    public void close() throws IOException {
        try {
            channel.close();
        } finally {
            own.unlock();
        }
    }
}
