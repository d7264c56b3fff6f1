package io.flowcut.mlflow;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import okhttp3.Call;
import okhttp3.Credentials;
import okhttp3.HttpUrl;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;
import org.mlflow.tracking.creds.BasicMlflowHostCreds;

/**
 * Our own HTTP with a tracking server, for what MLflow's Java client cannot do: files, certificates, workspaces and proxies.
 * Its settings are the variables that MLflow's clients read. Timeouts count silence, not length.
 */
final class ServerConnection implements AutoCloseable {
    private static final JsonMapper MAPPER = new JsonMapper();
    private static final MediaType JSON = MediaType.get("application/json");

    static final String TIMEOUT_VARIABLE = "MLFLOW_HTTP_REQUEST_TIMEOUT";

    /** How long a server may be silent, in seconds, where MLFLOW_HTTP_REQUEST_TIMEOUT says nothing else. */
    private static final String SILENCE = "30";

    /** How fast, at least, a server puts a file into its store, in bytes a second; only then it answers. */
    private static final long STORE_SPEED = 4_000_000;

    private static final int TOO_MANY_REQUESTS = 429;

    /** Seconds between the attempts while a server has too many requests. */
    private static final List<Integer> PAUSES = List.of(1, 2, 4, 8);

    /** Answers of what stands before a server that is away. */
    private static final Set<Integer> GATEWAY_ERRORS = Set.of(502, 503, 504);

    private final BasicMlflowHostCreds credentials;
    private final HttpUrl url;
    private final String workspace;
    /** Whether the address and the credentials are all that it takes to reach the server. */
    private final boolean plain;

    private final Duration silence;

    /** For places that the server names: they get no credentials, and need a certificate that Java trusts. */
    private final OkHttpClient elsewhere;

    private final OkHttpClient http;
    /** Whether the last call was answered, and without a redirect. */
    private boolean answeredDirectly;

    /** @throws TrackingException when the URI is not one of a server, or a variable has a value that is not allowed */
    ServerConnection(String uri, Map<String, String> environment) {
        credentials = HostCredentials.of(uri, environment);
        url = HttpUrl.get(credentials.getHost());
        workspace = environment.getOrDefault("MLFLOW_WORKSPACE", "").strip();
        String seconds = environment.getOrDefault(TIMEOUT_VARIABLE, SILENCE);
        if (!seconds.matches("[1-9][0-9]{0,5}")) {
            throw new TrackingException(
                    TIMEOUT_VARIABLE + ": " + seconds + " is not allowed; allowed: whole seconds from 1");
        }
        silence = Duration.ofSeconds(Long.parseLong(seconds));
        OkHttpClient.Builder builder = new OkHttpClient.Builder()
                // Some servers drop the body of a request that offers to go on in HTTP/2.
                .protocols(List.of(Protocol.HTTP_1_1))
                .connectTimeout(silence)
                .writeTimeout(silence)
                .readTimeout(silence);
        Proxies proxies = new Proxies(environment, TrackingException::new);
        elsewhere = proxies.configure(builder).build();
        OkHttpClient.Builder known = elsewhere.newBuilder();
        boolean certificates = new Certificates(environment).apply(known, credentials.shouldIgnoreTlsVerification());
        http = known.build();
        plain = proxies.isDirect(url) && !certificates && workspace.isEmpty();
    }

    /** The server's address for people: without credentials, and without a slash at its end. */
    String name() {
        return credentials.getHost();
    }

    BasicMlflowHostCreds credentials() {
        return credentials;
    }

    /** How long the server may be silent. */
    Duration silence() {
        return silence;
    }

    /** Empty when none is named. */
    String workspace() {
        return workspace;
    }

    /** Whether MLflow's client can make the next call. On a redirect it would take credentials along to another host, such as a login page. */
    boolean suitsClient() {
        return plain && (answeredDirectly || (credentials.getToken() == null && credentials.getUsername() == null));
    }

    /**
     * An address below that of the server.
     *
     * @param host in place of the server's own; empty: the server itself
     */
    HttpUrl.Builder address(String host) {
        HttpUrl base = host.isEmpty() ? url : HttpUrl.parse(url.scheme() + "://" + host + url.encodedPath());
        if (base == null) {
            throw new TrackingException(name() + ": names the host " + host + ", which is not valid");
        }
        return base.newBuilder();
    }

    /**
     * Makes one call of MLflow's REST API and returns its answer, a JSON object.
     *
     * @param path below {@code api/2.0/mlflow/}, with its query
     * @param json content of a POST; null for a GET
     * @throws ServerAwayException when the server does not answer
     * @throws RefusedException when it answers with an error
     */
    String send(String path, @Nullable String json) {
        return call(callName(path), api(path), json);
    }

    void patch(String path, Map<String, ?> content) {
        call(path, request(api(path)).patch(RequestBody.create(json(content), JSON)));
    }

    private HttpUrl api(String path) {
        return HttpUrl.get(name() + "/api/2.0/mlflow/" + path);
    }

    static String callName(String path) {
        return path.replaceFirst("\\?.*", "");
    }

    /** @param what names the request in messages */
    JsonNode get(String what, HttpUrl target) {
        return parse(call(what, target, null));
    }

    JsonNode post(String what, HttpUrl target, ObjectNode content) {
        return parse(call(what, target, content.toString()));
    }

    static String json(Map<String, ?> content) {
        return MAPPER.valueToTree(content).toString();
    }

    private Request.Builder request(HttpUrl target) {
        Request.Builder request = new Request.Builder().url(target);
        if (credentials.getToken() != null) {
            request.header("Authorization", "Bearer " + credentials.getToken());
        } else if (credentials.getUsername() != null) {
            String basic =
                    Credentials.basic(credentials.getUsername(), credentials.getPassword(), StandardCharsets.UTF_8);
            request.header("Authorization", basic);
        }
        if (!workspace.isEmpty()) {
            request.header("X-MLFLOW-WORKSPACE", workspace);
        }
        return request;
    }

    private String call(String what, HttpUrl target, @Nullable String json) {
        return call(what, json == null ? request(target) : request(target).post(RequestBody.create(json, JSON)));
    }

    private String call(String what, Request.Builder request) {
        try (Response response = execute(http, request.build())) {
            answeredDirectly = response.priorResponse() == null;
            String answer = response.body().string();
            if (!response.isSuccessful()) {
                throw failure(what, response.code(), answer);
            }
            if (!parse(answer).isObject()) {
                throw new TrackingException(name() + ": its answer to " + what + " is not JSON");
            }
            return answer;
        } catch (IOException e) {
            throw new ServerAwayException(name() + ": " + reason(e), e);
        }
    }

    /** A missing node where the answer is no JSON, as that of a gateway or a proxy. */
    static JsonNode parse(String answer) {
        try {
            return MAPPER.readTree(answer);
        } catch (JsonProcessingException e) {
            return MAPPER.missingNode();
        }
    }

    void download(String what, HttpUrl source, Path file) {
        try (Response response = execute(http, request(source).build())) {
            checkAccepted(what, response);
            Files.createDirectories(file.getParent());
            Files.copy(response.body().byteStream(), file);
        } catch (IOException e) {
            throw new ServerAwayException(name() + ": cannot download " + what + ": " + reason(e), e);
        }
    }

    void put(String what, HttpUrl target, FileContent content) {
        Duration patience = silence.plusSeconds(content.contentLength() / STORE_SPEED);
        put(http.newBuilder().readTimeout(patience).build(), what, request(target), content);
    }

    /** Sends a part of a file to a place that the server named, and returns its ETag. */
    String putElsewhere(String what, Request.Builder request, FileContent content) {
        return put(elsewhere, what, request, content);
    }

    private String put(OkHttpClient client, String what, Request.Builder request, FileContent content) {
        try (Response response = execute(client, request.put(content).build())) {
            checkAccepted(what, response);
            return response.header("ETag", "");
        } catch (IOException e) {
            throw new TrackingException(name() + ": cannot upload " + what + ": " + reason(e), e);
        }
    }

    /** Sends a request, again and again while the server has too many. */
    private static Response execute(OkHttpClient client, Request request) throws IOException {
        for (int attempt = 0; ; attempt++) {
            Call call = client.newCall(request);
            try {
                Response response = call.execute();
                if (response.code() != TOO_MANY_REQUESTS || attempt == PAUSES.size()) {
                    return response;
                }
                response.close();
                TimeUnit.SECONDS.sleep(PAUSES.get(attempt));
            } catch (IOException | RuntimeException e) {
                // What gives the content may end it by an exception of its own; the connection is of no use then.
                call.cancel();
                throw e;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted");
            }
        }
    }

    private void checkAccepted(String what, Response response) throws IOException {
        if (!response.isSuccessful()) {
            throw refused(what, response.code(), response.body().string());
        }
    }

    /** What an error status in answer to a call means. */
    TrackingException failure(String what, int status, String answer) {
        return GATEWAY_ERRORS.contains(status)
                ? new ServerAwayException(name() + ": status " + status, null)
                : refused(what, status, answer);
    }

    private RefusedException refused(String what, int status, String answer) {
        JsonNode error = parse(answer);
        String message = error.path("message").asText().lines().findFirst().orElseGet(() -> plainReason(answer));
        String refusal = name() + ": refused " + what + " with status " + status + (message.isEmpty() ? "" : ": ");
        return new RefusedException(
                refusal + message, status, error.path("error_code").asText());
    }

    /** MLflow's middleware and some proxies answer with a line of text. A page of HTML says nothing in its first line. */
    private static String plainReason(String answer) {
        String line = answer.strip()
                .lines()
                .findFirst()
                .filter(text -> text.matches("\\p{L}\\P{Cc}{0,200}"))
                .orElse("");
        return line.startsWith("Invalid Host header")
                ? line + "; add this host and port to the server's --allowed-hosts"
                : line;
    }

    String silent() {
        return "silent for " + silence.toSeconds() + " s or more";
    }

    /** Why a request got no answer, in one line. */
    String reason(Throwable e) {
        if (e instanceof InterruptedIOException && !Thread.currentThread().isInterrupted()) {
            return silent();
        }
        String message = String.valueOf(e.getMessage());
        return message.lines().findFirst().orElse(e.getClass().getSimpleName());
    }

    @Override
    public void close() {
        http.connectionPool().evictAll();
    }
}
