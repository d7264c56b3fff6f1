package io.flowcut.mlflow;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.stream.Collectors;
import org.mlflow.tracking.MlflowClient;
import org.mlflow.tracking.creds.HostCredsProviderChain;

/**
 * MLflow's Java client on a {@link Transport}: its own HTTP where that can reach the server, and ours where the server needs
 * certificates, a workspace or a proxy. The few methods of the client that bypass {@link #sendGet} and {@link #sendPost},
 * such as {@code getRun}, fail for want of credentials; {@link #get} and {@link #post} make those calls, and the ones that
 * the client has no method for.
 */
final class RoutedClient extends MlflowClient {
    private final Transport transport;

    RoutedClient(ServerConnection server) {
        super(new HostCredsProviderChain());
        transport = server.isPlain() ? new ClientTransport(server) : server;
    }

    @Override
    public String sendGet(String path) {
        return transport.send(path, null);
    }

    @Override
    public String sendPost(String path, String json) {
        return transport.send(path, json);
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
}
