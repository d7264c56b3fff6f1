package io.flowcut.worker.review;

import io.flowcut.workflows.error.FlowCutException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Locale;

/**
 * The address at which a proxy serves the review.
 *
 * @param origin as a browser sends it: in lower case, and without the scheme's usual port
 * @param path without a slash at its end
 */
public record PublicUrl(String origin, String host, String path) {
    /** @throws FlowCutException of type Config when it is no such address */
    public static PublicUrl parse(String text) {
        URI url;
        try {
            url = new URI(new URI(text).normalize().toASCIIString());
        } catch (URISyntaxException e) {
            throw refused(e.getReason());
        }
        String scheme = String.valueOf(url.getScheme()).toLowerCase(Locale.ROOT);
        if (!List.of("http", "https").contains(scheme) || url.getHost() == null) {
            throw refused("it needs http or https, and a host");
        }
        if (url.getRawUserInfo() != null || url.getRawQuery() != null || url.getRawFragment() != null) {
            throw refused("it cannot have a user, a query or a fragment");
        }
        String host = url.getHost().toLowerCase(Locale.ROOT);
        boolean usual = url.getPort() < 0 || url.getPort() == (scheme.equals("https") ? 443 : 80);
        return new PublicUrl(
                scheme + "://" + host + (usual ? "" : ":" + url.getPort()),
                host,
                url.getRawPath().replaceFirst("/+$", ""));
    }

    /** The text is not repeated, since it may hold a password. */
    private static FlowCutException refused(String why) {
        return FlowCutException.config(
                "--public-url: " + why + "; expected an address such as https://example.org/review");
    }

    public boolean isEncrypted() {
        return origin.startsWith("https:");
    }
}
