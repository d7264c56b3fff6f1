package io.flowcut.activities.models.hub;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import okhttp3.HttpUrl;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.Response;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests to the hub. An {@link IOException} is a trouble that may pass, a {@link FlowCutException} a refusal. The token
 * goes to the hub alone, not to the stores that it redirects to.
 */
final class HubConnection {
    /** What the hub says of a model at a revision. */
    record Listing(String commit, String licence, Set<String> files) {}

    /** A file at a commit; {@code size} is -1 where the hub does not say. */
    record RemoteFile(String model, String name, HttpUrl place, String etag, long size) {}

    /** Content that begins at a byte of its file. */
    record Content(InputStream stream, long start) {}

    private static final Logger log = LoggerFactory.getLogger(HubConnection.class);

    /** A server that takes longer to open a connection is not there, however long its answers may take. */
    private static final Duration CONNECT = Duration.ofSeconds(30);

    /** As many as the official client makes. */
    private static final int RETRIES = 5;

    /** The hub counts requests in windows of five minutes; whoever is told to wait far longer had better hear of it. */
    private static final long LONGEST_WAIT_SECONDS = 900;

    /** No request is left, and the window ends in so many seconds. */
    private static final Pattern EXHAUSTED = Pattern.compile("\\br\\s*=\\s*0\\s*;\\s*t\\s*=\\s*(\\d{1,9})");

    private final HubOptions options;
    private final HttpUrl hub;
    private final OkHttpClient questions;
    private final OkHttpClient downloads;

    HubConnection(HubOptions options) {
        this.options = options;
        hub = HttpUrl.get(options.endpoint().toString());
        questions = options.proxies()
                .configure(new OkHttpClient.Builder())
                // Downloads are faster so, and some proxies know no other.
                .protocols(List.of(Protocol.HTTP_1_1))
                .connectTimeout(options.answerWait().compareTo(CONNECT) < 0 ? options.answerWait() : CONNECT)
                .readTimeout(options.answerWait())
                .addNetworkInterceptor(this::hop)
                .build();
        downloads = questions.newBuilder().readTimeout(options.dataWait()).build();
    }

    /** @param retry whether to wait for a hub that is busy; there is no need where the cache can answer */
    Listing list(String model, String revision, boolean retry) throws IOException {
        HttpUrl.Builder place = place("api/models/" + model + "/revision").addPathSegment(revision);
        Request.Builder request = new Request.Builder().url(place.build());
        String missing = "no such model, or no revision " + revision + " of it";
        try (Response response = ask(questions, request, model, missing, retry ? RETRIES : 0)) {
            JsonNode answer = Json.COMPACT.readTree(response.body().byteStream());
            String commit = answer.path("sha").asText();
            if (!HubCache.isCommit(commit)) {
                throw new IOException("its answer names no commit");
            }
            Set<String> files = Set.copyOf(answer.path("siblings").findValuesAsText("rfilename"));
            return new Listing(commit, Licence.of(answer.path("cardData")), files);
        }
    }

    RemoteFile find(String model, String commit, String name) throws IOException {
        HttpUrl place = place(model + "/resolve/" + commit + "/" + name).build();
        try (Response answer =
                ask(questions, new Request.Builder().url(place).head(), model, "no file " + name + " of it", RETRIES)) {
            String etag = header(answer, "X-Linked-Etag", header(answer, "ETag", ""))
                    .replaceFirst("^W/", "")
                    .replace("\"", "");
            if (!etag.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,150}")) {
                throw new IOException("its answer has no digest of " + name);
            }
            // A redirect has a length of its own.
            String size =
                    header(answer, "X-Linked-Size", answer.isSuccessful() ? header(answer, "Content-Length", "") : "");
            return new RemoteFile(model, name, place, etag, size.matches("[0-9]{1,18}") ? Long.parseLong(size) : -1);
        }
    }

    /** Opens a file, from a byte on where the server can do that. */
    Content open(RemoteFile file, long from) throws IOException {
        Request.Builder request = new Request.Builder().url(file.place());
        if (from > 0) {
            request.header("Range", "bytes=" + from + "-");
        }
        Response answer = ask(downloads, request, file.model(), "no file " + file.name() + " of it", RETRIES);
        return new Content(answer.body().byteStream(), answer.code() == 206 ? from : 0);
    }

    private HttpUrl.Builder place(String path) {
        return hub.newBuilder().addPathSegments(path);
    }

    private static String header(Response answer, String name, String otherwise) {
        return Objects.requireNonNullElse(answer.header(name), otherwise);
    }

    /** @param missing what is not there when the answer is 404 */
    private Response ask(OkHttpClient client, Request.Builder request, String model, String missing, int retries)
            throws IOException {
        request.header("User-Agent", "flowcut").header("Accept-Encoding", "identity");
        for (int retry = 0; ; retry++) {
            Response answer = client.newCall(request.build()).execute();
            int status = answer.code();
            if (answer.isSuccessful()
                    || (answer.isRedirect() && answer.request().method().equals("HEAD"))) {
                return answer;
            }
            answer.close();
            if (status < 500 && status != 408 && status != 425 && status != 429) {
                throw HubFailure.missing(model, refusal(model, missing, status));
            }
            long seconds = secondsToWait(answer).orElse(Math.min(8, 1L << retry));
            if (retry == retries || seconds > LONGEST_WAIT_SECONDS) {
                throw new BusyException(status, secondsToWait(answer));
            }
            String answers = answer.request().url().host() + " answers with status " + status;
            log.warn("model {}: {}; retry {} of {} in {} s", model, answers, retry + 1, retries, seconds);
            try {
                // Pods that started together are not to return together.
                Thread.sleep(1000 * seconds + ThreadLocalRandom.current().nextLong(1 + Math.min(250 * seconds, 5000)));
            } catch (InterruptedException e) {
                throw HubFailure.interrupted(model, e);
            }
        }
    }

    /** The hub has been waited for as long as is of use. */
    static final class BusyException extends IOException {
        BusyException(int status, Optional<Long> seconds) {
            super("it answers with status " + status
                    + seconds.map(wait -> " and asks to wait " + wait + " s").orElse(""));
        }
    }

    /** What the server asks for by RateLimit, or by Retry-After in seconds or as a date. */
    private static Optional<Long> secondsToWait(Response answer) {
        Matcher limit = EXHAUSTED.matcher(header(answer, "RateLimit", ""));
        if (limit.find()) {
            // It rounds down.
            return Optional.of(Long.parseLong(limit.group(1)) + 1);
        }
        String after = header(answer, "Retry-After", "");
        return after.matches("[0-9]{1,9}")
                ? Optional.of(Long.parseLong(after))
                : Optional.ofNullable(answer.headers().getInstant("Retry-After"))
                        .map(time -> Math.max(
                                0, Duration.between(Instant.now(), time).toSeconds() + 1));
    }

    /** One request of a chain of redirects. */
    private Response hop(Interceptor.Chain chain) throws IOException {
        Request request = chain.request();
        Request.Builder sent = request.newBuilder();
        if (isHub(request.url()) && !options.token().isEmpty()) {
            sent.header("Authorization", "Bearer " + options.token());
        }
        Response answer = chain.proceed(sent.build());
        if (!answer.isRedirect()) {
            return answer;
        }
        String location = answer.header("Location");
        HttpUrl next = location == null ? null : request.url().resolve(location);
        if (next == null || (request.isHttps() && !next.isHttps())) {
            answer.close();
            // Without the address: it may be signed.
            throw new IOException("it redirects to an address that cannot be used");
        }
        // The hub itself says what a file is, and a store knows less; OkHttp follows no redirect without an address.
        boolean last = request.method().equals("HEAD") && !isHub(next);
        Response.Builder passed = answer.newBuilder().request(request);
        return (last ? passed.removeHeader("Location") : passed).build();
    }

    private boolean isHub(HttpUrl place) {
        return place.isHttps() == hub.isHttps() && place.host().equals(hub.host()) && place.port() == hub.port();
    }

    private String refusal(String model, String missing, int status) {
        return switch (status) {
            case 404 -> options.endpoint() + " has " + missing;
            // The hub gives the same answer for a model that is not there, so as not to tell which ones are.
            case 401, 403 ->
                "it needs a token with read access (HF_TOKEN), or its licence must be accepted at " + place(model)
                        + ", or there is no such model";
            case 407 -> "the proxy asks for a name and password, or refuses those in its address";
            default -> options.endpoint() + " refuses it with status " + status;
        };
    }
}
