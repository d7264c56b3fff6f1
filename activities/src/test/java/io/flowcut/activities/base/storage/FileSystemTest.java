package io.flowcut.activities.base.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.flowcut.activities.testing.FaultyProxy;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What all files do, on a disk and in a real S3 server in this process. */
class FileSystemTest {
    @TempDir
    Path folder;

    private S3Server server;
    private AnyFiles files;

    @BeforeEach
    void open() throws Exception {
        server = new S3Server(folder.resolve("s3"));
        files = new AnyFiles(server.options("", folder));
    }

    @AfterEach
    void close() {
        files.close();
        server.close();
    }

    private Location root(String where) {
        return Location.of(
                where.equals("disk") ? folder.resolve("disk").toString() : "s3://" + S3Server.BUCKET + "/a/b");
    }

    private String read(Location file) throws IOException {
        try (InputStream in = files.open(file).orElseThrow()) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    private void write(Location file, String content) {
        files.write(file, out -> out.write(content.getBytes(UTF_8)));
    }

    private static TreeSet<String> names(Location root, Consumer<Consumer<FileSystem.Entry>> listing) {
        TreeSet<String> names = new TreeSet<>();
        listing.accept(entry -> names.add(entry.location().in(root) + (entry.folder() ? "/" : "")));
        return names;
    }

    @ParameterizedTest
    @ValueSource(strings = {"disk", "S3"})
    void filesAreWrittenReadAndListed(String where) throws IOException {
        Location root = root(where);
        assertThat(files.stat(root)).isEmpty();
        assertThat(files.open(root.resolve("x.txt"))).isEmpty();
        assertThat(names(root, found -> files.list(root, found))).isEmpty();
        assertThat(names(root, found -> files.walk(root, found))).isEmpty();

        write(root.resolve("x.txt"), "first");
        write(root.resolve("x.txt"), "second");
        write(root.resolve("in/ä %20 y"), "");
        write(root.resolve("in/deep/z.txt"), "z");
        assertThat(read(root.resolve("x.txt"))).isEqualTo("second");
        assertThat(read(root.resolve("in/ä %20 y"))).isEmpty();
        assertThat(names(root, found -> files.list(root, found))).containsExactly("in/", "x.txt");
        assertThat(names(root, found -> files.walk(root, found)))
                .containsExactly("in/deep/z.txt", "in/ä %20 y", "x.txt");
        FileSystem.Entry entry = files.stat(root.resolve("x.txt")).orElseThrow();
        assertThat(entry.size()).isEqualTo(6);
        assertThat(entry.folder()).isFalse();
        assertThat(entry.modified()).isAfter(java.time.Instant.now().minusSeconds(60));
        assertThat(files.stat(root.resolve("in")).orElseThrow().folder()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"disk", "S3"})
    void aFileAppearsWholeOrNotAtAll(String where) throws IOException {
        Location file = root(where).resolve("x.txt");
        write(file, "before");
        byte[] large = new byte[(33 << 20) + 5];
        new Random(1).nextBytes(large);
        assertThatThrownBy(() -> files.write(file, out -> {
                    out.write(large);
                    throw new IllegalStateException("stopped");
                }))
                .hasMessage("stopped");
        assertThat(read(file)).isEqualTo("before");
        try (FileSystem.Draft draft = files.create(file)) {
            draft.stream().write(large);
            draft.stream().close();
            assertThat(read(file)).isEqualTo("before");
            draft.commit();
        }
        try (InputStream in = files.open(file).orElseThrow()) {
            assertThat(in.readAllBytes()).isEqualTo(large);
        }
        assertThat(names(root(where), found -> files.walk(root(where), found))).containsExactly("x.txt");
    }

    @ParameterizedTest
    @ValueSource(strings = {"disk", "S3"})
    void whatIsMovedTakesThePlaceOfWhatWasThere(String where) throws IOException {
        Location root = root(where);
        write(root.resolve("old/a.txt"), "new a");
        write(root.resolve("old/in/b.txt"), "new b");
        assertThat(names(root, found -> files.walk(root, found))).containsExactly("old/a.txt", "old/in/b.txt");
        assertThat(names(root, found -> files.list(root.resolve("old"), found)))
                .containsExactly("old/a.txt", "old/in/");
        assertThat(read(root.resolve("old/a.txt"))).isEqualTo("new a");

        files.move(root.resolve("old/a.txt"), root.resolve("old/in/b.txt"));
        assertThat(read(root.resolve("old/in/b.txt"))).isEqualTo("new a");
        files.copy(root.resolve("old/in/b.txt"), root.resolve("copy.txt"));
        assertThatThrownBy(() -> files.move(root.resolve("nothing"), root.resolve("copy.txt")))
                .hasMessageContaining("missing");
        assertThat(names(root, found -> files.walk(root, found))).containsExactlyInAnyOrder("copy.txt", "old/in/b.txt");
    }

    @ParameterizedTest
    @ValueSource(strings = {"disk", "S3"})
    void whatIsDeletedIsGone(String where) {
        Location root = root(where);
        for (String name : List.of("a", "b", "in/c", "in/deep/d")) {
            write(root.resolve(name), name);
        }
        files.delete(List.of(root.resolve("a"), root.resolve("never")));
        files.delete(root.resolve("never"));
        assertThat(names(root, found -> files.walk(root, found))).containsExactly("b", "in/c", "in/deep/d");
        files.deleteAll(root.resolve("in"));
        files.deleteAll(root.resolve("never"));
        assertThat(names(root, found -> files.list(root, found))).containsExactly("b");
    }

    @Test
    void filesAreCopiedBetweenDisksAndS3() throws IOException {
        write(root("disk").resolve("x"), "content");
        files.copy(root("disk").resolve("x"), root("S3").resolve("y"));
        files.copy(root("S3").resolve("y"), root("disk").resolve("z"));
        assertThat(read(root("disk").resolve("z"))).isEqualTo("content");
    }

    @Test
    @Tag("slow")
    void readingGoesOnWhereAConnectionBroke() throws Exception {
        byte[] large = new byte[(20 << 20) + 1];
        new Random(2).nextBytes(large);
        try (FaultyProxy proxy = new FaultyProxy(server.port(), 0.3, 7);
                AnyFiles faulty = new AnyFiles(S3Server.options("", proxy.endpoint(), 12, folder))) {
            for (int i = 0; i < 4; i++) {
                Location file = root("S3").resolve("large" + i);
                faulty.write(file, out -> out.write(large));
                try (InputStream in = faulty.open(file).orElseThrow()) {
                    assertThat(in.readAllBytes()).isEqualTo(large);
                }
            }
            assertThat(proxy.failed()).isPositive();
        }
    }

    private static void stall(HttpExchange exchange, CountDownLatch end) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(200, 1L << 40);
            exchange.getResponseBody().write(new byte[100]);
            exchange.getResponseBody().flush();
            end.await();
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }

    /** Its rest is not waited for: no byte of it comes for 30 s. */
    @Test
    void anObjectThatNobodyWantsToReadToItsEndIsLetGoOf() throws IOException {
        CountDownLatch end = new CountDownLatch(1);
        HttpServer stalling = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        stalling.createContext("/", exchange -> stall(exchange, end));
        stalling.start();
        String endpoint = "http://127.0.0.1:" + stalling.getAddress().getPort();
        try (AnyFiles objects = new AnyFiles(S3Server.options("", endpoint, 1, folder))) {
            Assertions.assertTimeout(Duration.ofSeconds(25), () -> {
                try (InputStream in =
                        objects.open(Location.of("s3://bucket/long")).orElseThrow()) {
                    assertThat(in.read()).isZero();
                }
            });
        } finally {
            end.countDown();
            stalling.stop(0);
        }
    }

    @Test
    void messagesNameTheFileAndNoSecret() throws IOException {
        assertThatThrownBy(() -> write(Location.of("s3://no-such-bucket/x"), ""))
                .isInstanceOf(FlowCutException.class)
                .hasMessage("s3://no-such-bucket/x: no such bucket");
        assertThatThrownBy(() -> Location.of("s3://me:secret@bucket/x"))
                .isInstanceOf(FlowCutException.class)
                .hasMessageNotContaining("secret");
        Path file = Files.writeString(folder.resolve("file"), "");
        assertThatThrownBy(() -> write(Location.of(file.resolve("x")), ""))
                .isInstanceOfSatisfying(
                        FlowCutException.class, e -> assertThat(e.type()).isEqualTo(ErrorType.STORAGE))
                .hasMessageContaining(file.toString());
    }

    @Test
    void aPathThatCanNameNoFileIsAbsentAndNoFaultOfTheHost() throws IOException {
        Path file = Files.writeString(folder.resolve("file"), "");
        Path loop = Files.createSymbolicLink(folder.resolve("loop"), folder.resolve("loop"));

        for (Path path : List.of(file.resolve("a/b"), folder.resolve("n".repeat(256)), loop.resolve("a"))) {
            assertThat(files.stat(Location.of(path))).isEmpty();
            assertThat(files.open(Location.of(path))).isEmpty();
            assertThatThrownBy(() -> write(Location.of(path), ""))
                    .isInstanceOf(FlowCutException.class)
                    .isNotInstanceOf(HostFault.class);
        }
        assertThatThrownBy(() -> files.stat(Location.of(loop))).hasMessageEndingWith("a broken symbolic link");
    }

    @ParameterizedTest
    @CsvSource({"755, 0", "775, 20", "2775, 20", "777, 22", "1777, 0"})
    void newFoldersCanBeWrittenByThoseWhoCanWriteTheFolderAboveUnlessThatIsSticky(String above, String added)
            throws IOException {
        Files.setAttribute(folder, "unix:mode", Integer.parseInt(above, 8));
        int usual = (int) Files.getAttribute(Files.createDirectory(folder.resolve("usual")), "unix:mode");
        assumeThat(usual & 0777).as("the umask is 022").isEqualTo(0755);

        write(Location.of(folder.resolve("a/b/file")), "");

        assertThat(Files.getAttribute(folder.resolve("a/b"), "unix:mode"))
                .isEqualTo(usual | Integer.parseInt(added, 8));
    }
}
