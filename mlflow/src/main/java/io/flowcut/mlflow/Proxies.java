package io.flowcut.mlflow;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import okhttp3.Credentials;
import okhttp3.HttpUrl;
import okhttp3.OkHttpClient;
import okhttp3.Request;

/**
 * Chooses proxies by HTTP_PROXY, HTTPS_PROXY and NO_PROXY, with the rules of MLflow's Python client. Where they name no
 * proxy, Java's own settings count.
 */
final class Proxies extends ProxySelector {
    private static final String AUTHORIZATION = "Proxy-Authorization";
    private static final String IPV4 = "[0-9]{1,3}(\\.[0-9]{1,3}){3}";

    private final Map<String, String> environment;

    Proxies(Map<String, String> environment) {
        this.environment = environment;
    }

    void apply(OkHttpClient.Builder http) {
        http.proxySelector(this);
        // OkHttp asks for this before it opens a tunnel, and again when the proxy refuses.
        http.proxyAuthenticator((route, response) -> response.request().header(AUTHORIZATION) == null
                ? authorized(response.request()).orElse(null)
                : null);
        // Plain HTTP has no tunnel, and a proxy that asks for credentials would make every file travel twice.
        http.addNetworkInterceptor(chain -> chain.proceed(
                chain.request().isHttps()
                        ? chain.request()
                        : authorized(chain.request()).orElse(chain.request())));
    }

    private Optional<Request> authorized(Request request) {
        return proxy(request.url())
                .filter(proxy -> !proxy.username().isEmpty())
                .map(proxy -> Credentials.basic(proxy.username(), proxy.password(), StandardCharsets.UTF_8))
                .map(basic -> request.newBuilder().header(AUTHORIZATION, basic).build());
    }

    /** @throws TrackingException when the variable for this address names no proxy that can be used */
    boolean isDirect(HttpUrl target) {
        return select(target.uri()).equals(List.of(Proxy.NO_PROXY));
    }

    @Override
    public List<Proxy> select(URI uri) {
        if (variable(uri.getScheme() + "_proxy").isEmpty()) {
            ProxySelector java = ProxySelector.getDefault();
            return java == null || uri.getHost() == null ? List.of(Proxy.NO_PROXY) : java.select(uri);
        }
        return List.of(proxy(HttpUrl.get(uri.toString()))
                .map(proxy ->
                        new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved(proxy.host(), proxy.port())))
                .orElse(Proxy.NO_PROXY));
    }

    @Override
    public void connectFailed(URI uri, SocketAddress proxy, IOException cause) {
        // There is no other proxy to prefer; the call itself reports the failure.
    }

    private Optional<HttpUrl> proxy(HttpUrl target) {
        String name = target.scheme() + "_proxy";
        String value = variable(name);
        if (value.isEmpty()
                || Arrays.stream(variable("no_proxy").toLowerCase(Locale.ROOT).split(","))
                        .anyMatch(entry -> exempts(entry.strip(), target))) {
            return Optional.empty();
        }
        HttpUrl proxy = HttpUrl.parse(value.contains("://") ? value : "http://" + value);
        if (proxy == null || proxy.isHttps()) {
            throw new TrackingException(name.toUpperCase(Locale.ROOT) + ": " + value.replaceFirst("(^.*?//)?.*@", "$1")
                    + " is not allowed; allowed: http://HOST:PORT, or name " + target.host() + " in NO_PROXY");
        }
        return Optional.of(proxy);
    }

    /** The name in lower case wins. */
    private String variable(String name) {
        return environment
                .getOrDefault(name, environment.getOrDefault(name.toUpperCase(Locale.ROOT), ""))
                .strip();
    }

    private static boolean exempts(String entry, HttpUrl target) {
        String host = target.host();
        if (entry.matches(IPV4 + "/([12]?[0-9]|3[0-2])")) {
            String[] network = entry.split("/");
            int free = Integer.SIZE - Integer.parseInt(network[1]);
            return host.matches(IPV4) && number(host) >> free == number(network[0]) >> free;
        }
        String domain = "." + entry.replaceFirst("^\\.+", "");
        return entry.equals("*")
                || ("." + host).endsWith(domain)
                || ("." + host + ":" + target.port()).endsWith(domain);
    }

    private static long number(String address) {
        return Arrays.stream(address.split("\\.")).mapToLong(Long::parseLong).reduce(0, (high, low) -> high << 8 | low);
    }
}
