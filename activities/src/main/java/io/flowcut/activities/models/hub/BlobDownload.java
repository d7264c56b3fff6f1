package io.flowcut.activities.models.hub;

import com.google.common.primitives.Bytes;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.models.hub.HubConnection.Content;
import io.flowcut.activities.models.hub.HubConnection.RemoteFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.commons.codec.digest.DigestUtils;
import org.apache.commons.lang3.function.FailableSupplier;

/**
 * Loads one file into the cache. What has come lies beside the blob until it is whole and its digest is right, and the next
 * attempt goes on from there. Each byte is written at its own place in the file, so that two who load the same file, where
 * locks do not keep them apart, write the same.
 */
record BlobDownload(HubConnection hub, HubCache cache, RemoteFile file, Progress progress) {
    /** In a row that brought nothing. */
    private static final int ATTEMPTS = 4;

    private static final long PAUSE_MILLISECONDS = 500;
    private static final int BUFFER = 1 << 16;
    private static final long MEGABYTE = 1_000_000;

    /** A file's lock holds between processes alone. */
    private static final ConcurrentMap<Path, ReentrantLock> OWN_LOCKS = new ConcurrentHashMap<>();

    /** Not the name that the hub's tools use: older ones write to the end of what they find, wherever that is. */
    private Path partial() {
        return cache.blob(file.etag() + ".flowcut.incomplete");
    }

    /** Returns when the blob is there. */
    void run() {
        Path blob = cache.blob(file.etag());
        Path lock = cache.lock(file.etag());
        if (Files.isRegularFile(blob)) {
            return;
        }
        ReentrantLock own = OWN_LOCKS.computeIfAbsent(lock, any -> new ReentrantLock());
        try {
            own.lockInterruptibly();
            Files.createDirectories(lock.getParent());
            try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                waitForOthers(channel);
                if (!Files.isRegularFile(blob)) {
                    Files.createDirectories(blob.getParent());
                    checkSpace(blob);
                    load();
                    check();
                    Files.move(partial(), blob, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
                }
            }
        } catch (InterruptedException e) {
            throw HubFailure.interrupted(file.model(), e);
        } catch (IOException e) {
            throw HubFailure.disk(file.model(), blob, e);
        } finally {
            if (own.isHeldByCurrentThread()) {
                own.unlock();
            }
        }
    }

    /** The lock only saves a second download, so this does without where a cluster's file system has no locks. */
    private static void waitForOthers(FileChannel lock) throws IOException {
        try {
            lock.lock();
        } catch (IOException e) {
            if (!lock.isOpen()) {
                // Interrupted.
                throw e;
            }
        }
    }

    /** Better now than after an hour. Some file systems say nothing of their space, or 0. */
    private void checkSpace(Path blob) throws IOException {
        long needed = file.size() - size();
        long free = Files.getFileStore(blob.getParent()).getUsableSpace();
        if (free > 0 && needed > free) {
            String cause = "no space left on the disk: " + file.name() + " needs " + needed / MEGABYTE + " MB more in "
                    + blob.getParent() + ", and " + free / MEGABYTE + " MB are free";
            throw HubFailure.storage(file.model(), cause, null);
        }
    }

    /** A connection that breaks is taken up again as long as something comes. */
    private void load() throws IOException, InterruptedException {
        int vain = 0;
        while (true) {
            long before = size();
            if (before > 0 && before == file.size()) {
                return;
            }
            try {
                receive(before);
                return;
            } catch (NetworkException e) {
                vain = size() > before ? 0 : vain + 1;
                if (vain == ATTEMPTS || e.trouble instanceof HubConnection.BusyException) {
                    String cause = "the download of " + file.name() + " from "
                            + file.place().host() + " stopped after " + before
                            + " bytes, and the next attempt resumes there: it " + HubFailure.reason(e.trouble);
                    throw HubFailure.storage(file.model(), cause, e.trouble);
                }
                if (vain > 0) {
                    Thread.sleep(PAUSE_MILLISECONDS << (vain - 1));
                }
            }
        }
    }

    /** What has come so far and can be of this file. */
    private long size() throws IOException {
        if (Files.notExists(partial())) {
            return 0;
        }
        long size = Files.size(partial());
        if (file.size() >= 0 && size <= file.size()) {
            return size;
        }
        Files.delete(partial());
        return 0;
    }

    private void receive(long from) throws IOException, NetworkException {
        Content content = overNetwork(() -> hub.open(file, from));
        try (InputStream in = content.stream();
                FileChannel out = FileChannel.open(partial(), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            byte[] buffer = new byte[BUFFER];
            long at = content.start();
            FailableSupplier<Integer, IOException> next = () -> in.read(buffer);
            for (int read = overNetwork(next); read >= 0; read = overNetwork(next)) {
                ByteBuffer bytes = ByteBuffer.wrap(buffer, 0, read);
                while (bytes.hasRemaining()) {
                    at += out.write(bytes, at);
                }
                progress.at(file.name(), at, file.size());
            }
            if (at < file.size()) {
                throw new NetworkException(new IOException("it ends too early"));
            }
        }
    }

    private static <T> T overNetwork(FailableSupplier<T, IOException> call) throws NetworkException {
        try {
            return call.get();
        } catch (IOException e) {
            throw new NetworkException(e);
        }
    }

    /** Tells a trouble of the network from one of the disk. */
    private static final class NetworkException extends Exception {
        private final IOException trouble;

        NetworkException(IOException trouble) {
            super(trouble);
            this.trouble = trouble;
        }
    }

    private void check() throws IOException {
        long size = Files.size(partial());
        if ((file.size() < 0 || size == file.size()) && digest(size).equals(file.etag())) {
            return;
        }
        Files.delete(partial());
        String cause = " and was discarded: its size or digest differs from the hub's";
        throw HubFailure.storage(
                file.model(), file.name() + " came damaged from " + file.place().host() + cause, null);
    }

    /** The digest of the kind that the hub gives: SHA-256 of a large file, Git's name for a small one. */
    private String digest(long size) throws IOException {
        if (Sha256.isDigest(file.etag())) {
            return Sha256.of(partial());
        }
        if (file.etag().matches("[0-9a-f]{40}")) {
            byte[] header = ("blob " + size + "\0").getBytes(StandardCharsets.US_ASCII);
            return DigestUtils.sha1Hex(Bytes.concat(header, Files.readAllBytes(partial())));
        }
        // Some mirrors have names of their own, which say nothing of the content.
        return file.etag();
    }
}
