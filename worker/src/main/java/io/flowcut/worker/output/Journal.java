package io.flowcut.worker.output;

import com.google.common.base.Stopwatch;
import io.flowcut.activities.base.step.Daemons;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.output.OutputFormat;
import io.flowcut.worker.output.JournalEntry.Part;
import io.flowcut.workflows.error.FlowCutException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files by which writers on all machines take turns in an output folder, and by which any of them finishes the {@link Commit} of one that was killed. A
 * commit that is entered will happen, and before that nothing has changed.
 *
 * <p>Each writer has files of its own, and lists the folder after each write. Of two that write at once, at least one sees the other. So this needs neither
 * conditional requests, which stores ignore or spell in their own ways, nor locks that hold across machines. A repeated request cannot harm the next writer,
 * since no name is used for two turns.
 *
 * <p>To replace a dead writer, the next one revokes its turn, copies its commit, and only then deletes its turn. A writer that only stood still either finds
 * the revocation after it has written its commit, or wrote that early enough to be copied.
 *
 * <p>Clocks need not agree. A writer is taken for dead only if its files are a lease older than the turn of the next writer, and the store dates them all.
 */
public final class Journal implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Journal.class);
    private static final Duration RENEWAL = Claim.PROCESS_LEASE.dividedBy(3);

    private final FileSystem files;
    private final Location root;
    private final String lock;
    private final String writer;
    private final InstantSource clock;
    private final ScheduledExecutorService renewal =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("journal"));

    /** The files of this turn and of earlier ones that are deleted at the end. */
    private final Set<Location> leftovers = new HashSet<>();

    private Optional<Commit> commit = Optional.empty();
    private Lease lease;

    /** The time at which the store dated this writer's newest file. */
    private Instant storeTime = Instant.EPOCH;

    private boolean closed;

    /** Is measured by two clocks, because a stopwatch may stop while the machine sleeps, and the wall clock may be set back. */
    private record Lease(Stopwatch stopwatch, InstantSource clock, Instant began) {
        Lease(InstantSource clock) {
            this(Stopwatch.createStarted(), clock, clock.instant());
        }

        boolean isHalfOver() {
            Duration half = Claim.PROCESS_LEASE.dividedBy(2);
            return stopwatch.elapsed().compareTo(half) > 0 || clock.instant().isAfter(began.plus(half));
        }
    }

    private Journal(FileSystem files, Location root, String lock, InstantSource clock) {
        this.files = files;
        this.root = root;
        this.lock = lock;
        this.clock = clock;
        writer = JournalEntry.newWriter(lock);
        lease = new Lease(clock);
    }

    /**
     * Takes the turn, with the commit that a dead writer has left.
     *
     * @param lock names the {@link FolderLock} that the caller holds
     * @throws FolderInUse when another writer may be alive
     */
    static Journal take(FileSystem files, Location root, String lock) {
        return take(files, root, lock, InstantSource.system());
    }

    /** Takes the turn on a machine whose wall clock is {@code clock}. */
    static Journal take(FileSystem files, Location root, String lock, InstantSource clock) {
        // Those who wait write nothing, and so do not turn each other away. The local clock only ever decides to wait,
        // and does not even do that if a file from the future shows that it is behind.
        List<JournalEntry> others = JournalEntry.allIn(files, root);
        Instant now = clock.instant();
        if (others.stream()
                .anyMatch(
                        other -> other.mayBeAlive(lock, now) && !other.renewed().isAfter(now))) {
            throw new FolderInUse(root);
        }
        Journal journal = new Journal(files, root, lock, clock);
        try {
            journal.begin();
            return journal;
        } catch (RuntimeException | Error e) {
            journal.close();
            throw e;
        }
    }

    /** Whether a writer is changing an output folder, or was killed while it did. */
    public static boolean isIn(FileSystem files, Location root) {
        return JournalEntry.anyIn(files, root);
    }

    private synchronized void begin() {
        List<JournalEntry> dead = requireDead(write(Part.TURN));
        while (dead.stream().anyMatch(JournalEntry::holdsTurn)) {
            dead.stream().filter(JournalEntry::holdsTurn).forEach(other -> put(Part.REVOKED, other.writer()));
            dead = requireDead(others());
        }
        // Several commits are copies of one, or none of them has begun.
        dead.stream()
                .flatMap(other -> other.commit(files, root).stream())
                .findFirst()
                .ifPresent(left -> {
                    OutputFormat.requireSupported(files, left.stagedIn(root));
                    enter(left);
                });
        List<Location> turns = dead.stream()
                .flatMap(other -> other.file(Part.TURN).stream())
                .map(FileSystem.Entry::location)
                .toList();
        files.delete(turns);
        dead.forEach(other -> other.parts().values().forEach(file -> leftovers.add(file.location())));
        turns.forEach(leftovers::remove);
        Future<?> _ = renewal.scheduleWithFixedDelay(
                this::tryToRenew, RENEWAL.toSeconds(), RENEWAL.toSeconds(), TimeUnit.SECONDS);
    }

    private List<JournalEntry> requireDead(List<JournalEntry> others) {
        if (others.stream().anyMatch(other -> other.mayBeAlive(lock, storeTime))) {
            throw new FolderInUse(root);
        }
        return others;
    }

    private void put(Part part, String whose) {
        byte[] content = Json.line(new JournalEntry.Content(commit.filter(any -> part == Part.COMMIT)));
        files.write(part.of(root, whose), out -> out.write(content));
    }

    /** Writes a file of this writer, makes sure that it still has its turn, and returns the other writers. */
    private List<JournalEntry> write(Part part) {
        Lease renewed = new Lease(clock);
        if (part != Part.TURN) {
            leftovers.add(part.of(root, writer));
        }
        put(part, writer);
        List<JournalEntry> others = others();
        lease = renewed;
        return others;
    }

    private List<JournalEntry> others() {
        List<JournalEntry> all = JournalEntry.allIn(files, root);
        storeTime = all.stream()
                .filter(entry -> entry.writer().equals(writer) && entry.holdsTurn())
                .findFirst()
                .orElseThrow(() -> FlowCutException.storage(
                        root,
                        "another writer has taken it while this process was suspended, or its listing lacks a file"
                                + " that was just written",
                        null))
                .renewed();
        return all.stream().filter(entry -> !entry.writer().equals(writer)).toList();
    }

    private synchronized void tryToRenew() {
        try {
            if (!closed) {
                write(Part.RENEWED);
            }
        } catch (FlowCutException e) {
            LOG.info("the journal is not renewed: {}", e.getMessage());
        }
    }

    /** @throws FlowCutException of type Storage when another writer may have taken this one for dead */
    synchronized void requireHeld() {
        if (lease.isHalfOver()) {
            write(Part.RENEWED);
            // The listing that has confirmed the turn may be old by now.
            if (lease.isHalfOver()) {
                throw FlowCutException.storage(root, "this process has stalled while it renewed its turn", null);
            }
        }
    }

    /** The commit that is entered, and not carried out yet. */
    synchronized Optional<Commit> commit() {
        return commit;
    }

    /** Decides a commit. Where this fails, the commit may be entered all the same, and the next writer then carries it out. */
    synchronized void enter(Commit next) {
        commit = Optional.of(next);
        write(Part.COMMIT);
    }

    /** Notes that nothing is left to do. Doing it again would change nothing, so the files need not say so at once. */
    synchronized void carriedOut() {
        commit = Optional.empty();
    }

    /** Lets the next writer in, and leaves it whatever is unfinished. */
    @Override
    public synchronized void close() {
        closed = true;
        renewal.shutdown();
        // An interrupted thread can send no request, and the next worker would have to wait for the lease.
        boolean interrupted = Thread.interrupted();
        try {
            if (commit.isPresent()) {
                put(Part.ABANDONED, writer);
            } else {
                files.delete(Part.TURN.of(root, writer));
                files.delete(leftovers);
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
