package io.flowcut.activities.models.store.install;

import static io.flowcut.workflows.error.FlowCutException.missingModel;

import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;

/** Puts finished model folders into the cache by renaming, so that a model is there whole, as before, or not at all. */
record CacheFolders(ModelCache cache) {
    private static final String WORK_SUFFIX = ".tmp";
    /** Nobody takes so long to add a model; what is older is a killed process's. */
    private static final Duration STALE = Duration.ofDays(1);

    /**
     * A new folder on the cache's file system that no reader takes for a model; remove it in the end. Those of
     * killed processes go.
     */
    Path work() {
        Path work = cache.root().resolve("." + UUID.randomUUID() + WORK_SUFFIX);
        try {
            Files.createDirectories(work);
            Instant oldest = Instant.now().minus(STALE);
            try (DirectoryStream<Path> left = Files.newDirectoryStream(cache.root(), ".*" + WORK_SUFFIX)) {
                for (Path folder : left) {
                    // Another process may have just finished and removed its own.
                    if (Files.exists(folder)
                            && Files.getLastModifiedTime(folder).toInstant().isBefore(oldest)) {
                        WorkFolder.remove(folder);
                    }
                }
            }
            return work;
        } catch (IOException e) {
            throw FlowCutException.storage(work, "cannot be made: " + e.getMessage(), e);
        }
    }

    /**
     * Moves a folder into the cache.
     *
     * @param replace whether a model of that name and another digest may go
     * @return whether a model of that name was there
     * @throws FlowCutException of type MissingModel when it may not
     */
    boolean install(Path finished, String name, String digest, boolean replace) {
        Path target = cache.folder(name);
        try (FileChannel channel = FileChannel.open(
                        cache.root().resolve(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock lock = channel.lock()) {
            if (Files.notExists(target)) {
                Files.move(finished, target, StandardCopyOption.ATOMIC_MOVE);
                return false;
            }
            if (!replace && !sameModel(target, digest)) {
                String remedy = "; use --replace to replace it, or --name to choose another name";
                throw missingModel("model " + name, "another model of that name is in " + cache.root() + remedy);
            }
            swap(finished, target);
            return true;
        } catch (IOException e) {
            throw FlowCutException.storage(target.toString(), "cannot be written: " + e.getMessage(), e);
        }
    }

    /** A folder that is no model, or a damaged one, is not worth keeping. */
    private static boolean sameModel(Path target, String digest) {
        try {
            ModelFolder there = ModelFolder.open(target);
            return there.card().sha256().equals(Optional.of(digest))
                    || !there.actualDigest().equals(there.digest());
        } catch (FlowCutException e) {
            return e.type() == ErrorType.MISSING_MODEL;
        }
    }

    private void swap(Path finished, Path target) throws IOException {
        Path old = cache.root().resolve("." + UUID.randomUUID() + ".old");
        Files.move(target, old, StandardCopyOption.ATOMIC_MOVE);
        try {
            Files.move(finished, target, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            Files.move(old, target, StandardCopyOption.ATOMIC_MOVE);
            throw e;
        }
        WorkFolder.remove(old);
    }
}
