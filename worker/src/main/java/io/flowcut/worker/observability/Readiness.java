package io.flowcut.worker.observability;

import io.flowcut.activities.base.step.Daemons;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Whether this process should get work. Checks run every few seconds on a thread of their own, so that one that hangs,
 * as on a network disk that is gone, holds up nobody who asks: when no round of checks ended for half a minute, the
 * process is not ready.
 */
final class Readiness implements AutoCloseable {
    private static final Duration STALE = Duration.ofSeconds(30);

    /** While something is wrong, as at the start, the checks run more often. */
    private static final Duration SOON = Duration.ofMillis(500);

    /** The troubles that a round of checks found, a line each, and when it ended, in nanoseconds. */
    private record Round(List<String> troubles, long nanos) {}

    private final List<Supplier<Optional<String>>> checks = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("flowcut-readiness"));
    private volatile Round last = new Round(List.of("start: the first checks have not ended"), System.nanoTime());
    private volatile boolean draining;

    void start(Duration every) {
        timer.execute(() -> rounds(every));
    }

    /** Runs the checks, and again after a while until the timer is shut down. */
    private void rounds(Duration every) {
        List<String> troubles = new ArrayList<>();
        if (checks.isEmpty()) {
            troubles.add("start: nothing is there to be checked yet");
        }
        checks.forEach(check -> check.get().ifPresent(troubles::add));
        last = new Round(troubles, System.nanoTime());
        Duration pause = troubles.isEmpty() || every.compareTo(SOON) < 0 ? every : SOON;
        if (!timer.isShutdown()) {
            var _ = timer.schedule(() -> rounds(every), pause.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    void add(String name, Supplier<Optional<String>> check) {
        checks.add(() -> trouble(check).map(text -> name + ": " + text));
    }

    void drain() {
        draining = true;
    }

    private static Optional<String> trouble(Supplier<Optional<String>> check) {
        try {
            return check.get();
        } catch (RuntimeException e) {
            String message = e.getMessage() == null ? e.toString() : e.getMessage();
            return Optional.of(message.lines().findFirst().orElse(e.toString()));
        }
    }

    /** What keeps the process from being ready, a line each; empty when it is. */
    List<String> troubles() {
        Round round = last;
        List<String> lines = new ArrayList<>();
        if (draining) {
            lines.add("draining: the worker is stopping");
        }
        lines.addAll(round.troubles());
        if (System.nanoTime() - round.nanos() > STALE.toNanos()) {
            lines.add("checks: none ended for " + STALE.toSeconds() + " s");
        }
        return lines;
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
