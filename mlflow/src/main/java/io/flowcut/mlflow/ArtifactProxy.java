package io.flowcut.mlflow;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import okhttp3.HttpUrl;
import okhttp3.Request;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The artifacts that lie behind a tracking server. A large file goes in parts, straight to the store behind the server,
 * where the server offers that and the store can be reached; else it goes whole through the server.
 */
final class ArtifactProxy {
    /** Scheme of artifacts behind a server. */
    static final String SCHEME = "mlflow-artifacts:";

    private static final Logger log = LoggerFactory.getLogger(ArtifactProxy.class);

    /** How often a part is sent before the file goes whole. */
    private static final int ATTEMPTS = 3;

    private final ServerConnection server;
    private final boolean parts;
    private final long minimumForParts;
    private final long partLength;

    ArtifactProxy(ServerConnection server, Map<String, String> environment) {
        this.server = server;
        // Names and defaults of MLflow's clients. They use parts when told to; here nobody has to know of them.
        String wanted = environment.getOrDefault("MLFLOW_ENABLE_PROXY_MULTIPART_UPLOAD", "");
        parts = !wanted.matches("(?i)false|0");
        minimumForParts = bytes(environment, "MLFLOW_MULTIPART_UPLOAD_MINIMUM_FILE_SIZE", 500L << 20);
        partLength = bytes(environment, "MLFLOW_MULTIPART_UPLOAD_CHUNK_SIZE", 10L << 20);
    }

    private static long bytes(Map<String, String> environment, String variable, long usual) {
        String value = environment.getOrDefault(variable, "");
        if (!value.matches("|[1-9][0-9]{0,14}")) {
            throw new TrackingException(variable + ": " + value + " is not allowed; allowed: a number of bytes");
        }
        return value.isEmpty() ? usual : Long.parseLong(value);
    }

    /**
     * @param folder URI of this scheme; it may name a host in place of the server
     * @param path of the file below it
     * @param alive called as the file goes; what it throws ends the upload
     */
    void upload(String folder, String path, Path file, Runnable alive) {
        long length;
        try {
            length = Files.size(file);
        } catch (IOException e) {
            throw new TrackingException(file + ": cannot be read: " + e.getMessage(), e);
        }
        Place place = new Place(folder, path);
        if (!parts || length < minimumForParts || !uploadParts(place, file, length, alive)) {
            server.put("artifact " + path, place.file(), new FileContent(file, 0, length, alive));
        }
    }

    /** Downloads all files below a URI of this scheme into an empty folder. */
    void download(String folder, Path target) {
        for (JsonNode entry : server.get("the list of " + folder, new Place(folder, "").listing())
                .path("files")) {
            String name = entry.path("path").asText();
            if (name.matches("\\.{0,2}|(?s).*[/\\\\\\p{Cntrl}].*")) {
                throw new TrackingException(server.name() + ": " + folder + " has a file whose name is not allowed");
            }
            if (entry.path("is_dir").asBoolean()) {
                download(folder + "/" + name, target.resolve(name));
            } else {
                server.download("artifact " + name, new Place(folder, name).file(), target.resolve(name));
            }
        }
    }

    /** Where a file lies, in the words of the server's interface. */
    private final class Place {
        private final String host;
        private final String folder;
        private final String path;

        Place(String root, String path) {
            String rest = root.substring(SCHEME.length());
            boolean named = rest.startsWith("//");
            int end = named ? rest.indexOf('/', 2) : 0;
            host = named ? rest.substring(2, end < 0 ? rest.length() : end) : "";
            String above = end < 0 ? "" : rest.substring(end);
            folder = (above + "/" + path).replaceFirst("[^/]*$", "").replaceAll("^/+|/+$", "");
            this.path = path;
        }

        String name() {
            return path.substring(path.lastIndexOf('/') + 1);
        }

        HttpUrl file() {
            return api("artifacts/" + folder).addPathSegment(name()).build();
        }

        /** Address of the list of the file's folder. */
        HttpUrl listing() {
            return api("artifacts").addQueryParameter("path", folder).build();
        }

        /** Address of a step of an upload in parts. */
        HttpUrl parts(String step) {
            return api("mpu/" + step + "/" + folder).build();
        }

        /** What each request of such an upload begins with. */
        ObjectNode request() {
            return JsonNodeFactory.instance.objectNode().put("path", name());
        }

        private HttpUrl.Builder api(String below) {
            return server.address(host).addPathSegments("api/2.0/mlflow-artifacts/" + below);
        }
    }

    /** Returns whether the file is there; false where it has to go whole. */
    private boolean uploadParts(Place place, Path file, long length, Runnable alive) {
        JsonNode upload;
        try {
            ObjectNode request = place.request().put("num_parts", (length + partLength - 1) / partLength);
            upload = server.post("an upload in parts", place.parts("create"), request);
        } catch (RefusedException e) {
            log.debug("{} goes whole: {}", place.path, e.getMessage());
            return false;
        }
        String id = upload.path("upload_id").asText();
        boolean complete = false;
        try {
            ObjectNode request = place.request().put("upload_id", id);
            ArrayNode sent = request.putArray("parts");
            for (JsonNode part : upload.path("credentials")) {
                long start = sent.size() * partLength;
                FileContent content = new FileContent(file, start, Math.min(partLength, length - start), alive);
                String url = part.path("url").asText();
                String etag = uploadPart(place, url, part.path("headers"), content);
                int number = part.path("part_number").asInt();
                sent.addObject().put("part_number", number).put("url", url).put("etag", etag);
            }
            server.post("the parts of artifact " + place.path, place.parts("complete"), request);
            complete = true;
        } catch (TrackingException e) {
            log.warn("{} goes whole: {}", place.path, e.getMessage());
        } finally {
            if (!complete) {
                forget(place, id);
            }
        }
        return complete;
    }

    /** Returns the part's ETag. */
    private String uploadPart(Place place, String url, JsonNode headers, FileContent content) {
        Request.Builder request = new Request.Builder().url(url);
        headers.forEachEntry((name, value) -> request.header(name, value.asText()));
        for (int attempt = 1; ; attempt++) {
            try {
                return server.putElsewhere("a part of " + place.path, request, content);
            } catch (TrackingException e) {
                if (e instanceof RefusedException || attempt == ATTEMPTS) {
                    throw e;
                }
                log.debug("sent again: {}", e.getMessage());
            }
        }
    }

    /** Tells the server to remove the parts that it has. */
    private void forget(Place place, String upload) {
        try {
            ObjectNode request = place.request().put("upload_id", upload);
            server.post("the end of an upload in parts", place.parts("abort"), request);
        } catch (TrackingException e) {
            log.warn("parts of {} stay in the store: {}", place.path, e.getMessage());
        }
    }
}
