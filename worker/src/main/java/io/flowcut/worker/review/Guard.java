package io.flowcut.worker.review;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Decides which requests are let in. */
final class Guard {
    private static final int TOKEN_BYTES = 24;
    private static final Pattern HOST = Pattern.compile("(\\[[0-9a-f:.]+]|[a-z0-9._-]+)(?::\\d{1,5})?");
    private static final Pattern ADDRESS = Pattern.compile("\\[.*]|\\d+(\\.\\d+){3}");

    private final String name;
    private final String prefix;

    /** @param name the address or name that the server listens on */
    Guard(String name) {
        this.name = name.toLowerCase(Locale.ROOT);
        byte[] token = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(token);
        prefix = "/" + Base64.getUrlEncoder().encodeToString(token) + "/";
    }

    /** The path of the page. The token is in it, and not in a cookie, which browsers would also send to other ports of the machine. */
    String prefix() {
        return prefix;
    }

    /** Why a request is refused; empty when it is let in. */
    Optional<String> refusal(@Nullable String host, @Nullable String origin, String path) {
        if (host == null || !isOurs(host.toLowerCase(Locale.ROOT))) {
            return Optional.of("This server does not answer to that host name.");
        }
        if (origin != null && !origin.equalsIgnoreCase("http://" + host)) {
            return Optional.of("This server does not answer other pages.");
        }
        byte[] given =
                path.substring(0, Math.min(path.length(), prefix.length())).getBytes(StandardCharsets.UTF_8);
        return MessageDigest.isEqual(prefix.getBytes(StandardCharsets.UTF_8), given)
                ? Optional.empty()
                : Optional.of("Open the whole address that flowcut review printed.");
    }

    /** A foreign page reaches this machine by pointing a name of its own at it, never by an address. Any port may be a tunnel's. */
    private boolean isOurs(String host) {
        Matcher parts = HOST.matcher(host);
        return parts.matches()
                && (parts.group(1).equals("localhost")
                        || parts.group(1).equals(name)
                        || ADDRESS.matcher(parts.group(1)).matches());
    }
}
