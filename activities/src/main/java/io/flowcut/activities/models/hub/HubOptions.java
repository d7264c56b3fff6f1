package io.flowcut.activities.models.hub;

import io.flowcut.mlflow.Proxies;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.commons.lang3.math.NumberUtils;

/** Where the hub and its cache are, by the variables that the hub's own tools read. */
public final class HubOptions {
    private static final Set<String> TRUE = Set.of("1", "on", "yes", "true");
    private static final String SECONDS = "10";
    /** Whoever sets more means "for ever", and Java's clock cannot count all that can be written. */
    private static final Duration LONGEST = Duration.ofDays(1);

    private final URI endpoint;
    private final Path cache;
    private final String token;
    private final String offline;
    private final Duration answerWait;
    private final Duration dataWait;
    private final Proxies proxies;

    /**
     * @param endpoint without a slash at its end
     * @param cache folder that all tools of this user share
     * @param token empty: none
     * @param offline the variable that allows no request; empty: requests are allowed
     * @param answerWait how long the hub may take to answer a question
     * @param dataWait how long a download may be silent
     */
    private HubOptions(
            URI endpoint,
            Path cache,
            String token,
            String offline,
            Duration answerWait,
            Duration dataWait,
            Proxies proxies) {
        this.endpoint = endpoint;
        this.cache = cache;
        this.token = token;
        this.offline = offline;
        this.answerWait = answerWait;
        this.dataWait = dataWait;
        this.proxies = proxies;
    }

    URI endpoint() {
        return endpoint;
    }

    Path cache() {
        return cache;
    }

    String token() {
        return token;
    }

    String offline() {
        return offline;
    }

    Duration answerWait() {
        return answerWait;
    }

    Duration dataWait() {
        return dataWait;
    }

    Proxies proxies() {
        return proxies;
    }

    /** @throws FlowCutException of type Config that names the variable whose value is not allowed */
    public static HubOptions of(Map<String, String> environment) {
        Variables variables = new Variables(environment);
        Path caches = variables.path("XDG_CACHE_HOME", variables.home().resolve(".cache"));
        Path home = variables.path("HF_HOME", caches.resolve("huggingface"));
        return new HubOptions(
                variables.endpoint(),
                variables.path("HF_HUB_CACHE", home.resolve("hub")),
                variables.token(home),
                variables.offline(),
                variables.seconds("HF_HUB_ETAG_TIMEOUT"),
                variables.seconds("HF_HUB_DOWNLOAD_TIMEOUT"),
                new Proxies(environment, FlowCutException::config));
    }

    /** A variable that is empty counts as one that is not set. */
    private static final class Variables {
        private final Map<String, String> environment;

        Variables(Map<String, String> environment) {
            this.environment = environment;
        }

        String get(String name, String otherwise) {
            String value = environment.getOrDefault(name, "").strip();
            return value.isEmpty() ? otherwise : value;
        }

        Path home() {
            return Path.of(get("HOME", System.getProperty("user.home")));
        }

        Path path(String name, Path otherwise) {
            String value = get(name, otherwise.toString());
            Path path = value.equals("~") || value.startsWith("~/")
                    ? home().resolve(value.substring(Math.min(2, value.length())))
                    : Path.of(value);
            return path.toAbsolutePath().normalize();
        }

        URI endpoint() {
            String value = get("HF_ENDPOINT", "https://huggingface.co").replaceFirst("/+$", "");
            try {
                URI endpoint = URI.create(value);
                if (Set.of("http", "https").contains(String.valueOf(endpoint.getScheme()))
                        && endpoint.getHost() != null
                        && endpoint.getUserInfo() == null) {
                    return endpoint;
                }
            } catch (IllegalArgumentException e) {
                // Said below, without the value: it may hold a password.
            }
            throw refused("HF_ENDPOINT", "http(s)://HOST; HF_TOKEN takes the token");
        }

        String token(Path home) {
            String value = get("HF_TOKEN", "");
            Path file = path("HF_TOKEN_PATH", home.resolve("token"));
            if (value.isEmpty() && Files.isRegularFile(file)) {
                try {
                    value = Files.readString(file).strip();
                } catch (IOException e) {
                    throw FlowCutException.config(file + ": the token in it cannot be read", e);
                }
            }
            if (!value.matches("[!-~]*")) {
                throw refused("HF_TOKEN", "a hub token, which has only letters, digits and punctuation");
            }
            return value;
        }

        String offline() {
            String name = get("HF_HUB_OFFLINE", "").isEmpty() ? "TRANSFORMERS_OFFLINE" : "HF_HUB_OFFLINE";
            return TRUE.contains(get(name, "").toLowerCase(Locale.ROOT)) ? name : "";
        }

        Duration seconds(String name) {
            String value = get(name, SECONDS);
            if (!value.matches("[0-9]+")) {
                throw refused(name, "whole seconds");
            }
            long seconds = Math.min(LONGEST.toSeconds(), NumberUtils.toLong(value, Long.MAX_VALUE));
            // None is no patience at all, which the hub's own tools take for a value that is not set.
            return Duration.ofSeconds(seconds == 0 ? Long.parseLong(SECONDS) : seconds);
        }

        private static FlowCutException refused(String name, String allowed) {
            return FlowCutException.config(name + ": its value is not allowed; allowed: " + allowed);
        }
    }

    /** Without the token. */
    @Override
    public String toString() {
        return "hub " + endpoint + ", cache " + cache;
    }
}
