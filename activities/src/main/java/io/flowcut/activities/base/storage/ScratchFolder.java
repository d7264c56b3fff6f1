package io.flowcut.activities.base.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A folder in {@link Scratch}, for programs that need whole folders. It does not count towards the size limit. Instead, its time of change is renewed while it
 * is open, and a folder that no process has had open for two hours is removed when another one is made.
 */
public final class ScratchFolder implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(ScratchFolder.class);
    private static final Duration UNUSED = Duration.ofHours(2);
    private static final ScheduledExecutorService RENEWER = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("scratch folders").daemon().factory());

    private final Path path;
    private final boolean temporary;
    private final Future<?> renewals;

    private ScratchFolder(Path path, boolean temporary) {
        this.path = path;
        this.temporary = temporary;
        renew();
        renewals = RENEWER.scheduleWithFixedDelay(this::renew, 1, 1, TimeUnit.MINUTES);
    }

    /** An empty folder that is removed when it is closed. */
    public static ScratchFolder temporary(Scratch scratch) {
        removeUnused(scratch.folders());
        return new ScratchFolder(new WorkFolder(scratch.folders()).path(), /* temporary= */ true);
    }

    /** The folder of a key, which the writer fills unless a process on this machine has done so. No reader sees it half written. */
    public static ScratchFolder shared(Scratch scratch, String key, Consumer<Path> writer) {
        Path folder = scratch.folders().resolve(ArtifactStore.requireKey(key));
        if (!DiskFiles.FAST.isFolder(Location.of(folder))) {
            try (ScratchFolder draft = temporary(scratch)) {
                writer.accept(draft.path);
                Files.move(draft.path, folder, StandardCopyOption.ATOMIC_MOVE);
            } catch (IOException e) {
                // Another process may have written the same folder meanwhile.
                if (!DiskFiles.FAST.isFolder(Location.of(folder))) {
                    throw DiskErrors.failure(Location.of(folder), e);
                }
            }
        }
        return new ScratchFolder(folder, /* temporary= */ false);
    }

    /** It is renamed first, so that a process which is killed meanwhile leaves no half of a folder under its key. */
    static void removeUnused(Path parent) {
        Instant oldest = Instant.now().minus(UNUSED);
        List<FileSystem.Entry> folders = new ArrayList<>();
        DiskFiles.FAST.list(Location.of(parent), folders::add);
        for (FileSystem.Entry folder : folders) {
            Path removed = parent.resolve(UUID.randomUUID().toString());
            if (folder.modified().isBefore(oldest)
                    && folder.location().path().orElseThrow().toFile().renameTo(removed.toFile())) {
                WorkFolder.remove(removed);
            }
        }
    }

    private void renew() {
        if (!path.toFile().setLastModified(System.currentTimeMillis())) {
            log.debug("{} has been removed, which its readers will report", path);
        }
    }

    public Path path() {
        return path;
    }

    @Override
    public void close() {
        renewals.cancel(false);
        if (temporary) {
            WorkFolder.remove(path);
        }
    }
}
