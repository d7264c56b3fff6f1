package io.flowcut.activities.models.hub;

import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import okhttp3.Credentials;
import okhttp3.HttpUrl;
import okhttp3.OkHttpClient;
import okhttp3.Request;

/**
 * The proxies that HTTP_PROXY, HTTPS_PROXY, ALL_PROXY and NO_PROXY name, in capitals or not; Java knows none of them. A value is
 * read when a request needs it, so one that cannot be used does not matter offline.
 */
final class EnvironmentProxies extends ProxySelector {
    private static final String PASSWORD = "Proxy-Authorization";

    private final Map<String, String> environment;

    EnvironmentProxies(Map<String, String> environment) {
        this.environment = Map.copyOf(environment);
    }

    /** A proxy, and the value of the header with its name and password. */
    private record Named(Proxy proxy, Optional<String> credentials) {}

    /** Lets a client use these proxies. Their passwords are sent unasked, and never into a tunnel. */
    OkHttpClient.Builder configure(OkHttpClient.Builder client) {
        return client.proxySelector(this)
                .proxyAuthenticator(
                        (route, refusal) -> refusal.request().method().equals("CONNECT")
                                        && refusal.request().header(PASSWORD) == null
                                ? Optional.of(authorised(refusal.request()))
                                        .filter(again -> again.header(PASSWORD) != null)
                                        .orElse(null)
                                : null)
                .addNetworkInterceptor(chain ->
                        chain.proceed(chain.request().isHttps() ? chain.request() : authorised(chain.request())));
    }

    private Request authorised(Request request) {
        return named(request.url().uri())
                .flatMap(Named::credentials)
                .map(credentials ->
                        request.newBuilder().header(PASSWORD, credentials).build())
                .orElse(request);
    }

    private String variable(String name) {
        return environment
                .getOrDefault(name.toLowerCase(Locale.ROOT), environment.getOrDefault(name, ""))
                .strip();
    }

    private Optional<Named> named(URI place) {
        return Stream.of(place.getScheme().toUpperCase(Locale.ROOT) + "_PROXY", "ALL_PROXY")
                .filter(name -> !variable(name).isEmpty() && !isDirect(place))
                .findFirst()
                .map(this::read);
    }

    private boolean isDirect(URI place) {
        String host = place.getHost().toLowerCase(Locale.ROOT);
        return Stream.of(variable("NO_PROXY").split(","))
                .map(name -> name.strip().toLowerCase(Locale.ROOT).replaceFirst("^\\*?\\.", ""))
                .anyMatch(name -> name.equals("*")
                        || name.equals(host)
                        || name.equals(host + ":" + place.getPort())
                        || host.endsWith("." + name));
    }

    private Named read(String name) {
        String address = variable(name);
        boolean socks = address.matches("socks5h?://.*");
        HttpUrl url = HttpUrl.parse(
                address.contains("://") ? address.replaceFirst("^socks5h?", "http") : "http://" + address);
        if (url == null || url.isHttps() || (socks && !url.username().isEmpty())) {
            // Without the value: it may hold a password.
            throw new FlowCutException(
                    ErrorType.CONFIG,
                    name
                            + ": its value is not allowed; allowed: http://[USER:PASSWORD@]HOST:PORT or socks5://HOST:PORT");
        }
        return new Named(
                new Proxy(
                        socks ? Proxy.Type.SOCKS : Proxy.Type.HTTP,
                        InetSocketAddress.createUnresolved(url.host(), url.port())),
                Optional.of(url.username())
                        .filter(user -> !user.isEmpty())
                        .map(user -> Credentials.basic(user, url.password(), StandardCharsets.UTF_8)));
    }

    /** Where the environment names no proxy, those that Java was started with hold. */
    @Override
    public List<Proxy> select(URI place) {
        ProxySelector java = ProxySelector.getDefault();
        return named(place)
                .map(named -> List.of(named.proxy()))
                .orElseGet(() -> java == null || isDirect(place) ? List.of(Proxy.NO_PROXY) : java.select(place));
    }

    /** There is no other to turn to; who asked is told of the failure. */
    @Override
    public void connectFailed(URI place, SocketAddress proxy, IOException e) {}
}
