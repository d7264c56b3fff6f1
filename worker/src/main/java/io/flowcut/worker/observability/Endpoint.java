package io.flowcut.worker.observability;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.uber.m3.tally.RootScopeBuilder;
import com.uber.m3.tally.Scope;
import com.uber.m3.tally.ScopeCloseException;
import io.flowcut.activities.base.step.Daemons;
import io.flowcut.worker.config.MetricsConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.temporal.common.reporter.MicrometerClientStatsReporter;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The endpoint of a process: {@code /metrics} for Prometheus, {@code /healthz} (the process lives) and {@code /readyz} (it
 * should get work); and all that it holds open.
 */
final class Endpoint implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Endpoint.class);
    private static final String TEXT = "text/plain; charset=utf-8";
    /** Prometheus' text format, in the version that the registry writes unless asked for another. */
    private static final String METRICS = "text/plain; version=0.0.4; charset=utf-8";

    final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    final StepMetrics steps = new StepMetrics(registry);
    final StoreMetrics store = new StoreMetrics(registry);
    private final ProcessMetrics process = new ProcessMetrics(registry);
    final Readiness readiness = new Readiness();
    final Scope scope;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newFixedThreadPool(2, Daemons.named("flowcut-metrics"));

    Endpoint(MetricsConfig config, Duration reportEvery, Duration checkEvery) {
        server = listen(config);
        GpuMetrics.bind(registry, GpuMetrics::read);
        Gauge.builder(Metric.READY.meterName(), () -> readiness.troubles().isEmpty() ? 1 : 0)
                .register(registry);
        scope = new RootScopeBuilder()
                .reporter(new MicrometerClientStatsReporter(registry))
                .reportEvery(com.uber.m3.util.Duration.ofMillis((double) reportEvery.toMillis()));
        readiness.start(checkEvery);
    }

    /** @throws FlowCutException of type Config when it cannot listen there */
    private HttpServer listen(MetricsConfig config) {
        InetSocketAddress address = new InetSocketAddress(config.address(), config.port());
        if (address.isUnresolved()) {
            throw FlowCutException.config(
                    "metrics.address: " + config.address() + " is not an address of this machine");
        }
        HttpServer opened;
        try {
            opened = HttpServer.create(address, 0);
        } catch (IOException e) {
            throw FlowCutException.config(
                    "metrics.port: cannot listen on " + config.address() + ":" + config.port() + ": " + e.getMessage(),
                    e);
        }
        opened.createContext("/metrics", exchange -> answer(exchange, 200, METRICS, registry.scrape()));
        opened.createContext("/healthz", exchange -> answer(exchange, 200, TEXT, "ok\n"));
        opened.createContext("/readyz", exchange -> {
            List<String> lines = readiness.troubles();
            String text = lines.isEmpty() ? "ready" : String.join("\n", lines);
            answer(exchange, lines.isEmpty() ? 200 : 503, TEXT, text + "\n");
        });
        opened.setExecutor(threads);
        opened.start();
        return opened;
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

    /** The port, also where the system chose it. */
    int port() {
        return server.getAddress().getPort();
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
        process.close();
        registry.close();
    }
}
