package io.flowcut.worker.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Uninterruptibles;
import io.flowcut.activities.base.storage.AnyFiles;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.activities.testing.FaultyProxy;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.workflows.error.FlowCutException;
import java.io.File;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Writers on machines that share no lock. The names of their locks are "a", "b" and "c". */
class JournalTest {
    private static final Location IN_S3 = Location.of("s3://" + S3Server.BUCKET + "/out");
    private static final FileSystem DISK = DiskFiles.FAST;

    @TempDir
    Path folder;

    /** Makes it look as if no writer had renewed its turn for longer than the lease. */
    static void expire(Path out) {
        age(out, Claim.PROCESS_LEASE.plusSeconds(2));
    }

    private static void age(Path out, Duration age) {
        long written = Instant.now().minus(age).toEpochMilli();
        File[] files = out.resolve(OutputNames.OWN)
                .toFile()
                .listFiles((in, name) -> name.matches("journal-.*|publishing.json"));
        for (File file : files == null ? new File[0] : files) {
            assertThat(file.setLastModified(written)).isTrue();
        }
    }

    private static Commit commit(String name) {
        return new Commit(name, name, List.of(), List.of(), List.of(), Map.of());
    }

    private AnyFiles files(FaultyProxy store) {
        return new AnyFiles(S3Server.options("", store.endpoint(), 5, folder));
    }

    /** How a store answers a write with a condition. Google's ignores it, and takes one write a second to a name. */
    enum Store {
        GOOGLE(null),
        CEPH(new FaultyProxy.Refusal("412 Precondition Failed", "PreconditionFailed")),
        BUSY_AWS(new FaultyProxy.Refusal("409 Conflict", "ConditionalRequestConflict")),
        WITHOUT_CONDITIONS(new FaultyProxy.Refusal("501 Not Implemented", "NotImplemented"));

        private final FaultyProxy.Refusal answer;

        Store(FaultyProxy.Refusal answer) {
            this.answer = answer;
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void writersThatStartAtOnceTakeTurnsOnEveryStore(Store kind) throws Exception {
        Map<String, Instant> written = new ConcurrentHashMap<>();
        Queue<String> objections = new ConcurrentLinkedQueue<>();
        CountDownLatch asking = new CountDownLatch(2);
        try (S3Server server = new S3Server(folder.resolve("s3"));
                FaultyProxy store = new FaultyProxy(server.port(), 0, 0) {
                    @Override
                    protected Optional<Refusal> refusal(String head) {
                        if (!head.startsWith("PUT")) {
                            return Optional.empty();
                        }
                        // Both have found the folder free before either writes.
                        asking.countDown();
                        Uninterruptibles.awaitUninterruptibly(asking);
                        Instant now = Instant.now();
                        Instant last = written.put(head.split(" ", 3)[1], now);
                        boolean conditional = head.toLowerCase(Locale.ROOT).contains("\nif-");
                        boolean tooSoon = last != null && last.plusSeconds(1).isAfter(now);
                        if (conditional || tooSoon) {
                            objections.add(head);
                        }
                        return kind == Store.GOOGLE && tooSoon
                                ? Optional.of(new Refusal("429 Too Many Requests", "SlowDown"))
                                : Optional.ofNullable(conditional ? kind.answer : null);
                    }
                };
                AnyFiles files = files(store)) {
            takeTurns(files, IN_S3, List.of("a", "b"));

            assertThat(objections).isEmpty();
            assertThat(server.keys("out")).isEmpty();
        }
    }

    @Test
    void writersTakeTurnsOnAMountWhoseLocksAreLocal() {
        takeTurns(DISK, Location.of(folder), List.of("a", "b", "c"));

        assertThat(folder.resolve(OutputNames.OWN)).isEmptyDirectory();
    }

    private static void takeTurns(FileSystem files, Location root, List<String> machines) {
        AtomicInteger inside = new AtomicInteger();
        Parallel.forEach(IN_S3, machines, machine -> {
            for (int turn = 0; turn < 4; turn++) {
                try (Journal journal =
                        FolderInUse.waitingFor(Duration.ofMinutes(1), () -> Journal.take(files, root, machine))) {
                    assertThat(inside.incrementAndGet()).isOne();
                    assertThat(journal.commit()).isEmpty();
                    journal.enter(commit(machine));
                    journal.carriedOut();
                    inside.decrementAndGet();
                }
            }
        });
    }

    @Test
    @Tag("slow")
    void aDeletionThatIsRepeatedAfterALostReplyLeavesTheNextWritersCommit() throws Exception {
        AtomicReference<Journal> second = new AtomicReference<>();
        try (S3Server server = new S3Server(folder.resolve("s3"));
                AnyFiles direct = new AnyFiles(server.options("", folder));
                FaultyProxy store = new FaultyProxy(server.port(), 0, 0) {
                    @Override
                    protected byte[] passedOn(String head, byte[] answer) {
                        if (!head.startsWith("DELETE") || second.get() != null) {
                            return answer;
                        }
                        second.set(Journal.take(direct, IN_S3, "b"));
                        second.get().enter(commit("b"));
                        return new byte[0];
                    }
                };
                AnyFiles files = files(store)) {
            try (Journal first = Journal.take(files, IN_S3, "a")) {
                first.enter(commit("a"));
                first.carriedOut();
            }
            assertThat(store.calls())
                    .as("seven requests for a commit, and the repeated one")
                    .isEqualTo(8);

            assertThatThrownBy(() -> Journal.take(direct, IN_S3, "c")).isInstanceOf(FolderInUse.class);
            second.get().close();
            try (Journal third = Journal.take(direct, IN_S3, "c")) {
                assertThat(third.commit()).contains(commit("b"));
            }
        }
    }

    @Test
    void aWriterThatStoodStillCannotCommitAfterAnotherOneHas() {
        Location root = Location.of(folder);
        try (Journal stalled = Journal.take(DISK, root, "a")) {
            expire(folder);
            try (Journal next = Journal.take(DISK, root, "b")) {
                next.enter(commit("b"));
                next.carriedOut();
            }
            assertThatThrownBy(() -> stalled.enter(commit("a"))).hasMessageContaining("another writer has taken it");
        }

        try (Journal third = Journal.take(DISK, root, "c")) {
            assertThat(third.commit()).isEmpty();
        }
        assertThat(folder.resolve(OutputNames.OWN)).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(ints = {-3600, -40, 40, 3600})
    void aWrongClockEvictsNoLiveWriter(int secondsAhead) {
        Location root = Location.of(folder);
        Clock wrong = Clock.offset(Clock.systemUTC(), Duration.ofSeconds(secondsAhead));
        try (Journal alive = Journal.take(DISK, root, "a")) {
            age(folder, Duration.ofSeconds(25));

            assertThatThrownBy(() -> Journal.take(DISK, root, "b", wrong)).isInstanceOf(FolderInUse.class);
            alive.enter(commit("a"));
            alive.carriedOut();
        }
        assertThat(folder.resolve(OutputNames.OWN)).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(ints = {-3600, 3600})
    void aWrongClockDoesNotKeepAWriterFromReplacingADeadOne(int secondsAhead) {
        Location root = Location.of(folder);
        Clock wrong = Clock.offset(Clock.systemUTC(), Duration.ofSeconds(secondsAhead));
        try (Journal dead = Journal.take(DISK, root, "a")) {
            dead.enter(commit("a"));
            expire(folder);

            try (Journal next = Journal.take(DISK, root, "b", wrong)) {
                assertThat(next.commit()).contains(commit("a"));
            }
        }
    }

    @Test
    void aWriterWhoseMachineHasSleptNoticesThatItHasLostItsTurn() {
        Location root = Location.of(folder);
        AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
        try (Journal sleeper = Journal.take(DISK, root, "a", now::get)) {
            expire(folder);
            Journal.take(DISK, root, "b").close();
            now.set(now.get().plus(Claim.PROCESS_LEASE));

            assertThatThrownBy(sleeper::requireHeld).hasMessageContaining("another writer has taken it");
        }
    }

    @Test
    void aRenewalDuringWhichTheMachineHasSleptConfirmsNothing() {
        AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
        Runnable sleep = () -> now.set(now.get().plus(Claim.PROCESS_LEASE));
        Faults faults = new Faults();
        try (Journal sleeper = Journal.take(faults.around(DISK), Location.of(folder), "a", now::get)) {
            sleep.run();
            faults.interruptCall(1, sleep);

            assertThatThrownBy(sleeper::requireHeld).hasMessageContaining("stalled while it renewed its turn");
        }
    }

    @Test
    void aWriterThatWakesUpDuringATakeoverNeverCommitsBesideItsSuccessor() {
        List<String> winners = new ArrayList<>();
        for (int call = 1; ; call++) {
            Path out = folder.resolve("out" + call);
            Faults faults = new Faults();
            List<String> committed = new ArrayList<>();
            try (Journal stalled = Journal.take(DISK, Location.of(out), "a")) {
                expire(out);
                faults.interruptCall(call, () -> tryTo(() -> stalled.enter(commit("a")), "a", committed));
                Runnable successor = () -> {
                    try (Journal next = Journal.take(faults.around(DISK), Location.of(out), "b")) {
                        next.enter(commit("b"));
                    }
                };
                tryTo(successor, "b", committed);
            }
            if (!faults.end()) {
                break;
            }
            assertThat(committed).as("woken before call " + call).hasSizeLessThan(2);
            try (Journal third = Journal.take(DISK, Location.of(out), "c")) {
                committed.forEach(winner -> assertThat(third.commit()).contains(commit(winner)));
            }
            winners.addAll(committed);
        }
        assertThat(winners).contains("a", "b");
    }

    private static void tryTo(Runnable commit, String writer, List<String> committed) {
        try {
            commit.run();
            committed.add(writer);
        } catch (FlowCutException e) {
            assertThat(e).hasMessageMatching(".*another (writer has taken it|run is using this folder).*");
        }
    }

    @Test
    void aCommitOutlivesAKillAtAnyPointOfItsTakeover() {
        boolean killed = true;
        for (int call = 1; killed; call++) {
            Path out = folder.resolve("out" + call);
            Faults ofFirst = new Faults();
            try (Journal first = Journal.take(ofFirst.around(DISK), Location.of(out), "a")) {
                first.enter(commit("a"));
                ofFirst.failCall(0, Faults.Kind.KILLED);
            }
            expire(out);
            Faults faults = new Faults();
            faults.failCall(call, Faults.Kind.KILLED);
            try {
                Journal.take(faults.around(DISK), Location.of(out), "b").close();
            } catch (FlowCutException e) {
                assertThat(e).hasMessageContaining("injected");
            }
            killed = faults.end();
            expire(out);

            try (Journal third = Journal.take(DISK, Location.of(out), "c")) {
                assertThat(third.commit()).as("killed at call " + call).contains(commit("a"));
            }
        }
    }
}
