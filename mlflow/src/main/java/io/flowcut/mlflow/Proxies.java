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
import java.util.function.Function;
import java.util.stream.Stream;
import okhttp3.Credentials;
import okhttp3.HttpUrl;
import okhttp3.OkHttpClient;
import okhttp3.Request;

/**
 * Chooses proxies by HTTP_PROXY, HTTPS_PROXY, ALL_PROXY and NO_PROXY, with the rules of the Python clients of MLflow and the Hugging Face
 * hub. Where they name no proxy, Java's own settings count. A value is read when a request needs it, so one that cannot be used does
 * not matter offline.
 */
public final class Proxies extends ProxySelector {
    private static final String AUTHORIZATION = "Proxy-Authorization";
    private static final String IPV4 = "[0-9]{1,3}(\\.[0-9]{1,3}){3}";

    private final Map<String, String> environment;

    private final Function<String, RuntimeException> refusal;

    /** @param refusal makes what is thrown, with its message, when a variable names no proxy that can be used */
    public Proxies(Map<String, String> environment, Function<String, RuntimeException> refusal) {
        this.environment = Map.copyOf(environment);
        this.refusal = refusal;
    }

    /** Its address may hold a password, which a record would print. */
    private static final class Named {
        private final Proxy.Type type;
        private final HttpUrl address;

        Named(Proxy.Type type, HttpUrl address) {
            this.type = type;
            this.address = address;
        }
    }

    /** Lets a client use these proxies. Their passwords are sent unasked, and never into a tunnel. */
    public OkHttpClient.Builder configure(OkHttpClient.Builder http) {
        return http.proxySelector(this)
                // OkHttp asks for this before it opens a tunnel, and again when the proxy refuses.
                .proxyAuthenticator(
                        (route, response) -> response.request().method().equals("CONNECT")
                                        && response.request().header(AUTHORIZATION) == null
                                ? authorized(response.request()).orElse(null)
                                : null)
                // Plain HTTP has no tunnel, and a proxy that asks for credentials would make every file travel twice.
                .addNetworkInterceptor(chain -> chain.proceed(
                        chain.request().isHttps()
                                ? chain.request()
                                : authorized(chain.request()).orElse(chain.request())));
    }

    private Optional<Request> authorized(Request request) {
        return named(request.url())
                .map(proxy -> proxy.address)
                .filter(proxy -> !proxy.username().isEmpty())
                .map(proxy -> Credentials.basic(proxy.username(), proxy.password(), StandardCharsets.UTF_8))
                .map(basic -> request.newBuilder().header(AUTHORIZATION, basic).build());
    }

    boolean isDirect(HttpUrl target) {
        return select(target.uri()).equals(List.of(Proxy.NO_PROXY));
    }

    @Override
    public List<Proxy> select(URI uri) {
        HttpUrl target = HttpUrl.get(uri.toString());
        ProxySelector java = ProxySelector.getDefault();
        Named named = named(target).orElse(null);
        if (named != null) {
            HttpUrl proxy = named.address;
            return List.of(new Proxy(named.type, InetSocketAddress.createUnresolved(proxy.host(), proxy.port())));
        }
        return java == null || uri.getHost() == null || isExempt(target) ? List.of(Proxy.NO_PROXY) : java.select(uri);
    }

    @Override
    public void connectFailed(URI uri, SocketAddress proxy, IOException cause) {
        // There is no other proxy to prefer; the call itself reports the failure.
    }

    private Optional<Named> named(HttpUrl target) {
        return Stream.of(target.scheme() + "_proxy", "all_proxy")
                .filter(name -> !variable(name).isEmpty() && !isExempt(target))
                .findFirst()
                .map(name -> read(name, target));
    }

    private Named read(String name, HttpUrl target) {
        String value = variable(name);
        boolean socks = value.matches("socks5h?://.*");
        HttpUrl proxy =
                HttpUrl.parse(value.contains("://") ? value.replaceFirst("^socks5h?", "http") : "http://" + value);
        if (proxy == null || proxy.isHttps() || (socks && !proxy.username().isEmpty())) {
            throw refusal.apply(name.toUpperCase(Locale.ROOT) + ": " + value.replaceFirst("(^.*?//)?.*@", "$1")
                    + " is not allowed; allowed: http://[USER:PASSWORD@]HOST:PORT, socks5://HOST:PORT without a user, or name "
                    + target.host() + " in NO_PROXY");
        }
        return new Named(socks ? Proxy.Type.SOCKS : Proxy.Type.HTTP, proxy);
    }

    /** The name in lower case wins. */
    private String variable(String name) {
        return environment
                .getOrDefault(name, environment.getOrDefault(name.toUpperCase(Locale.ROOT), ""))
                .strip();
    }

    private boolean isExempt(HttpUrl target) {
        return Arrays.stream(variable("no_proxy").toLowerCase(Locale.ROOT).split(","))
                .anyMatch(entry -> !entry.isBlank() && exempts(entry.strip(), target));
    }

    private static boolean exempts(String entry, HttpUrl target) {
        String host = target.host();
        if (entry.matches(IPV4 + "/([12]?[0-9]|3[0-2])")) {
            String[] network = entry.split("/");
            int free = Integer.SIZE - Integer.parseInt(network[1]);
            return host.matches(IPV4) && number(host) >> free == number(network[0]) >> free;
        }
        String domain = "." + entry.replaceFirst("^\\*?\\.+", "");
        return entry.equals("*")
                || ("." + host).endsWith(domain)
                || ("." + host + ":" + target.port()).endsWith(domain);
    }

    private static long number(String address) {
        return Arrays.stream(address.split("\\.")).mapToLong(Long::parseLong).reduce(0, (high, low) -> high << 8 | low);
    }
}
