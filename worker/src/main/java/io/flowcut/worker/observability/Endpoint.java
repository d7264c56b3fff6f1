package io.flowcut.worker.observability;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.uber.m3.tally.RootScopeBuilder;
import com.uber.m3.tally.Scope;
import com.uber.m3.tally.ScopeCloseException;
import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.base.step.ActivityHeartbeat;
import io.flowcut.activities.base.step.Daemons;
import io.flowcut.activities.models.runtime.DeviceWatch;
import io.flowcut.worker.config.MetricsConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.temporal.common.reporter.MicrometerClientStatsReporter;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.bytedeco.javacpp.Pointer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The endpoint of a process: {@code /metrics} for Prometheus, {@code /healthz} (the process can compute) and {@code /readyz} (it
 * should get work); and all that it holds open.
 */
final class Endpoint implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Endpoint.class);
    private static final String TEXT = "text/plain; charset=utf-8";
    /** Prometheus' text format, in the version that the registry writes unless asked for another. */
    private static final String METRICS = "text/plain; version=0.0.4; charset=utf-8";

    final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    final StepMetrics steps = new StepMetrics(registry);
    final Readiness readiness = new Readiness();
    final Scope scope;
    final HttpServer server;
    final CountDownLatch failureScraped = new CountDownLatch(1);
    private final JvmGcMetrics collections = new JvmGcMetrics();
    private final ExecutorService threads = Executors.newFixedThreadPool(2, Daemons.named("flowcut-metrics"));

    /** @param interval between the SDK's reports of its metrics, and between checks of readiness */
    Endpoint(MetricsConfig config, Duration interval) {
        showProcess();
        server = listen(config);
        server.createContext("/metrics", this::scrape);
        server.createContext("/healthz", exchange -> {
            Optional<String> failure = DeviceWatch.PROCESS.failure();
            answer(exchange, failure.isEmpty() ? 200 : 503, TEXT, failure.orElse("ok") + "\n");
        });
        server.createContext("/readyz", exchange -> {
            List<String> lines = readiness.troubles();
            String text = lines.isEmpty() ? "ready" : String.join("\n", lines);
            answer(exchange, lines.isEmpty() ? 200 : 503, TEXT, text + "\n");
        });
        server.setExecutor(threads);
        server.start();
        GpuMetrics.bind(registry, GpuMetrics::read);
        Metric.READY.gauge(registry, () -> readiness.troubles().isEmpty() ? 1 : 0);
        Metric.DEVICE_FAILED.gauge(registry, () -> DeviceWatch.PROCESS.failure().isPresent() ? 1 : 0);
        Metric.SILENCE.gauge(registry, () -> ActivityHeartbeat.longestSilence().toSeconds());
        scope = new RootScopeBuilder()
                .reporter(new MicrometerClientStatsReporter(registry))
                .reportEvery(com.uber.m3.util.Duration.ofMillis((double) interval.toMillis()));
        readiness.start(interval);
    }

    private void scrape(HttpExchange exchange) throws IOException {
        boolean failed = DeviceWatch.PROCESS.failure().isPresent();
        answer(exchange, 200, METRICS, registry.scrape());
        if (failed) {
            failureScraped.countDown();
        }
    }

    private void showProcess() {
        // Pointer needs the native libraries, and is asked on a thread of its own.
        NativeLibraries.load();
        List.of(new JvmMemoryMetrics(), new JvmThreadMetrics(), new ProcessorMetrics(), collections)
                .forEach(metrics -> metrics.bindTo(registry));
        Runtime runtime = Runtime.getRuntime();
        Metric.MEMORY.gauge(registry, Pointer::physicalBytes, "kind", "resident");
        Metric.MEMORY.gauge(registry, Pointer::totalBytes, "kind", "native");
        Metric.MEMORY.gauge(registry, () -> runtime.totalMemory() - runtime.freeMemory(), "kind", "heap");
        Metric.MEMORY_LIMIT.gauge(registry, runtime::maxMemory, "kind", "heap");
        if (ManagementFactory.getOperatingSystemMXBean() instanceof com.sun.management.OperatingSystemMXBean system) {
            // In a container that is the container's limit.
            Metric.MEMORY_LIMIT.gauge(registry, system::getTotalMemorySize, "kind", "machine");
        }
    }

    /** @throws FlowCutException of type Config when it cannot listen there */
    private static HttpServer listen(MetricsConfig config) {
        String host = config.address();
        InetSocketAddress address = new InetSocketAddress(host, config.port());
        if (address.isUnresolved()) {
            throw FlowCutException.config("metrics.address: " + host + " is not an address of this machine");
        }
        try {
            return HttpServer.create(address, 0);
        } catch (IOException e) {
            throw FlowCutException.config(
                    "metrics.port: cannot listen on " + host + ":" + config.port() + ": " + e.getMessage(), e);
        }
    }

    private static void answer(HttpExchange exchange, int status, String type, String text) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            if (!path.equals(exchange.getHttpContext().getPath())) {
                exchange.sendResponseHeaders(404, -1);
                return;
            }
            byte[] body = text.getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", type);
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
        readiness.close();
        try {
            scope.close();
        } catch (ScopeCloseException e) {
            log.warn("the last metrics were not reported: {}", e.getMessage());
        }
        collections.close();
        registry.close();
    }
}
