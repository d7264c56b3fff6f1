package io.flowcut.worker.service;

import io.flowcut.activities.base.step.Daemons;
import io.flowcut.activities.base.step.SharedTime;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowClientOptions;
import io.temporal.serviceclient.WorkflowServiceStubs;
import io.temporal.serviceclient.WorkflowServiceStubsOptions;
import io.temporal.testserver.TestServer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/**
 * Temporal's in-process server, with real time. It keeps workflows in memory, so they end with this process; the
 * artifacts stay, and the same request on a new service finds them.
 */
public final class EmbeddedService implements TemporalService {
    private static final String IDENTITY = "flowcut-embedded";

    /** How long the history of a run is kept that has continued as new. */
    private static final Duration RETENTION = Duration.ofSeconds(30);

    private final ScheduledExecutorService trimming =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("history retention"));
    private final TestServer.InProcessTestServer server;
    private final HistoryRetention retention;
    private final WorkflowServiceStubs stubs;
    private final WorkflowClient client;

    public EmbeddedService() {
        // Locked: the server would otherwise jump over timers while no workflow task is at work.
        server = TestServer.createServer(true);
        retention = new HistoryRetention(server);
        stubs = WorkflowServiceStubs.newServiceStubs(WorkflowServiceStubsOptions.newBuilder()
                .setChannel(server.getChannel())
                .setGrpcClientInterceptors(List.of(new CancellationGuard()))
                .setRpcQueryTimeout(Duration.ofSeconds(30))
                .build());
        var options = WorkflowClientOptions.newBuilder().setIdentity(IDENTITY);
        client = WorkflowClient.newInstance(stubs, options.build());
        SharedTime.PROCESS.measureCpu(true);
        long period = RETENTION.toSeconds();
        Future<?> _ = trimming.scheduleWithFixedDelay(this::trim, period, period, TimeUnit.SECONDS);
    }

    /** Whether a client is that of such a service. */
    public static boolean serves(WorkflowClient client) {
        return IDENTITY.equals(client.getOptions().getIdentity());
    }

    private void trim() {
        try {
            trim(Instant.now().minus(RETENTION));
        } catch (RuntimeException e) {
            LoggerFactory.getLogger(EmbeddedService.class).warn("histories stay in memory: {}", e.toString());
            trimming.shutdown();
        }
    }

    /** See {@link HistoryRetention#trim}. */
    int trim(Instant before) {
        return retention.trim(before);
    }

    @Override
    public WorkflowClient client() {
        return client;
    }

    @Override
    public boolean durable() {
        return false;
    }

    @Override
    public void close() {
        SharedTime.PROCESS.measureCpu(false);
        trimming.shutdownNow();
        stubs.shutdownNow();
        stubs.awaitTermination(5, TimeUnit.SECONDS);
        server.close();
    }
}
