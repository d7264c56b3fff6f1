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

/** Decides which requests are let in. Headers that a proxy adds are not read, since anybody can send them. */
final class Guard {
    private static final int TOKEN_BYTES = 24;
    private static final Pattern HOST = Pattern.compile("(\\[[0-9a-f:.]+]|[a-z0-9._-]+)(?::\\d{1,5})?");
    private static final Pattern ADDRESS = Pattern.compile("\\[.*]|\\d+(\\.\\d+){3}");

    private final String name;
    private final Optional<PublicUrl> proxy;
    private final String prefix;

    /**
     * @param name the address or name that the server listens on
     * @param proxy where browsers reach it, if that is elsewhere
     */
    Guard(String name, Optional<PublicUrl> proxy) {
        this.name = name.toLowerCase(Locale.ROOT);
        this.proxy = proxy;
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
            return Optional.of("This server does not accept that host name. Behind a proxy, it needs --public-url.");
        }
        String page = proxy.map(PublicUrl::origin).orElse("http://" + host);
        if (origin != null && !origin.equalsIgnoreCase(page)) {
            return Optional.of(
                    "This server does not accept cross-origin requests. Behind a proxy, it needs --public-url.");
        }
        return below(path).isPresent()
                ? Optional.empty()
                : Optional.of("Open the whole address that flowcut review printed.");
    }

    /** What follows the token in a path; empty where that lacks it. Some proxies pass their own path on, and others take it off. */
    Optional<String> below(String path) {
        String own = proxy.map(PublicUrl::path)
                .filter(before -> path.startsWith(before + "/"))
                .map(before -> path.substring(before.length()))
                .orElse(path);
        byte[] given = own.substring(0, Math.min(own.length(), prefix.length())).getBytes(StandardCharsets.UTF_8);
        return MessageDigest.isEqual(prefix.getBytes(StandardCharsets.UTF_8), given)
                ? Optional.of(own.substring(prefix.length()))
                : Optional.empty();
    }

    /** A foreign page reaches this machine by pointing a name of its own at it, never by an address. Any port may be a tunnel's. */
    private boolean isOurs(String host) {
        Matcher parts = HOST.matcher(host);
        return parts.matches()
                && (parts.group(1).equals("localhost")
                        || parts.group(1).equals(name)
                        || proxy.filter(url -> url.host().equals(parts.group(1)))
                                .isPresent()
                        || ADDRESS.matcher(parts.group(1)).matches());
    }
}
