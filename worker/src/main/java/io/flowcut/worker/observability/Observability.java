package io.flowcut.worker.observability;

import com.google.common.util.concurrent.Uninterruptibles;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.StorageListener;
import io.flowcut.activities.base.storage.StorageOptions;
import io.flowcut.worker.config.MetricsConfig;
import io.temporal.client.WorkflowClientOptions;
import io.temporal.common.interceptors.WorkerInterceptor;
import io.temporal.serviceclient.WorkflowServiceStubsOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Metrics, health and traces of one process. Metrics and health are served over HTTP when {@code metrics.port} is set;
 * traces are sent when the standard OTEL_* variables are set. What is off costs nothing: nothing listens, no interceptor
 * is installed and none of its classes is loaded.
 *
 * <p>Open it before the connection to the service, {@code configure} the options of the stubs and the client, give its
 * interceptors to the workers, say what readiness depends on, and close it last.
 */
public final class Observability implements AutoCloseable {
    /** A key that no step has: the question alone counts. */
    private static final String PROBE = "0".repeat(64);

    /** MiB that must be free on the disks of a worker that is ready. */
    private static final long MIN_FREE_DISK = 512;

    private static final Duration LAST_SCRAPE = Duration.ofSeconds(20);

    private final Optional<Endpoint> endpoint;
    private final Optional<Tracing> tracing;

    public static Observability off() {
        return start(MetricsConfig.DEFAULT, Map.of());
    }

    /**
     * Sets up what the configuration and the OTEL_* variables ask for.
     *
     * @throws io.flowcut.workflows.error.FlowCutException of type Config when the port cannot be listened on, or an
     *     OTEL_* variable is not understood
     */
    public static Observability start(MetricsConfig config, Map<String, String> environment) {
        return new Observability(config, environment, Duration.ofSeconds(5));
    }

    Observability(MetricsConfig config, Map<String, String> environment, Duration interval) {
        endpoint = config.port() == 0 ? Optional.empty() : Optional.of(new Endpoint(config, interval));
        try {
            tracing = Tracing.start(environment);
        } catch (RuntimeException e) {
            endpoint.ifPresent(Endpoint::close);
            throw e;
        }
    }

    /** Lets the connection count its calls. */
    public WorkflowServiceStubsOptions.Builder configure(WorkflowServiceStubsOptions.Builder options) {
        endpoint.ifPresent(on -> options.setMetricsScope(on.scope));
        return options;
    }

    /** Lets the client begin traces; call it after the options' own interceptors were set. */
    public WorkflowClientOptions.Builder configure(WorkflowClientOptions.Builder options) {
        tracing.ifPresent(on -> on.configure(options));
        return options;
    }

    /** What counts and traces the work of a worker; empty when both are off. */
    public List<WorkerInterceptor> workerInterceptors() {
        List<WorkerInterceptor> ours = new ArrayList<>();
        tracing.ifPresent(on -> ours.add(on.workerInterceptor()));
        endpoint.ifPresent(on -> ours.add(on.steps));
        return ours;
    }

    /** Makes readiness depend on a check, which says what is wrong or throws. It runs on a thread of its own every few seconds. */
    public void require(String name, Supplier<Optional<String>> check) {
        endpoint.ifPresent(on -> on.readiness.add(name, check));
    }

    /** Makes readiness depend on the room on the disk of this folder, and shows it. */
    void requireDisk(Path folder, long leastMebibytes) {
        endpoint.ifPresent(on -> Metric.DISK_FREE.gauge(on.registry, () -> free(folder), "path", folder.toString()));
        require("disk " + folder, () -> {
            long free = free(folder) >> 20;
            String trouble = free + " MiB free; a worker needs " + leastMebibytes;
            return free >= leastMebibytes ? Optional.empty() : Optional.of(trouble);
        });
    }

    /** Bytes that may still be written to the disk that a folder is on, or will be on; 0 when the disk does not answer. */
    private static long free(Path folder) {
        Path existing = folder.toAbsolutePath();
        while (existing.getParent() != null && !Files.exists(existing)) {
            existing = existing.getParent();
        }
        return existing.toFile().getUsableSpace();
    }

    /** From now on the process is not ready: it stops. */
    public void draining() {
        endpoint.ifPresent(on -> on.readiness.drain());
    }

    /** Waits until the metrics were read after the failure of the device, or for a little longer than the chart's interval between two readings. */
    public void awaitScrape() {
        if (endpoint.isPresent()) {
            var _ = Uninterruptibles.awaitUninterruptibly(endpoint.get().failureScraped, LAST_SCRAPE);
        }
    }

    /** Counts what goes in and out of storage. */
    public StorageListener storage() {
        return endpoint.<StorageListener>map(on -> on.steps).orElse(StorageListener.NONE);
    }

    /** Makes readiness depend on an answer of the store, and on the room where it writes on this machine. */
    public void requireStorage(StorageOptions options, ArtifactStore store) {
        requireDisk(Location.of(options.uri()).path().orElse(options.scratch()), MIN_FREE_DISK);
        require("store", () -> {
            store.find(PROBE);
            return Optional.empty();
        });
    }

    Optional<Integer> port() {
        return endpoint.map(on -> on.server.getAddress().getPort());
    }

    /** Sends the traces that are not sent yet, and stops listening. */
    @Override
    public void close() {
        try {
            tracing.ifPresent(Tracing::close);
        } finally {
            endpoint.ifPresent(Endpoint::close);
        }
    }
}
