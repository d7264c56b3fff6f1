package io.flowcut.mlflow;

import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.mlflow.tracking.MlflowClient;
import org.mlflow.tracking.MlflowClientException;
import org.mlflow.tracking.MlflowHttpException;

/**
 * The HTTP of MLflow's Java client. It has no timeouts, so a watchdog closes the client when a call reaches its deadline.
 *
 * @param server gives the address, the credentials and the deadline, and makes the calls that the client gives up on
 */
record ClientTransport(ServerConnection server) implements Transport {
    /** Closing does nothing before the client has made its connection pool, so it is repeated. */
    private static final long REPEAT_MILLIS = 100;

    @Override
    public String send(String path, @Nullable String json) {
        // On a redirect the client would take the credentials along to another host, such as a login page.
        if (server.hasCredentials() && !server.hasAnsweredDirectly()) {
            return server.send(path, json);
        }
        // The client takes a redirect that it does not follow, as that of any POST, for the answer.
        return call(path, json).filter(ServerConnection::isJsonObject).orElseGet(() -> server.send(path, json));
    }

    /**
     * Each call has a client of its own: a closed one is of no further use, and each status 429 costs it one of its two
     * connections. Empty when it had none left, so that the server has not taken the call.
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
            throw server.failure(Transport.name(path), e.getStatusCode(), String.valueOf(e.getBodyMessage()));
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
