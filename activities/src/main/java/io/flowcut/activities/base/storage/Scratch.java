package io.flowcut.activities.base.storage;

import io.flowcut.activities.base.storage.StorageListener.Quantity;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A folder of this machine for what can be made again, up to a size; the least recently used files go first. Losing it costs
 * time, never data: all of it may be deleted at any time, also while processes use it. Several processes may share it.
 * Thread-safe.
 *
 * <pre>
 * files/ab/abcdef...   one file a key; its time of change is that of its last use
 * folders/             see {@link ScratchFolder}
 * id                   names the folder
 * lock                 held by the process that makes room
 * </pre>
 */
public final class Scratch implements RecordStore {
    private static final Logger LOG = LoggerFactory.getLogger(Scratch.class);
    /** A use is noted when the last one is older. */
    private static final Duration NOTED = Duration.ofSeconds(1);
    /** Making room goes a little below the limit, so that not every file asks for it again. */
    private static final double ROOM = 0.95;

    private final DiskFiles disk = DiskFiles.FAST;
    private final Path folder;
    private final long limit;
    private final StorageListener listener;
    private final String id;
    /** Copies whose content this process has seen to be right. */
    private final Set<String> verified = ConcurrentHashMap.newKeySet();
    /** Bytes in the folder as far as this process knows; making room finds what others added. */
    private final AtomicLong bytes = new AtomicLong();

    /** Opens the folder, and makes it where it is missing. Its files may take {@code limit} bytes. */
    public Scratch(Path folder, long limit, StorageListener listener) {
        this.folder = folder.toAbsolutePath().normalize();
        this.limit = limit;
        this.listener = listener;
        id = readId();
        makeRoom("");
        ScratchFolder.removeUnused(folders());
    }

    Path folders() {
        return folder.resolve("folders");
    }

    /** One at a time, or two processes that open a new folder would each take an id of their own. */
    private String readId() {
        Path file = folder.resolve("id");
        synchronized (Scratch.class) {
            try (FileChannel channel = openLock();
                    FileLock held = channel.lock()) {
                if (Files.notExists(file)) {
                    byte[] fresh = UUID.randomUUID().toString().getBytes(StandardCharsets.US_ASCII);
                    disk.write(Location.of(file), out -> out.write(fresh));
                }
                return Files.readString(file);
            } catch (IOException e) {
                throw DiskErrors.failure(Location.of(folder), e);
            }
        }
    }

    /** Names the folder for as long as it exists: all processes that share it, and their successors, see the same id. */
    public String id() {
        return id;
    }

    /** Counts as a use of the file. */
    @Override
    public boolean has(String key) {
        Path file = file(key);
        Instant now = Instant.now();
        try {
            if (Files.getLastModifiedTime(file).toInstant().isBefore(now.minus(NOTED))) {
                Files.setLastModifiedTime(file, FileTime.from(now));
            }
            return true;
        } catch (NoSuchFileException e) {
            return false;
        } catch (IOException e) {
            throw DiskErrors.failure(Location.of(file), e);
        }
    }

    @Override
    public Optional<InputStream> open(String key) {
        return has(key) ? disk.open(Location.of(file(key))) : Optional.empty();
    }

    /** All bytes of a small file. */
    public Optional<byte[]> read(String key) {
        return has(key) ? disk.read(Location.of(file(key))) : Optional.empty();
    }

    @Override
    public void remove(String key) {
        disk.delete(Location.of(file(key)));
    }

    /** {@inheritDoc} It outlives this process, but may not outlive a power cut. */
    @Override
    public void write(String key, Content content) {
        Path file = file(key);
        disk.write(Location.of(file), content);
        if (bytes.addAndGet(file.toFile().length()) > limit) {
            makeRoom(key);
        }
    }

    /** The file of a key, which is written unless it is there. It can be opened by its path until it is dropped. */
    public Path computeIfAbsent(String key, Content content) {
        if (!has(key)) {
            write(key, content);
        }
        return file(key);
    }

    private Path file(String key) {
        return folder.resolve("files")
                .resolve(ArtifactStore.requireKey(key).substring(0, 2))
                .resolve(key);
    }

    /**
     * Copies a file here, as it is now. The copy is named by its SHA-256, and can be opened by its path until it is dropped.
     *
     * @param progress told of the bytes so far, often; what it throws ends the copying
     * @return empty when there is no such file
     */
    public Optional<Path> fetch(FileSystem files, Location file, LongConsumer progress) {
        return files.open(file).map(opened -> DiskFiles.consume(file, opened, in -> keep(in, progress)));
    }

    private Path keep(InputStream in, LongConsumer progress) {
        String draft = "fetched-" + UUID.randomUUID();
        Sha256 digest = new Sha256();
        write(draft, out -> digest.copy(in, out, progress));
        String sha256 = digest.hex();
        disk.move(Location.of(file(draft)), Location.of(file(sha256)));
        verified.add(sha256);
        return file(sha256);
    }

    /**
     * The copy of a file whose content is known, made now where it is missing or damaged.
     *
     * @return empty when there is no such file, or its content is another
     */
    public Optional<Path> local(FileSystem files, Location file, String sha256) {
        Path copy = file(sha256);
        try {
            if (has(sha256) && (verified.contains(sha256) || Sha256.of(copy).equals(sha256))) {
                verified.add(sha256);
                listener.count(Quantity.CACHE_HITS, 1);
                return Optional.of(copy);
            }
        } catch (IOException e) {
            LOG.debug("{}: is fetched again: {}", copy, e.toString());
        }
        listener.count(Quantity.CACHE_MISSES, 1);
        return fetch(files, file, bytes -> {}).filter(copy::equals);
    }

    private FileChannel openLock() throws IOException {
        Files.createDirectories(folder);
        return FileChannel.open(folder.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    }

    /**
     * Removes the least recently used files until the rest is below the limit; one process at a time does so.
     *
     * @param newest key of the file that is about to be used and stays, even when it is larger than the limit by itself
     */
    private void makeRoom(String newest) {
        // A file's lock keeps only other processes out, so threads take turns by the class.
        synchronized (Scratch.class) {
            try (FileChannel channel = openLock();
                    FileLock held = channel.tryLock()) {
                if (held != null) {
                    sweep(newest);
                }
            } catch (OverlappingFileLockException e) {
                LOG.trace("{}: another class loader of this process makes room already", folder);
            } catch (IOException e) {
                throw DiskErrors.failure(Location.of(folder), e);
            }
        }
    }

    private void sweep(String newest) {
        List<FileSystem.Entry> all = new ArrayList<>();
        disk.walk(Location.of(folder.resolve("files")), all::add);
        long total = all.stream().mapToLong(FileSystem.Entry::size).sum();
        if (total > limit) {
            all.sort(Comparator.comparing(FileSystem.Entry::modified));
            for (int i = 0; i < all.size() && total > limit * ROOM; i++) {
                FileSystem.Entry old = all.get(i);
                String key = old.location().name();
                if (!key.equals(newest)) {
                    disk.delete(old.location());
                    verified.remove(key);
                    total -= old.size();
                    listener.count(Quantity.BYTES_EVICTED, old.size());
                }
            }
        }
        bytes.set(total);
    }
}
