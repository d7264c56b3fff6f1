package io.flowcut.worker.review;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.flowcut.activities.base.storage.Content;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.worker.output.FolderInUse;
import io.flowcut.workflows.error.FlowCutException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maps requests to the files of the page and to the {@link Review}. A request names videos and tracks, never a file. */
final class Routes extends Handler.Abstract {
    private static final Logger log = LoggerFactory.getLogger(Routes.class);
    private static final int LONGEST_BODY = 16 << 20;
    private static final String JSON = "application/json";
    private static final String JPEG = "image/jpeg";
    private static final String TEXT = "text/plain; charset=utf-8";

    /** The page's files among the program's resources. It shares those of the player with the report. */
    private static final Pattern PAGE_FILE = Pattern.compile("(review|report)/[a-z]+\\.(html|css|js)");

    private static final Map<String, String> TYPES =
            Map.of("html", "text/html", "css", "text/css", "js", "text/javascript");

    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self';"
            + " img-src 'self' data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private static final JsonMapper REQUESTS = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .defaultSetterInfo(JsonSetter.Value.forContentNulls(Nulls.FAIL))
            .build();

    private final Guard guard;
    private final Map<String, Function<Request, Object>> routes = new HashMap<>();

    private interface Body {
        void send(Response response, Callback sent);
    }

    private record Reply(int status, String type, Body body) {
        Reply(int status, String type, byte[] bytes) {
            this(status, type, (response, sent) -> response.write(true, ByteBuffer.wrap(bytes), sent));
        }

        static Reply text(int status, String text) {
            return new Reply(status, TEXT, text.getBytes(StandardCharsets.UTF_8));
        }
    }

    Routes(Guard guard, Review review) {
        this.guard = guard;
        route("GET api/state", Review.Since.class, review::state);
        route("GET api/video", Review.Video.class, review::video);
        route("GET api/frame", Review.Frame.class, review::frame);
        route("GET api/thumbnail", Review.Tile.class, review::thumbnail);
        route("GET api/sample", Review.Nothing.class, review::sample);
        route("GET api/arena", Review.Video.class, review::arena);
        route("GET api/trails", Review.Video.class, review::trails);
        route("GET api/measurements", Review.Video.class, review::measure);
        route("GET api/table", Review.Wanted.class, review::download);
        route("POST api/arena", Measurements.Change.class, review::saveArena);
        route("POST api/similar", Review.Examples.class, review::similar);
        once("POST api/edit", Review.Save.class, review::save);
        once("POST api/undo", Review.Undo.class, review::undo);
        route("POST api/mask", Review.Ask.class, review::mask);
        route("POST api/paint", Review.Paint.class, review::paint);
        once("POST api/propagate", Marked.Request.class, review::propagate);
        route("POST api/stop", Review.Stop.class, review::stop);
        route("POST api/learn", Review.Learn.class, review::learn);
        route("POST api/draw", Review.Nothing.class, review::draw);
        route("POST api/judge", Sampler.Verdict.class, review::judge);
    }

    /** @param answer gives the bytes of a JPEG, a {@link Download}, {@link Content} that is JSON, or an object to be written as JSON */
    private <T> void route(String address, Class<T> type, Function<T, Object> answer) {
        routes.put(address, request -> answer.apply(arguments(request, type)));
    }

    /** A route that makes an edit. It also gets the request's idempotency key, by which an edit that is sent again is recognised. */
    private <T> void once(String address, Class<T> type, BiFunction<T, Optional<String>, Object> answer) {
        routes.put(
                address,
                request -> answer.apply(
                        arguments(request, type),
                        Optional.ofNullable(request.getHeaders().get("Idempotency-Key"))));
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        HttpFields given = request.getHeaders();
        String path = Objects.requireNonNullElse(request.getHttpURI().getPath(), "");
        Reply reply = guard.refusal(given.get(HttpHeader.HOST), given.get(HttpHeader.ORIGIN), path)
                .map(why -> Reply.text(HttpStatus.FORBIDDEN_403, why))
                .orElseGet(() -> reply(request, guard.below(path).orElseThrow()));
        // The address of a thumbnail never has other content.
        boolean lasting = reply.type().equals(JPEG);
        response.setStatus(reply.status());
        response.getHeaders()
                .put(HttpHeader.CONTENT_TYPE, reply.type())
                .put(HttpHeader.CACHE_CONTROL, lasting ? "private, max-age=86400, immutable" : "no-store")
                .put("Content-Security-Policy", POLICY)
                .put("X-Content-Type-Options", "nosniff")
                .put("Cross-Origin-Resource-Policy", "same-origin")
                .put("Referrer-Policy", "same-origin");
        reply.body().send(response, callback);
        return true;
    }

    private Reply reply(Request request, String path) {
        try {
            Function<Request, Object> route = routes.get(request.getMethod() + " " + path);
            return route == null ? file(request, path) : answer(route.apply(request));
        } catch (Question e) {
            return Reply.text(HttpStatus.PRECONDITION_REQUIRED_428, String.valueOf(e.getMessage()));
        } catch (Conflict e) {
            return Reply.text(HttpStatus.CONFLICT_409, String.valueOf(e.getMessage()));
        } catch (FolderInUse e) {
            return Reply.text(HttpStatus.LOCKED_423, String.valueOf(e.getMessage()));
        } catch (FlowCutException e) {
            int status = switch (e.type()) {
                case BAD_INPUT, CONFIG -> HttpStatus.BAD_REQUEST_400;
                case MISSING_MODEL -> HttpStatus.NOT_IMPLEMENTED_501;
                default -> HttpStatus.SERVICE_UNAVAILABLE_503;
            };
            return Reply.text(status, String.valueOf(e.getMessage()));
        } catch (IOException | RuntimeException e) {
            log.warn("internal error in {}: {} (--debug shows where)", path, e.toString(), e);
            return Reply.text(HttpStatus.INTERNAL_SERVER_ERROR_500, "internal error: " + e);
        }
    }

    private static Reply file(Request request, String path) throws IOException {
        Matcher name = PAGE_FILE.matcher(path.isEmpty() ? "review/review.html" : path);
        if (request.getMethod().equals("GET") && name.matches()) {
            try (InputStream in = Routes.class.getResourceAsStream("/io/flowcut/worker/" + name.group())) {
                if (in != null) {
                    String type = TYPES.get(name.group(2)) + "; charset=utf-8";
                    return new Reply(HttpStatus.OK_200, type, in.readAllBytes());
                }
            }
        }
        return Reply.text(HttpStatus.NOT_FOUND_404, "There is nothing at this address.");
    }

    private static Reply answer(Object answer) throws IOException {
        if (answer instanceof byte[] image) {
            return new Reply(HttpStatus.OK_200, JPEG, image);
        }
        if (answer instanceof Download table) {
            return new Reply(
                    HttpStatus.OK_200,
                    "text/csv; charset=utf-8",
                    (response, sent) -> org.eclipse.jetty.io.Content.copy(
                            org.eclipse.jetty.io.Content.Source.from(table.file()),
                            response,
                            Callback.from(table.folder()::close, sent)));
        }
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        if (answer instanceof Content content) {
            content.writeTo(body);
        } else {
            Json.COMPACT.writeValue(body, answer);
        }
        return new Reply(HttpStatus.OK_200, JSON, body.toByteArray());
    }

    /** The arguments in the query, or in the body of a POST. */
    private static <T> T arguments(Request request, Class<T> type) {
        try {
            if (request.getMethod().equals("GET")) {
                Map<String, String> query = new HashMap<>();
                Request.extractQueryParameters(request).forEach(field -> query.put(field.getName(), field.getValue()));
                return REQUESTS.convertValue(query, type);
            }
            try (InputStream in = Request.asInputStream(request)) {
                return Optional.ofNullable(REQUESTS.readValue(in.readNBytes(LONGEST_BODY), type))
                        .orElseThrow(() -> new IOException("it is empty"));
            }
        } catch (IOException | RuntimeException e) {
            String cause = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
            throw FlowCutException.badInput("the request is not valid", cause);
        }
    }
}
