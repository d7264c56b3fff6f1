package io.flowcut.worker.service;

import io.flowcut.activities.base.step.Daemons;
import io.flowcut.activities.base.storage.AccessCheck;
import io.flowcut.activities.base.storage.ArtifactSink;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether a worker can do work. One whose disk is full would take step after step and fail at each; instead it takes
 * none until something can be written again, and the steps go to other workers. Thread-safe.
 */
final class WorkerReadiness implements AutoCloseable {
    private static final Duration PROBE = Duration.ofSeconds(5);

    /** As much as must be writable before work is taken again. */
    private static final int PROBE_BYTES = 1 << 22;

    private static final String PROBE_KEY = "readiness";

    private static final Logger log = LoggerFactory.getLogger(WorkerReadiness.class);

    private final Storage storage;
    private final ScheduledExecutorService prober =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("readiness"));
    private final QueueWorkers workers;
    private Optional<String> trouble = Optional.of("starting");

    WorkerReadiness(Storage storage) {
        this.storage = storage;
        workers = new QueueWorkers(
                QueueWorkers.Setup.CLUSTER, storage.artifacts(), Optional.empty(), this::checkAccess, this::suspend);
    }

    private void checkAccess(Location output) {
        AccessCheck.ofStore(storage.artifacts());
        AccessCheck.ofOutput(storage.files(), output);
    }

    /** The workers that it watches over. */
    QueueWorkers workers() {
        return workers;
    }

    /** Called when they poll. */
    synchronized void started() {
        trouble = Optional.empty();
    }

    /** Why the worker takes no work; empty when it is ready. */
    synchronized Optional<String> trouble() {
        return trouble;
    }

    private synchronized void suspend(String why) {
        if (trouble.isEmpty()) {
            log.warn("not ready, so no work is accepted: {}", why);
            trouble = Optional.of(why);
            workers.suspend();
            probeLater();
        }
    }

    private synchronized void probeLater() {
        var _ = prober.schedule(this::probe, PROBE.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void probe() {
        try (ArtifactSink sink = storage.artifacts().create("application/octet-stream")) {
            // Closed without a commit, which leaves no trace.
            sink.write(new byte[PROBE_BYTES]);
            storage.scratch().write(PROBE_KEY, out -> out.write(new byte[PROBE_BYTES]));
            storage.scratch().remove(PROBE_KEY);
        } catch (RuntimeException e) {
            // Whatever it is: a probe that ends here would never be made again.
            log.debug("still not ready: {}", e.toString());
            probeLater();
            return;
        }
        ready();
    }

    private synchronized void ready() {
        log.warn("ready again");
        trouble = Optional.empty();
        workers.resume();
    }

    @Override
    public synchronized void close() {
        prober.shutdownNow();
    }
}
