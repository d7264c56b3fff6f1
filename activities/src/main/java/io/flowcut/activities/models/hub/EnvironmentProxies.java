package io.flowcut.activities.models.hub;

import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The proxies that HTTP_PROXY, HTTPS_PROXY, ALL_PROXY and NO_PROXY name, in capitals or not; Java knows none of them. */
final class EnvironmentProxies extends ProxySelector {
    private final Map<String, Proxy> proxies = new HashMap<>();
    private final List<String> direct;

    private EnvironmentProxies(Map<String, String> environment) {
        for (String name : List.of("http_proxy", "https_proxy")) {
            String own = variable(environment, name);
            String address = own.isEmpty() ? variable(environment, "all_proxy") : own;
            if (!address.isEmpty()) {
                proxies.put(name.replace("_proxy", ""), proxy(name.toUpperCase(Locale.ROOT), address));
            }
        }
        direct = Stream.of(variable(environment, "no_proxy").split(","))
                .map(host -> host.strip().toLowerCase(Locale.ROOT).replaceFirst("^\\*?\\.", ""))
                .filter(host -> !host.isEmpty())
                .toList();
    }

    /**
     * Where the environment names no proxy, those that Java was started with hold.
     *
     * @throws FlowCutException of type Config when a value is none that Java's client can use
     */
    static ProxySelector of(Map<String, String> environment) {
        EnvironmentProxies named = new EnvironmentProxies(environment);
        return named.proxies.isEmpty() ? Objects.requireNonNullElse(ProxySelector.getDefault(), named) : named;
    }

    private static String variable(Map<String, String> environment, String name) {
        String capitals = environment.getOrDefault(name.toUpperCase(Locale.ROOT), "");
        return environment.getOrDefault(name, capitals).strip();
    }

    private static Proxy proxy(String variable, String address) {
        try {
            URI proxy = URI.create(address.contains("://") ? address : "http://" + address);
            if (proxy.getHost() != null && "http".equals(proxy.getScheme())) {
                int port = proxy.getPort() < 0 ? 80 : proxy.getPort();
                return new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved(proxy.getHost(), port));
            }
        } catch (IllegalArgumentException e) {
            // Said below, without the value: it may hold a password.
        }
        throw new FlowCutException(
                ErrorType.CONFIG, variable + ": its value is not allowed; allowed: http://HOST:PORT");
    }

    @Override
    public List<Proxy> select(URI place) {
        String host = place.getHost().toLowerCase(Locale.ROOT);
        boolean near = direct.stream()
                .anyMatch(name -> name.equals("*")
                        || name.equals(host)
                        || name.equals(host + ":" + place.getPort())
                        || host.endsWith("." + name));
        return List.of(near ? Proxy.NO_PROXY : proxies.getOrDefault(place.getScheme(), Proxy.NO_PROXY));
    }

    /** There is no other to turn to; who asked is told of the failure. */
    @Override
    public void connectFailed(URI place, SocketAddress proxy, IOException e) {}
}
