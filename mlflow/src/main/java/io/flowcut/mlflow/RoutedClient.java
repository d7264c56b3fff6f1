package io.flowcut.mlflow;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.mlflow.tracking.MlflowClient;
import org.mlflow.tracking.MlflowClientException;
import org.mlflow.tracking.MlflowHttpException;
import org.mlflow.tracking.creds.HostCredsProviderChain;

/**
 * MLflow's Java client, on its own HTTP where that can reach the server, and on ours where the server needs certificates, a workspace
 * or a proxy. The few methods of the client that bypass {@link #sendGet} and {@link #sendPost}, such as {@code getRun}, fail for want
 * of credentials; {@link #get} and {@link #post} make those calls, and the ones that the client has no method for.
 */
final class RoutedClient extends MlflowClient {
    /** Closing does nothing before the client has made its connection pool, so it is repeated. */
    private static final long REPEAT_MILLIS = 100;

    private final ServerConnection server;

    RoutedClient(ServerConnection server) {
        super(new HostCredsProviderChain());
        this.server = server;
    }

    @Override
    public String sendGet(String path) {
        return send(path, null);
    }

    @Override
    public String sendPost(String path, String json) {
        return send(path, json);
    }

    @Override
    public void deleteRun(String run) {
        post("runs/delete", Map.of("run_id", run));
    }

    JsonNode get(String path, Map<String, String> parameters) {
        String query = parameters.entrySet().stream()
                .map(one -> one.getKey() + "=" + URLEncoder.encode(one.getValue(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
        return ServerConnection.parse(sendGet(path + "?" + query));
    }

    JsonNode post(String path, Map<String, ?> content) {
        return ServerConnection.parse(sendPost(path, ServerConnection.json(content)));
    }

    private String send(String path, @Nullable String json) {
        Optional<String> answer = server.suitsClient() ? call(path, json) : Optional.empty();
        // The client takes a redirect that it does not follow, as that of any POST, for the answer.
        return answer.filter(text -> ServerConnection.parse(text).isObject()).orElseGet(() -> server.send(path, json));
    }

    /**
     * The client's own HTTP has no timeouts, so a watchdog closes it at the deadline. Each call has a client of its own: a closed one
     * is of no further use, and each status 429 costs it one of its two connections. Empty when it had none left, so that the server
     * has not taken the call.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // The executor is shut down with its task.
    private Optional<String> call(String path, @Nullable String json) {
        AtomicBoolean late = new AtomicBoolean();
        ScheduledExecutorService watchdog = Executors.newSingleThreadScheduledExecutor();
        try (MlflowClient client = new MlflowClient(server.credentials())) {
            Runnable end = () -> {
                late.set(true);
                client.close();
            };
            watchdog.scheduleWithFixedDelay(end, server.silence().toMillis(), REPEAT_MILLIS, TimeUnit.MILLISECONDS);
            return Optional.of(json == null ? client.sendGet(path) : client.sendPost(path, json));
        } catch (MlflowHttpException e) {
            throw server.failure(
                    ServerConnection.callName(path), e.getStatusCode(), String.valueOf(e.getBodyMessage()));
        } catch (RuntimeException e) {
            // Besides its own exception, the client throws IllegalStateException once it is closed, and a plain
            // RuntimeException when it is interrupted.
            if (e.getCause() instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            Throwable cause = e instanceof MlflowClientException && e.getCause() != null ? e.getCause() : e;
            if (late.get() && cause.getCause() instanceof InterruptedException && Thread.interrupted()) {
                // Closing ends the wait for a connection by interrupting this thread.
                return Optional.empty();
            }
            throw new ServerAwayException(
                    server.name() + ": " + (late.get() ? server.silent() : server.reason(cause)), e);
        } finally {
            watchdog.shutdownNow();
        }
    }
}
