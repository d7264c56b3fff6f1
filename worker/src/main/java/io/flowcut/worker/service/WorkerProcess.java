package io.flowcut.worker.service;

import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StorageOptions;
import io.flowcut.activities.models.runtime.DeviceWatch;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.PythonCatalog;
import io.flowcut.worker.observability.Observability;
import io.flowcut.worker.service.Pipeline.Steps;
import io.flowcut.workflows.error.FlowCutException;
import io.temporal.common.WorkerDeploymentVersion;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** A worker on a Temporal service with what a process of its own needs: store and readiness. */
public final class WorkerProcess implements AutoCloseable {
    /** Of the grace period: for handing steps back, uploads that are at work, and the end of the connections. */
    private static final Duration CLOSING = Duration.ofSeconds(5);

    private final RemoteService service;
    private final FlowCutConfig config;
    private final Storage storage;
    private final Steps steps;
    private final Set<WorkerQueue> queues;
    private final Optional<WorkerDeploymentVersion> version;
    private final FlowCutWorker worker;
    private final WorkerReadiness readiness;
    private final Observability observability;

    /**
     * Opens the store and registers the steps; nothing is polled before {@link #start}.
     *
     * @param observability shows what this worker does and whether it is ready
     * @throws FlowCutException of type Config when the store cannot be used
     */
    public WorkerProcess(
            RemoteService service,
            FlowCutConfig config,
            Set<WorkerQueue> queues,
            Pipeline pipeline,
            Observability observability) {
        this.service = service;
        this.config = config;
        this.queues = queues;
        this.observability = observability;
        StorageOptions options = config.storage().shared();
        storage = new Storage(options, observability.storage());
        steps = pipeline.open(storage, config);
        readiness = new WorkerReadiness(storage);
        observability.require("worker", readiness::trouble);
        String polled = queues.iterator().next().taskQueue();
        observability.require("temporal", () -> service.trouble(polled));
        observability.requireStorage(options, storage.artifacts());
        version = ServiceSetup.version(config.worker());
        worker = new FlowCutWorker(service.client(), readiness.workers(), observability.workerInterceptors());
        readiness.workers().addTo(worker.factory(), config.worker(), queues, version, steps);
    }

    public void start() {
        PythonCatalog.announce(config, storage.files());
        worker.start();
        readiness.started();
    }

    /** Makes the version of this program the current one of its deployment; tries again until the service has heard of this worker. */
    public void makeCurrent() throws InterruptedException {
        WorkerDeploymentVersion own = version.orElseThrow(
                () -> FlowCutException.config("worker.deployment: is empty; --make-current needs a deployment"));
        ServiceSetup setup = new ServiceSetup(service.client());
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (true) {
            try {
                setup.makeCurrent(own);
                return;
            } catch (FlowCutException e) {
                if (System.nanoTime() > end) {
                    throw e;
                }
                Thread.sleep(500);
            }
        }
    }

    /** Queues, service and store in one line. */
    public String description() {
        Set<String> names = new TreeSet<>();
        queues.forEach(queue -> names.add(queue.taskQueue()));
        names.add(steps.hostQueue());
        TemporalConnection connection = service.connection();
        return "queues " + String.join(", ", names) + "; Temporal " + connection.address() + ", namespace "
                + connection.namespace() + (connection.encrypted() ? ", encrypted payloads" : "") + "; store "
                + config.storage().uri()
                + version.map(own -> "; version " + own.getBuildId() + " of " + own.getDeploymentName())
                        .orElse("");
    }

    /** Whether there was nothing to do for so long. */
    public boolean idleFor(Duration time) {
        return worker.idleFor(time);
    }

    /**
     * Takes no further work and waits for the steps at work, so long that {@link #close} still ends within {@code
     * worker.gracePeriod}. Those that have not ended by then are handed back, and all at once if the device has failed.
     */
    public FlowCutWorker.Drained drain() {
        observability.draining();
        if (DeviceWatch.PROCESS.failure().isPresent()) {
            return worker.drain(Duration.ZERO);
        }
        Duration grace = Duration.ofSeconds(config.worker().gracePeriod());
        Duration half = grace.dividedBy(2);
        return worker.drain(grace.minus(half.compareTo(CLOSING) < 0 ? half : CLOSING));
    }

    @Override
    public void close() {
        readiness.close();
        worker.close();
        // To free a network under a step that could not be interrupted would crash the process.
        if (worker.idleFor(Duration.ZERO)) {
            steps.close();
        }
        storage.close();
    }
}
