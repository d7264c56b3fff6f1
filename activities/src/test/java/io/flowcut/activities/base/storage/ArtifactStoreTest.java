package io.flowcut.activities.base.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.flowcut.activities.testing.FileTree;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store on a disk, and one in a real S3 server in this process. */
@Tag("slow")
class ArtifactStoreTest {
    private static final String TEXT = "text/plain";
    private static final String KEY = StepKey.of("test", 1).hex();
    private static final byte[] HELLO = "hello".getBytes(UTF_8);
    private static final String HELLO_SHA256 = "2cf24dba5fb0a30e26e83b2ac5b9e29e1b161e5c1fa7425e73043362938b9824";

    @TempDir
    Path folder;

    private S3Server server;
    private final List<Storage> opened = new ArrayList<>();

    @BeforeEach
    void open() throws Exception {
        server = new S3Server(folder.resolve("s3"));
    }

    @AfterEach
    void close() {
        opened.forEach(Storage::close);
        server.close();
    }

    private ArtifactStore store(String where) {
        String uri = where.equals("disk") ? folder.resolve("store").toString() : "s3://" + S3Server.BUCKET + "/store";
        Storage storage = new Storage(server.options(uri, folder.resolve("scratch")));
        opened.add(storage);
        return storage.artifacts();
    }

    /** The file that the store keeps something in. */
    private Path file(String where, String name) {
        return where.equals("disk") ? folder.resolve("store").resolve(name) : server.file("store/" + name);
    }

    private Path object(String where, ArtifactRef ref) {
        return file(where, "objects/" + ref.sha256().substring(0, 2) + "/" + ref.sha256());
    }

    private List<Path> files(String where, String name) throws IOException {
        return FileTree.files(file(where, name));
    }

    private static void isLost(FlowCutException e) {
        assertThat(e.type()).isEqualTo(ErrorType.LOST_ARTIFACT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"disk", "S3"})
    void storesByContentAndAnotherProcessFindsIt(String where) throws IOException {
        ArtifactStore store = store(where);
        assertThat(store.find(KEY)).isEmpty();
        ArtifactRef ref = store.put(TEXT, HELLO);
        store.link(KEY, ref);
        assertThat(ref.sha256()).isEqualTo(HELLO_SHA256);
        assertThat(ref.size()).isEqualTo(5);
        assertThat(ref.uri())
                .startsWith(where.equals("disk") ? "file:///" : "s3://flowcut-test/store/")
                .endsWith("objects/2c/" + HELLO_SHA256);
        assertThat(store.put(TEXT, Files.write(folder.resolve("input"), HELLO))).isEqualTo(ref);
        ArtifactStore other = store(where);
        assertThat(other.find(KEY)).contains(ref);
        assertThat(other.read(ref)).isEqualTo(HELLO);
        try (InputStream in = other.open(KEY).orElseThrow()) {
            assertThat(in.readAllBytes()).isEqualTo(HELLO);
        }
        other.copy(ref, folder.resolve("copy"));
        assertThat(folder.resolve("copy")).hasContent("hello");
        assertThat(files(where, "objects")).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"disk", "S3"})
    void showsNothingOfAnObjectBeforeItsCommit(String where) throws IOException {
        ArtifactStore store = store(where);
        byte[] large = new byte[(17 << 20) + 5];
        new Random(1).nextBytes(large);
        try (ArtifactSink sink = store.create(TEXT)) {
            sink.write(large);
        }
        assertThat(files(where, "")).isEmpty();
        ArtifactRef ref = store.put(TEXT, large);
        assertThat(Sha256.of(object(where, ref))).isEqualTo(ref.sha256());
        assertThat(store.read(ref)).isEqualTo(large);
        assertThat(files(where, "")).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"disk", "S3"})
    void reportsACorruptObjectAndRemovesIt(String where) throws IOException {
        ArtifactStore store = store(where);
        // The process that wrote it to S3 would read its own copy.
        ArtifactStore writer = store(where);
        ArtifactRef ref = writer.put(TEXT, HELLO);
        store.link(KEY, ref);
        for (String how : List.of("read", "copy", "skip")) {
            Files.writeString(object(where, ref), "hellO");
            assertThatThrownBy(() -> {
                        if (how.equals("read")) {
                            store.read(ref);
                        } else if (how.equals("copy")) {
                            store.copy(ref, folder.resolve("copy"));
                        } else {
                            try (InputStream in = store.open(ref)) {
                                assertThat(in.skip(100)).isEqualTo(5);
                            }
                        }
                    })
                    .isInstanceOfSatisfying(FlowCutException.class, ArtifactStoreTest::isLost)
                    .hasMessageContaining(ref.sha256())
                    .hasMessageContaining("does not match its SHA-256");
            assertThat(store.find(KEY)).isEmpty();
            writer.put(TEXT, HELLO);
            assertThat(store.find(KEY)).contains(ref);
        }
    }

    @Test
    void aCopyInMemoryDoesNotHideThatS3HasLostAResult() throws IOException {
        ArtifactStore store = store("S3");
        ArtifactRef ref = store.put(TEXT, HELLO);
        store.link(KEY, ref);
        Files.delete(object("S3", ref));

        assertThat(store.read(ref)).isEqualTo(HELLO);
        assertThat(store.find(KEY)).isEmpty();
        assertThatThrownBy(() -> store.verify(ref))
                .isInstanceOfSatisfying(FlowCutException.class, ArtifactStoreTest::isLost);
    }

    /** A parser of JSON reads to the end of its document and not to that of the file. */
    @Test
    void aCorruptDocumentIsNoticedByClosing() throws IOException {
        ArtifactStore store = store("disk");
        ArtifactRef ref = store.put("application/json", "{\"score\": 1}".getBytes(UTF_8));
        ObjectMapper json = new ObjectMapper();
        try (InputStream in = store.open(ref)) {
            assertThat(json.readTree(in).path("score").asInt()).isEqualTo(1);
        }
        Files.writeString(object("disk", ref), "{\"score\": 7}");
        assertThatThrownBy(() -> {
                    try (InputStream in = store.open(ref)) {
                        json.readTree(in);
                    }
                })
                .isInstanceOfSatisfying(FlowCutException.class, ArtifactStoreTest::isLost);
    }

    @ParameterizedTest
    @ValueSource(strings = {"disk", "S3"})
    void doesNotFindTruncatedOrMissingObjectsNorDamagedKeys(String where) throws IOException {
        ArtifactStore store = store(where);
        ArtifactRef ref = store.put(TEXT, HELLO);
        store.link(KEY, ref);
        Files.writeString(object(where, ref), "hell");
        assertThat(store.find(KEY)).isEmpty();
        store.delete(ref);
        store.delete(ref);
        assertThat(store.find(KEY)).isEmpty();
        assertThatThrownBy(() -> store.read(ref))
                .isInstanceOfSatisfying(FlowCutException.class, ArtifactStoreTest::isLost)
                .hasMessageEndingWith(": missing");

        store.put(TEXT, HELLO);
        Path keyFile = file(where, "keys/" + KEY.substring(0, 2) + "/" + KEY);
        for (String damage : List.of("", "{", "{}", "[1]", "{\"sha256\":\"../../x\",\"mediaType\":\"a\",\"size\":1}")) {
            Files.writeString(keyFile, damage);
            assertThat(store.find(KEY)).as(damage).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a", "../../../etc/passwd", "ab/cd", "..", "ab\u0000"})
    void refusesKeysThatLeaveTheFolder(String key) {
        ArtifactStore store = store("disk");
        assertThatThrownBy(() -> store.find(key)).isInstanceOf(FlowCutException.class);
        ArtifactRef outside = new ArtifactRef("file:/x", TEXT, "../".repeat(21) + "x", 1);
        assertThatThrownBy(() -> store.read(outside)).isInstanceOf(FlowCutException.class);
    }

    @Test
    void aStoreMayBeMoved() throws IOException {
        ArtifactRef ref = store("disk").put(TEXT, HELLO);
        store("disk").link(KEY, ref);
        Files.move(folder.resolve("store"), folder.resolve("moved"));
        ArtifactStore there = new FileArtifactStore(folder.resolve("moved"));
        assertThat(there.find(KEY).orElseThrow().uri()).contains("moved");
        assertThat(there.read(ref)).isEqualTo(HELLO);
    }

    @ParameterizedTest
    @ValueSource(strings = {"disk", "S3"})
    void threadsAndProcessesMayWriteTheSame(String where) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            List<Future<?>> all = new ArrayList<>();
            ArtifactStore shared = store(where);
            for (int t = 0; t < 4; t++) {
                ArtifactStore own = t % 2 == 0 ? shared : store(where);
                all.add(threads.submit(() -> {
                    for (int i = 0; i < 10; i++) {
                        ArtifactRef ref = own.put(TEXT, StoreWriterProcess.content(i));
                        own.link(StoreWriterProcess.key(i), ref);
                        assertThat(own.read(ref)).isEqualTo(StoreWriterProcess.content(i));
                        assertThat(own.find(StoreWriterProcess.key(i))).contains(ref);
                    }
                }));
            }
            for (Future<?> one : all) {
                one.get(120, TimeUnit.SECONDS);
            }
        } finally {
            threads.shutdownNow();
        }
        assertThat(files(where, "objects")).hasSize(10);
        assertThat(files(where, "")).hasSize(20);
    }

    @Test
    @Timeout(300)
    void aKilledProcessLeavesWholeObjectsOnly() throws Exception {
        Process killed = startWriter();
        Process other = startWriter();
        while (files("disk", "keys").size() < 3) {
            Thread.sleep(1);
        }
        killed.destroyForcibly().waitFor();
        for (Path object : files("disk", "objects")) {
            if (!object.getFileName().toString().startsWith(".")) {
                assertThat(Sha256.of(object)).isEqualTo(object.getFileName().toString());
            }
        }
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(other.getInputStream(), UTF_8))) {
            assertThat(lines.lines()).contains("finished");
        }
        assertThat(other.waitFor()).isZero();
        ArtifactStore store = store("disk");
        for (int i = 0; i < 60; i++) {
            ArtifactRef ref = store.find(StoreWriterProcess.key(i)).orElseThrow();
            assertThat(store.read(ref)).isEqualTo(StoreWriterProcess.content(i));
        }
    }

    private Process startWriter() throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx64m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        StoreWriterProcess.class.getName(),
                        folder.resolve("store").toString(),
                        "60")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private static ArtifactRef linked(ArtifactStore store, String key, String content) {
        ArtifactRef ref = store.put(TEXT, content.getBytes(UTF_8));
        store.link(key, ref);
        return ref;
    }

    private static byte[] manifest(ArtifactRef... refs) throws IOException {
        return new ObjectMapper().writeValueAsBytes(List.of("padding".repeat(200_000), refs));
    }

    private void age(String where) throws IOException {
        for (Path file : files(where, "")) {
            Files.setLastModifiedTime(file, FileTime.from(Instant.now().minus(Duration.ofDays(1))));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"disk", "S3"})
    void collectsWhatNothingRefersTo(String where) throws IOException {
        ArtifactStore store = store(where);
        Garbage garbage = new Garbage(store);
        ArtifactRef kept = linked(store, "aa-kept", "kept");
        ArtifactRef dropped = linked(store, "bb-dropped", "dropped");
        ArtifactRef loose = store.put(TEXT, "loose".getBytes(UTF_8));
        // References are followed through objects of any length, and past one that the store has lost.
        ArtifactRef lost = store.put("application/json", "lost".getBytes(UTF_8));
        ArtifactRef list = store.put("application/json", manifest(lost, kept));
        store.delete(lost);
        store.keep("run", manifest(list));
        age(where);
        ArtifactRef young = linked(store, "cc-young", "young");
        // A young key keeps its old object, too.
        store.link("dd-again", loose);

        assertThat(garbage.manifests()).containsOnlyKeys("run");
        for (boolean dryRun : new boolean[] {true, false}) {
            assertThat(garbage.collect(garbage.manifests().values(), Duration.ofHours(1), dryRun))
                    .isEqualTo(new Garbage.Collected(1, 1, dropped.size()));
            assertThat(store.find("bb-dropped").isPresent()).isEqualTo(dryRun);
        }
        assertThat(store.find("aa-kept")).contains(kept);
        assertThat(store.find("cc-young")).contains(young);
        assertThat(store.find("dd-again")).contains(loose);
        assertThat(store.read(list)).isNotEmpty();
        garbage.forget("run");
        assertThat(garbage.manifests()).isEmpty();
        assertThat(garbage.collect(List.of(), Duration.ofHours(1), false))
                .isEqualTo(new Garbage.Collected(1, 2, kept.size() + list.size()));
    }

    @Test
    void whatKilledWritersLeftIsCollected() throws IOException {
        ArtifactStore store = store("disk");
        store.put(TEXT, HELLO);
        Path draft = Files.writeString(file("disk", "objects/2c/.flowcut-1.tmp"), "half");
        Path moved = Files.createDirectories(file("disk", "tmp")).resolve("1");
        Files.writeString(moved, "half");
        age("disk");
        assertThat(new Garbage(store).collect(List.of(), Duration.ofHours(1), false))
                .isEqualTo(new Garbage.Collected(0, 1, 5));
        assertThat(draft).doesNotExist();
        assertThat(moved).doesNotExist();
    }

    @Test
    void messagesNameTheFaultAndNoSecret() {
        for (List<String> each : List.of(
                List.of("s3://no-such-bucket/x", "s3://no-such-bucket/x: no such bucket"),
                List.of("s3://me:secret@bucket/x", "storage.uri: "),
                List.of("http://host/x", "storage.uri: "))) {
            assertThatThrownBy(() -> new Storage(server.options(each.get(0), folder.resolve("c"))))
                    .isInstanceOf(FlowCutException.class)
                    .hasMessageStartingWith(each.get(1))
                    .hasMessageNotContaining("secret");
        }
        assertThatThrownBy(() ->
                        new Storage(S3Server.options("s3://bucket/x", "http://127.0.0.1:1", 10, folder.resolve("c"))))
                .isInstanceOf(FlowCutException.class)
                .hasMessageContaining("s3://bucket/x: ")
                .hasMessageContaining("refused");
    }

    @Test
    void aKeyThatWasJustLinkedIsRecalledUntilItIsRemovedOrItsObjectIsMissed() throws IOException {
        ArtifactStore store = store("S3");
        ArtifactRef ref = store.put(TEXT, HELLO);
        store.link(KEY, ref);
        store.remove(KEY);
        assertThat(store.recall(KEY)).isEmpty();

        store.link(KEY, ref);
        Files.delete(object("S3", ref));

        assertThat(store.recall(KEY)).contains(ref);
        assertThat(store.find(KEY)).as("what other workers would find").isEmpty();
        assertThatThrownBy(() -> store.verify(ref))
                .isInstanceOfSatisfying(FlowCutException.class, ArtifactStoreTest::isLost);
        assertThat(store.recall(KEY)).isEmpty();
    }
}
