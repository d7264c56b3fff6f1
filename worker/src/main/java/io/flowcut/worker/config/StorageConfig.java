package io.flowcut.worker.config;

import io.flowcut.activities.base.natives.UserCache;
import io.flowcut.activities.base.storage.Redaction;
import io.flowcut.activities.base.storage.StorageOptions;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;
import io.flowcut.workflows.error.FlowCutException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Where intermediate results are kept, how S3 is reached, and which videos are read. It holds no credentials. */
@Section("storage")
public record StorageConfig(
        @Setting(
                "artifact store: a folder, a file: URI or s3://bucket/prefix; empty = .flowcut/artifacts in the output")
        String uri,

        @Setting("URL of an S3-compatible service, such as http://minio:9000; empty = AWS, or AWS_ENDPOINT_URL if set")
        String endpoint,

        @Setting("S3 region; empty = from AWS_REGION or the profile, or us-east-1 with an endpoint if neither is set")
        String region,

        @Setting("whether URLs name the bucket in the path instead of the host name; most services"
                + " other than AWS need true")
        boolean pathStyle,

        @Setting("profile of the AWS configuration files; empty = the default one")
        String profile,

        @Setting(
                value = "retries of an S3 call after a transient failure, with pauses of 0.1 to 20 seconds",
                min = 0,
                max = 100)
        int retries,

        @Setting("local folder for data that can be recomputed: optical flow, features and copies of files from S3;"
                + " empty = flowcut/scratch in XDG_CACHE_HOME or ~/.cache")
        String scratch,

        @Setting(
                value = "maximum size of scratch in bytes; the least recently used files are removed first",
                min = 0,
                max = 1e14)
        long scratchLimit,

        @Setting("additional video codecs that this process may decode, by their ffprobe names, such as"
                + " binkvideo,smackvideo")
        String extraCodecs) {
    private static final String ENDPOINTS =
            "http://HOST:PORT or https://HOST:PORT, without credentials, path and query";

    public static final StorageConfig DEFAULT =
            new StorageConfig("", "", "", /* pathStyle= */ false, "", 12, "", 10_000_000_000L, "");

    public StorageConfig {
        if (!endpoint.isEmpty() && !isPlainUrl(endpoint)) {
            throw Settings.invalid("storage.endpoint", Redaction.of(endpoint), ENDPOINTS);
        }
    }

    private static boolean isPlainUrl(String endpoint) {
        try {
            URI uri = new URI(endpoint);
            return String.valueOf(uri.getScheme()).matches("(?i)https?")
                    && uri.getHost() != null
                    && uri.getRawUserInfo() == null
                    && uri.getRawQuery() == null
                    && uri.getRawPath().matches("/?");
        } catch (URISyntaxException e) {
            throw FlowCutException.config("storage.endpoint: no URL; allowed: " + ENDPOINTS);
        }
    }

    /** @param defaultUri the artifact store when none is configured */
    public StorageOptions options(String defaultUri) {
        return new StorageOptions(
                uri.isBlank() ? defaultUri : uri,
                endpoint,
                region,
                pathStyle,
                profile,
                retries,
                scratchFolder(),
                scratchLimit,
                Set.copyOf(List.of(extraCodecs.toLowerCase(Locale.ROOT).split("[,\\s]+"))));
    }

    /** The storage that all workers of a Temporal service share. They would not find a store inside the output of a run. */
    public StorageOptions shared() {
        if (uri.isBlank()) {
            throw FlowCutException.config(
                    "storage.uri: is empty; with a Temporal service it must name the store that all workers share,"
                            + " such as --set storage.uri=/shared/flowcut");
        }
        return options("");
    }

    /** Where a run into S3 keeps its log: beside scratch, which may be deleted. The id is the SHA-256 of its output. */
    public Path runFolder(String id) {
        return scratchFolder().toAbsolutePath().resolveSibling("runs").resolve(id.substring(0, 16));
    }

    /** These settings with the store and scratch in a folder. */
    public StorageConfig in(Path folder) {
        String store = folder.resolve("artifacts").toString();
        String scratch = folder.resolve("scratch").toString();
        return Settings.with(this, Map.of("uri", store, "scratch", scratch));
    }

    private Path scratchFolder() {
        return scratch.isBlank() ? UserCache.folder().resolve("scratch") : Path.of(scratch);
    }
}
