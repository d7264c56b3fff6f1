package io.flowcut.activities.models.hub;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.storage.Json;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Questions to the hub. An {@link IOException} is a trouble that may pass, a {@link FlowCutException} a refusal. The token
 * goes to the hub alone, not to the stores that it sends us on to.
 */
final class HubConnection {
    /** What the hub says of a model at a revision. */
    record Listing(String commit, String licence, Set<String> files) {}

    /** A file at a commit; {@code size} is -1 where the hub does not say. */
    record RemoteFile(String model, String name, URI place, String etag, long size) {}

    /** Content that begins at a byte of its file. */
    record Content(InputStream stream, long start) {}

    /** {@code missing} says what is not there when the answer is 404; {@code from} is the first byte that is wanted. */
    private record Question(String model, String missing, String method, long from, Duration patience) {}

    private static final int MOST_REDIRECTS = 10;
    /** A server that takes longer to open a connection is not there, however long its answers may take. */
    private static final Duration CONNECT = Duration.ofSeconds(30);
    /** Answers to one who asks too much or too early; those from 500 on are troubles, too. */
    private static final Set<Integer> PASSING = Set.of(408, 425, 429);

    private static final int NOT_FOUND = 404;
    private static final Set<Integer> NOT_ALLOWED = Set.of(401, 403);

    private final HubOptions options;
    private final HttpClient client;

    HubConnection(HubOptions options) {
        this.options = options;
        client = HttpClient.newBuilder()
                // Downloads are faster so, and some proxies know no other.
                .version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NEVER)
                .connectTimeout(options.answerWait().compareTo(CONNECT) < 0 ? options.answerWait() : CONNECT)
                .proxy(options.proxies())
                .build();
    }

    Listing list(String model, String revision) throws IOException {
        URI place = place("/api/models/" + model + "/revision/" + encoded(revision));
        Question question = new Question(
                model, "no such model, or no revision " + revision + " of it", "GET", 0, options.answerWait());
        try (InputStream body = ask(question, place).body()) {
            JsonNode answer = Json.COMPACT.readTree(body);
            String commit = answer.path("sha").asText();
            if (!HubCache.isCommit(commit)) {
                throw new IOException("its answer names no commit");
            }
            Set<String> files = new HashSet<>();
            answer.path("siblings")
                    .forEach(file -> files.add(file.path("rfilename").asText()));
            return new Listing(commit, Licence.of(answer.path("cardData")), files);
        }
    }

    RemoteFile find(String model, String commit, String name) throws IOException {
        String path = Stream.of(name.split("/")).map(HubConnection::encoded).collect(Collectors.joining("/"));
        URI place = place("/" + model + "/resolve/" + commit + "/" + path);
        HttpResponse<InputStream> answer =
                ask(new Question(model, "no file " + name + " of it", "HEAD", 0, options.answerWait()), place);
        answer.body().close();
        HttpHeaders headers = answer.headers();
        String etag = headers.firstValue("x-linked-etag")
                .or(() -> headers.firstValue("etag"))
                .map(quoted -> quoted.replaceFirst("^W/", "").replace("\"", ""))
                .orElse("");
        if (!etag.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,150}")) {
            throw new IOException("its answer has no digest of " + name);
        }
        // A redirect has a length of its own.
        Optional<String> size = headers.firstValue("x-linked-size")
                .or(() -> answer.statusCode() / 100 == 2 ? headers.firstValue("content-length") : Optional.empty());
        return new RemoteFile(
                model,
                name,
                place,
                etag,
                size.filter(digits -> digits.matches("[0-9]{1,18}"))
                        .map(Long::valueOf)
                        .orElse(-1L));
    }

    /** Opens a file, from a byte on where the server can do that. */
    Content open(RemoteFile file, long from) throws IOException {
        Question question =
                new Question(file.model(), "no file " + file.name() + " of it", "GET", from, options.dataWait());
        HttpResponse<InputStream> answer = ask(question, file.place());
        return new Content(answer.body(), answer.statusCode() == 206 ? from : 0);
    }

    private URI place(String path) {
        return URI.create(options.endpoint() + path);
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private HttpResponse<InputStream> ask(Question question, URI first) throws IOException {
        URI place = first;
        for (int redirects = 0; redirects < MOST_REDIRECTS; redirects++) {
            HttpResponse<InputStream> answer = send(question, place);
            int status = answer.statusCode();
            if (status / 100 == 2) {
                return answer;
            }
            Optional<String> next = answer.headers().firstValue("location");
            if (status / 100 != 3 || next.isEmpty()) {
                answer.body().close();
                throw refusal(question, status);
            }
            URI target = target(place, next.get());
            if (question.method().equals("HEAD") && !isHub(target)) {
                // The hub itself says what the file is; a store knows less.
                return answer;
            }
            answer.body().close();
            place = target;
        }
        throw new IOException("it sends from one address to the next without end");
    }

    private HttpResponse<InputStream> send(Question question, URI place) throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(place)
                .method(question.method(), HttpRequest.BodyPublishers.noBody())
                .timeout(question.patience())
                .header("User-Agent", "flowcut")
                .header("Accept-Encoding", "identity");
        if (isHub(place) && !options.token().isEmpty()) {
            request.header("Authorization", "Bearer " + options.token());
        }
        if (question.from() > 0) {
            request.header("Range", "bytes=" + question.from() + "-");
        }
        try {
            return client.send(
                    request.build(),
                    head -> HttpResponse.BodySubscribers.mapping(
                            HttpResponse.BodySubscribers.ofInputStream(),
                            body -> PatientStream.of(body, question.patience())));
        } catch (InterruptedException e) {
            throw HubFailure.interrupted(question.model(), e);
        }
    }

    private static URI target(URI place, String location) throws IOException {
        try {
            URI target = place.resolve(location);
            boolean safe = "https".equals(target.getScheme())
                    || ("http".equals(target.getScheme()) && "http".equals(place.getScheme()));
            if (safe && target.getHost() != null) {
                return target;
            }
        } catch (IllegalArgumentException e) {
            // Said below, without the address: it may be signed.
        }
        throw new IOException("it sends on to an address that cannot be used");
    }

    private boolean isHub(URI place) {
        URI hub = options.endpoint();
        return Objects.equals(place.getScheme(), hub.getScheme())
                && hub.getHost().equalsIgnoreCase(place.getHost())
                && port(place) == port(hub);
    }

    private static int port(URI place) {
        return place.getPort() >= 0 ? place.getPort() : "https".equals(place.getScheme()) ? 443 : 80;
    }

    private FlowCutException refusal(Question question, int status) throws IOException {
        if (status >= 500 || PASSING.contains(status)) {
            throw new IOException("it answers with status " + status);
        }
        if (status == NOT_FOUND) {
            return HubFailure.missing(question.model(), options.endpoint() + " has " + question.missing());
        }
        // The hub gives the same answer for a model that is not there, so as not to tell which ones are.
        return HubFailure.missing(
                question.model(),
                NOT_ALLOWED.contains(status)
                        ? "it needs a token that may read it (HF_TOKEN), or its licence must be accepted at "
                                + place("/" + question.model()) + ", or there is no such model"
                        : options.endpoint() + " refuses it with status " + status);
    }
}
