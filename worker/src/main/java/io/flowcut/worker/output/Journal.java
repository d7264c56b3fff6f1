package io.flowcut.worker.output;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Stopwatch;
import io.flowcut.activities.base.step.Daemons;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.output.OutputFormat;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.RequestActivities.StagedLabels;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one file by which writers on all machines take turns in an output folder, and by which any of them finishes the commit of one that was killed. A writer
 * creates it by a conditional write, renews it while it works, enters its {@link Commit}, and deletes it when that is carried out. A commit that is entered will
 * happen, and before that nothing has changed.
 */
final class Journal implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Journal.class);
    private static final Duration RENEWAL = Claim.PROCESS_LEASE.dividedBy(3);

    private final FileSystem files;
    private final Location root;
    private final Location file;
    private final String lock;
    private final String opened = Instant.now() + " " + UUID.randomUUID();
    private final ScheduledExecutorService renewal =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("journal"));
    private Optional<Commit> commit = Optional.empty();
    private Optional<StagedLabels> released = Optional.empty();
    private Stopwatch sinceRenewal = Stopwatch.createStarted();
    private boolean closed;

    /**
     * The content of the file.
     *
     * @param opened when its writer took it, and a random id. Release 0.7.0 has an object under this name, so it passes over this journal with a warning
     * @param lock names the {@link FolderLock} that its writer holds, so whoever gets that lock knows that the writer is gone. It is empty when the writer has given up
     * @param renewed makes each version of the file differ, and so its ETag
     * @param released the journal of a job of release 0.7.0 that is being finished
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    private record Entry(
            String opened, String lock, String renewed, Optional<Commit> commit, Optional<StagedLabels> released) {}

    /**
     * Takes the journal, with what a dead writer has left in it.
     *
     * @param lock names the {@link FolderLock} that the caller holds
     * @param owner whether the caller is the job that owns the folder, so that no other job can be publishing
     * @throws FolderInUse when its writer may be alive
     */
    Journal(FileSystem files, Location root, String lock, boolean owner) {
        this.files = files;
        this.root = root;
        this.lock = lock;
        file = root.resolve(OutputNames.PUBLISHING);
        Optional<FileSystem.Entry> seen = look();
        if (seen.isPresent()) {
            Entry left = read().orElseThrow(() -> new FolderInUse(root));
            if (mayBeAlive(left, seen.get().modified(), owner)) {
                throw new FolderInUse(root);
            }
            left.commit().ifPresent(entered -> OutputFormat.requireSupported(files, entered.stagedIn(root)));
            commit = left.commit();
            released = left.released();
        }
        if (!write(seen, lock, /* taking= */ true)) {
            throw new FolderInUse(root);
        }
        Future<?> unused = renewal.scheduleWithFixedDelay(
                this::tryToRenew, RENEWAL.toSeconds(), RENEWAL.toSeconds(), TimeUnit.SECONDS);
    }

    static boolean isIn(FileSystem files, Location root) {
        return files.isFile(root.resolve(OutputNames.PUBLISHING));
    }

    private boolean mayBeAlive(Entry left, Instant written, boolean owner) {
        if (left.opened().isEmpty()) {
            return !owner && releasedJobMayGoOn(written);
        }
        return !left.lock().isEmpty()
                && !left.lock().equals(lock)
                && written.plus(Claim.PROCESS_LEASE).isAfter(Instant.now());
    }

    /** Release 0.7.0 does not renew its journal, so the claim of its job has to tell whether that is alive, or will be retried by another worker. */
    private boolean releasedJobMayGoOn(Instant written) {
        return Claim.all(files, root, any -> false).stream()
                .filter(claim -> !claim.owner().finished() && claim.owner().sinceMillis() <= written.toEpochMilli())
                .anyMatch(claim -> !claim.owner().firstRun().isEmpty()
                        || !(claim.owner().process().isHere() || claim.isOlderThan(Claim.PROCESS_LEASE)));
    }

    private Optional<FileSystem.Entry> look() {
        return files.statFile(file);
    }

    private Optional<Entry> read() {
        return files.read(file).map(content -> {
            try {
                JsonNode json = Json.COMPACT.readTree(content);
                if (json.path("opened").isObject()) {
                    return new Entry(
                            "",
                            "",
                            "",
                            Optional.empty(),
                            Optional.of(Json.COMPACT.treeToValue(json, StagedLabels.class)));
                }
                if (!json.path("opened").isTextual() || !json.path("lock").isTextual()) {
                    throw new IOException("opened or lock is missing");
                }
                return Json.COMPACT.treeToValue(json, Entry.class);
            } catch (IOException e) {
                throw FlowCutException.badInput(file, "is damaged; delete it if nothing writes to this folder");
            }
        });
    }

    private boolean isOwn() {
        return read().filter(entry -> entry.opened().equals(opened)).isPresent();
    }

    /**
     * A refusal is checked by reading the file, since a repeated request may be refused after its first attempt has succeeded.
     *
     * @param taking whether another writer may be writing at the same time. The file is then read in any case, since not every store has conditional writes
     */
    private boolean write(Optional<FileSystem.Entry> seen, String held, boolean taking) {
        Stopwatch began = Stopwatch.createStarted();
        Entry entry = new Entry(opened, held, Instant.now().toString(), commit, released);
        boolean accepted = files.writeIfUnchanged(file, seen, Json.line(entry));
        boolean written = (accepted && !taking)
                || read().filter(now ->
                                now.opened().equals(opened) && now.renewed().equals(entry.renewed()))
                        .isPresent();
        sinceRenewal = written ? began : sinceRenewal;
        return written;
    }

    private void rewrite(String held) {
        Optional<FileSystem.Entry> seen = look();
        if (!isOwn() || !write(seen, held, /* taking= */ false)) {
            throw FlowCutException.storage(root, "another writer has taken it while this process stood still", null);
        }
    }

    private synchronized void tryToRenew() {
        try {
            if (!closed) {
                rewrite(lock);
            }
        } catch (FlowCutException e) {
            LOG.info("the journal is not renewed: {}", e.getMessage());
        }
    }

    /** @throws FlowCutException of type Storage when another writer may have taken this one for dead */
    synchronized void requireHeld() {
        if (sinceRenewal.elapsed().compareTo(Claim.PROCESS_LEASE.dividedBy(2)) > 0) {
            rewrite(lock);
        }
    }

    /** The commit that is entered, and not carried out yet. */
    synchronized Optional<Commit> commit() {
        return commit;
    }

    /** What a killed job of release 0.7.0 was publishing. */
    synchronized Optional<StagedLabels> released() {
        return released;
    }

    /** Decides a commit. Where this fails, the commit may be entered all the same, and the next writer then carries it out. */
    synchronized void enter(Commit next) {
        commit = Optional.of(next);
        released = Optional.empty();
        rewrite(lock);
    }

    /** Notes that nothing is left to do. Doing it again would change nothing, so the file need not say so at once. */
    synchronized void carriedOut() {
        commit = Optional.empty();
        released = Optional.empty();
    }

    /** Lets the next writer in, and leaves it whatever is unfinished. */
    @Override
    public synchronized void close() {
        closed = true;
        renewal.shutdown();
        // An interrupted thread can send no request, and the next worker would have to wait for the lease.
        boolean interrupted = Thread.interrupted();
        try {
            if (commit.isPresent() || released.isPresent()) {
                rewrite("");
            } else {
                requireHeld();
                files.delete(file);
            }
        } catch (FlowCutException e) {
            LOG.info("the journal expires by itself: {}", e.getMessage());
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
