package io.flowcut.worker.review;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;

/** A real nginx on loopback, with TLS and a certificate of its own. */
final class Nginx implements AutoCloseable {
    private final Process process;

    /** @param locations the blocks of its one server */
    Nginx(Path folder, int port, String locations) throws Exception {
        Files.createDirectories(folder);
        String certificate = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes"
                + " -subj /CN=review.localhost -keyout key.pem -out cert.pem";
        assertThat(start(folder, certificate.split(" ")).waitFor()).isZero();
        Files.writeString(folder.resolve("nginx.conf"), """
                daemon off; master_process off; pid nginx.pid; events {}
                http {
                  access_log off;
                  client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
                  server { listen 127.0.0.1:%d ssl; ssl_certificate cert.pem; ssl_certificate_key key.pem; %s }
                }
                """.formatted(port, locations));
        process = start(
                folder, Browser.program("nginx").toString(), "-p", folder + "/", "-c", "nginx.conf", "-e", "stderr");
        // It writes that file once it listens.
        Reviewed.await("nginx", () -> Files.exists(folder.resolve("nginx.pid")) || !process.isAlive());
        assertThat(process.isAlive())
                .as(Files.readString(folder.resolve("log")))
                .isTrue();
    }

    private static Process start(Path folder, String... command) throws IOException {
        return new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
    }

    static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    @Override
    public void close() {
        process.destroy();
        process.onExit().join();
    }
}
