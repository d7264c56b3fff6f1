package io.flowcut.mlflow;

import java.util.Map;
import okhttp3.HttpUrl;
import org.jspecify.annotations.Nullable;
import org.mlflow.tracking.creds.BasicMlflowHostCreds;
import org.mlflow.tracking.creds.DatabricksConfigHostCredsProvider;
import org.mlflow.tracking.creds.MlflowHostCreds;

/** Finds the server that a tracking URI means, and the credentials for it. */
final class HostCredentials {
    private static final String DATABRICKS = "databricks";

    private HostCredentials() {}

    static boolean isDatabricks(String uri) {
        return uri.equals(DATABRICKS) || uri.startsWith(DATABRICKS + "://");
    }

    /**
     * The result has a token, or a user and a password, or neither. Its host has no credentials and no slash at its end.
     *
     * @throws TrackingException when the URI names no server
     */
    static BasicMlflowHostCreds of(String uri, Map<String, String> environment) {
        if (isDatabricks(uri)) {
            MlflowHostCreds found = databricks(uri, environment);
            String host = found.getHost().contains("://") ? found.getHost() : "https://" + found.getHost();
            HttpUrl url = parse("the host of " + DATABRICKS, host, "https://HOST");
            boolean insecure = found.shouldIgnoreTlsVerification();
            return of(url, found.getUsername(), found.getPassword(), found.getToken(), insecure);
        }
        HttpUrl url = parse(Tracking.URI_VARIABLE, uri, "http(s)://HOST, databricks, databricks://PROFILE");
        String user = environment.getOrDefault("MLFLOW_TRACKING_USERNAME", url.username());
        String password = environment.getOrDefault("MLFLOW_TRACKING_PASSWORD", url.password());
        return of(url, user, password, environment.get("MLFLOW_TRACKING_TOKEN"), /* insecure= */ false);
    }

    private static BasicMlflowHostCreds of(
            HttpUrl url, @Nullable String user, @Nullable String password, @Nullable String token, boolean insecure) {
        String host =
                url.newBuilder().username("").password("").build().toString().replaceFirst("/+$", "");
        if (token != null && !token.isBlank()) {
            // A token that was read from a file ends with a newline; other characters would break the header.
            if (!token.strip().matches("[ -~]+")) {
                throw new TrackingException(host + ": its token has a character that is not allowed in HTTP headers");
            }
            return new BasicMlflowHostCreds(host, null, null, token.strip(), insecure);
        }
        return user == null || user.isEmpty()
                ? new BasicMlflowHostCreds(host, null, null, null, insecure)
                : new BasicMlflowHostCreds(host, user, password, null, insecure);
    }

    private static HttpUrl parse(String source, String address, String allowed) {
        HttpUrl url = HttpUrl.parse(address);
        if (url == null) {
            throw new TrackingException(
                    source + ": " + address.replaceFirst("//.*@", "//") + " is not allowed; allowed: " + allowed);
        }
        return url;
    }

    private static MlflowHostCreds databricks(String uri, Map<String, String> environment) {
        String profile = uri.replaceFirst("^" + DATABRICKS + "(://)?", "");
        String host = environment.getOrDefault("DATABRICKS_HOST", "");
        String token = environment.getOrDefault("DATABRICKS_TOKEN", "");
        if (profile.isEmpty() && !host.isEmpty() && !token.isEmpty()) {
            return new BasicMlflowHostCreds(host, token);
        }
        try {
            return new DatabricksConfigHostCredsProvider(profile.isEmpty() ? "DEFAULT" : profile).getHostCreds();
        } catch (IllegalStateException e) {
            // Without its cause, which may quote a line of the file.
            throw new TrackingException(Tracking.URI_VARIABLE + ": " + e.getMessage());
        }
    }
}
