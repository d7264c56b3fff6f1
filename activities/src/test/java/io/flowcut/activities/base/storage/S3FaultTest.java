package io.flowcut.activities.base.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.testing.FaultyProxy;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An S3 server that fails in the ways that object stores fail. */
@Tag("slow")
class S3FaultTest {
    private static final String TEXT = "text/plain";

    @TempDir
    Path folder;

    private S3Server server;
    private final AtomicInteger retried = new AtomicInteger();

    @BeforeEach
    void open() throws Exception {
        server = new S3Server(folder.resolve("s3"));
    }

    @AfterEach
    void close() {
        server.close();
    }

    private Storage storage(String endpoint, String cache, int retries) {
        return new Storage(
                S3Server.options("s3://" + S3Server.BUCKET + "/store", endpoint, retries, folder.resolve(cache)),
                (quantity, amount) ->
                        retried.addAndGet(quantity == StorageListener.Quantity.RETRIES ? (int) amount : 0));
    }

    @Test
    void threeCallsOfTenFailAndEveryObjectArrivesWhole() throws Exception {
        byte[] large = new byte[(40 << 20) + 1];
        new Random(2).nextBytes(large);
        List<ArtifactRef> refs = new ArrayList<>();
        try (FaultyProxy proxy = new FaultyProxy(server.port(), 0.3, 7)) {
            try (Storage writer = storage(proxy.endpoint(), "cache", 12)) {
                ArtifactStore store = writer.artifacts();
                refs.add(store.put(TEXT, large));
                for (int i = 0; i < 30; i++) {
                    refs.add(store.put(TEXT, StoreWriterProcess.content(i)));
                    store.link(StoreWriterProcess.key(i), refs.get(i + 1));
                }
            }
            assertObjectsAreWhole(refs.size());
            try (Storage reader = storage(proxy.endpoint(), "other-cache", 12)) {
                assertThat(reader.artifacts().read(refs.get(0))).isEqualTo(large);
                for (int i = 0; i < 30; i++) {
                    assertThat(reader.artifacts().find(StoreWriterProcess.key(i)))
                            .contains(refs.get(i + 1));
                    assertThat(reader.artifacts().read(refs.get(i + 1))).isEqualTo(StoreWriterProcess.content(i));
                }
            }
            assertThat(proxy.failed()).isGreaterThan(proxy.calls() / 5);
            assertThat(retried.get()).isPositive();
        }
    }

    @Test
    void threeCallsOfTenFailAndAnObjectInPartsArrivesWhole() throws Exception {
        byte[] large = new byte[(40 << 20) + 1];
        new Random(5).nextBytes(large);
        Location staged = Location.of("s3://" + S3Server.BUCKET + "/staging/annotations.json");
        Location place = Location.of("s3://" + S3Server.BUCKET + "/annotations.json");
        try (FaultyProxy proxy = new FaultyProxy(server.port(), 0.3, 11);
                AnyFiles files = new AnyFiles(
                        S3Server.options("", proxy.endpoint(), 12, folder),
                        StorageListener.NONE,
                        new S3Sizes(5 << 20, 5 << 20))) {
            files.write(staged, out -> out.write(large));
            files.move(staged, place);
            assertThat(proxy.failed()).isPositive();
        }
        assertThat(server.file("annotations.json")).hasBinaryContent(large);
        assertThat(server.keys("")).containsExactly("annotations.json");
    }

    private void assertObjectsAreWhole(int count) throws Exception {
        List<String> keys = server.keys("store/objects/");
        assertThat(keys).hasSize(count);
        for (String key : keys) {
            assertThat(Sha256.of(server.file(key)))
                    .isEqualTo(server.file(key).getFileName().toString());
        }
    }

    @Test
    void anOutageIsNamedAndWhatItKeptFromS3IsMissing() throws Exception {
        try (FaultyProxy proxy = new FaultyProxy(server.port(), 0, 1);
                Storage storage = storage(proxy.endpoint(), "cache", 1)) {
            proxy.beginOutage(3_600_000);
            assertThatThrownBy(() -> storage.artifacts().put(TEXT, StoreWriterProcess.content(1)))
                    .isInstanceOf(FlowCutException.class)
                    .hasMessageContaining("s3://" + S3Server.BUCKET + "/store/objects/")
                    .extracting(e -> ((FlowCutException) e).type())
                    .isEqualTo(ErrorType.STORAGE);
        }
        assertThat(server.keys("store/")).isEmpty();
    }
}
