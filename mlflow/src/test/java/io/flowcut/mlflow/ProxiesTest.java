package io.flowcut.mlflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.mlflow.TrackingEvent.ArtifactLogged;
import io.flowcut.mlflow.TrackingEvent.RunStarted;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import okhttp3.Credentials;
import okhttp3.HttpUrl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxiesTest {
    @TempDir
    Path folder;

    private Pushed push(Map<String, String> environment) throws Exception {
        Outbox outbox = new Outbox(Files.createTempDirectory(folder, "outbox"));
        outbox.append("run-1", new RunStarted("e", "r", 1, Map.of(), Map.of()));
        outbox.append(
                "run-1",
                new ArtifactLogged(
                        Files.writeString(folder.resolve("a.txt"), "a").toString(), "a.txt"));
        return new Tracking(environment, new NoUploader()).push(outbox, () -> {});
    }

    @Test
    void callsAndFilesGoThroughTheProxyUnlessTheServerIsExempt() throws Exception {
        try (FakeMlflow server = new FakeMlflow();
                FakeMlflow proxy = new FakeMlflow()) {
            Map<String, String> environment = new HashMap<>();
            environment.put(Tracking.URI_VARIABLE, server.uri());
            environment.put("HTTP_PROXY", "http://ann:s3%40cr3t@" + proxy.host());
            assertThat(push(environment).trouble()).isEmpty();
            assertThat(server.requests).isEmpty();
            assertThat(proxy.requests("runs/search")).hasSize(1);
            assertThat(proxy.requests("a.txt")).hasSize(1);
            assertThat(proxy.requests).allSatisfy(request -> {
                assertThat(request.headers().get("Host")).containsExactly(server.host());
                assertThat(request.headers().get("Proxy-authorization"))
                        .containsExactly(Credentials.basic("ann", "s3@cr3t"));
            });

            proxy.requests.clear();
            environment.put("NO_PROXY", "localhost");
            assertThat(push(environment).trouble()).isEmpty();
            assertThat(proxy.requests).isEmpty();
            assertThat(server.requests("a.txt")).hasSize(1);
            assertThat(server.requests).noneMatch(request -> request.headers().containsKey("Proxy-authorization"));
        }
    }

    /** Only the choice is made here; nothing is contacted. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            http://mlflow.example      | *                   | true
            http://mlflow.example      | a.test , EXAMPLE    | true
            http://mlflow.example      | .example            | true
            http://mlflow.example      | .mlflow.example     | true
            http://mlflow.example      | *.example           | true
            http://mlflow.example.     | a.test,,b.test      | false
            http://mlflow.example      | flow.example        | false
            http://mlflow.example      | ,                   | false
            http://mlflow.example:5000 | mlflow.example:5000 | true
            http://mlflow.example:5000 | mlflow.example:80   | false
            http://127.0.0.1           | 127.0.0.1           | true
            http://127.0.200.1         | 127.0.0.0/16        | true
            http://127.1.0.1           | 127.0.0.0/16        | false
            http://localhost           | 127.0.0.0/8         | false
            http://[::1]:5000          | ::1                 | true
            https://mlflow.example     | other.example       | true
            """)
    void exemptionsAreReadAsPythonReadsThem(String target, String exempt, boolean direct) {
        Proxies proxies =
                new Proxies(Map.of("HTTP_PROXY", "localhost:3128", "no_proxy", exempt), TrackingException::new);
        assertThat(proxies.isDirect(HttpUrl.get(target))).isEqualTo(direct);
    }

    @Test
    void theVariableInLowerCaseWins() {
        Proxies proxies =
                new Proxies(Map.of("HTTPS_PROXY", "localhost:1", "https_proxy", "localhost:2"), TrackingException::new);
        assertThat(proxies.select(URI.create("https://mlflow.example")).get(0).address())
                .isEqualTo(InetSocketAddress.createUnresolved("localhost", 2));
    }

    @Test
    void allProxyServesWhereNoProxyIsNamedForTheScheme() throws Exception {
        try (FakeMlflow server = new FakeMlflow();
                FakeMlflow proxy = new FakeMlflow()) {
            assertThat(push(Map.of(Tracking.URI_VARIABLE, server.uri(), "ALL_PROXY", proxy.host()))
                            .trouble())
                    .isEmpty();
            assertThat(server.requests).isEmpty();
            assertThat(proxy.requests("a.txt")).hasSize(1);
        }
        Proxies both =
                new Proxies(Map.of("all_proxy", "localhost:1", "HTTP_PROXY", "localhost:2"), TrackingException::new);
        assertThat(both.select(URI.create("http://mlflow.example")).get(0).address())
                .isEqualTo(InetSocketAddress.createUnresolved("localhost", 2));
    }

    @Test
    void aProxyOfAnotherKindIsNamedWithoutItsSecret() {
        assertThatThrownBy(() -> new ServerConnection(
                        "https://localhost", Map.of("HTTPS_PROXY", "socks5://ann:s3cr3t@localhost:1080")))
                .isInstanceOf(TrackingException.class)
                .hasMessageStartingWith("HTTPS_PROXY: socks5://localhost:1080 is not allowed")
                .hasMessageContaining("NO_PROXY");
    }
}
