package io.flowcut.activities.base.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.testing.FaultyProxy;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Objects that are made of parts: what is left when that ends early. */
class S3PartsTest {
    private static final Location ROOT = Location.of("s3://" + S3Server.BUCKET + "/job");
    private static final S3Sizes SIZES = new S3Sizes(5 << 20, 5 << 20);

    @TempDir
    Path folder;

    private S3Server server;
    private final byte[] large = new byte[(10 << 20) + 1];

    @BeforeEach
    void open() throws Exception {
        server = new S3Server(folder.resolve("s3"));
        new Random(4).nextBytes(large);
    }

    @AfterEach
    void close() {
        server.close();
    }

    /** A service that refuses some calls, told by their request lines and headers. */
    private final class Refusing extends FaultyProxy {
        private final Predicate<String> calls;

        Refusing(Predicate<String> calls) throws IOException {
            super(server.port(), 0, 1);
            this.calls = calls;
        }

        @Override
        protected Optional<Refusal> refusal(String head) {
            return calls.test(head) ? Optional.of(new Refusal("403 Forbidden", "AccessDenied")) : Optional.empty();
        }
    }

    private AnyFiles files(String endpoint) {
        return new AnyFiles(S3Server.options("", endpoint, 1, folder), StorageListener.NONE, SIZES);
    }

    private void failToWrite(Location file, Predicate<String> refused) throws IOException {
        try (FaultyProxy service = new Refusing(refused);
                AnyFiles files = files(service.endpoint())) {
            assertThatThrownBy(() -> files.write(file, out -> out.write(large)))
                    .isInstanceOf(FlowCutException.class)
                    .hasMessage(file + ": access denied");
        }
    }

    @Test
    void whatFailsInTheMiddleLeavesNothingInS3() throws Exception {
        failToWrite(ROOT.resolve("x.bin"), head -> head.contains("partNumber=2"));
        assertThat(server.keys("")).isEmpty();
    }

    /** A killed writer does not remove its parts, nor does one that is refused it. */
    @Test
    void tidyingRemovesThePartsOfKilledWriters() throws Exception {
        Predicate<String> refused = head -> head.contains("partNumber=2") || head.startsWith("DELETE ");
        failToWrite(ROOT.resolve("x.bin"), refused);
        failToWrite(ROOT.resolve("in/y.bin"), refused);
        int left = server.keys("").size();
        try (AnyFiles files = files(server.endpoint())) {
            assertThat(files.stat(ROOT.resolve("x.bin"))).isEmpty();
            files.tidy(ROOT);
            assertThat(server.keys("")).isNotEmpty().hasSizeLessThan(left);
            files.tidy(ROOT.resolve("in"));
            assertThat(server.keys("")).isEmpty();
        }
    }

    @Test
    void tidyingIsNoDutyWhereTheServiceRefusesIt() throws Exception {
        try (FaultyProxy service = new Refusing(head -> head.contains("?uploads"));
                AnyFiles files = files(service.endpoint())) {
            assertThatCode(() -> files.tidy(ROOT)).doesNotThrowAnyException();
        }
    }

    /** As after a lost answer to the last call, whose repetition finds no parts. */
    @Test
    void anObjectWhosePartsAreGoneIsMadeAgain() throws Exception {
        AtomicBoolean lost = new AtomicBoolean();
        FaultyProxy.Refusal gone = new FaultyProxy.Refusal("404 Not Found", "NoSuchUpload");
        try (FaultyProxy service = new FaultyProxy(server.port(), 0, 1) {
                    @Override
                    protected Optional<Refusal> refusal(String head) {
                        boolean last = head.startsWith("POST ") && head.contains("uploadId=");
                        return last && lost.compareAndSet(false, true) ? Optional.of(gone) : Optional.empty();
                    }
                };
                AnyFiles files = files(service.endpoint())) {
            files.write(ROOT.resolve("x.bin"), out -> out.write(large));
            assertThat(lost).isTrue();
            assertThat(server.file("job/x.bin")).hasBinaryContent(large);
            assertThat(server.keys("")).containsExactly("job/x.bin");
        }
    }

    @Test
    void partsGrowWhereS3WouldCountTooMany() {
        assertThat(S3Sizes.STANDARD.partOf(6L << 30)).isEqualTo(256L << 20);
        long largest = 5L << 40;
        assertThat(largest / S3Sizes.STANDARD.partOf(largest)).isLessThanOrEqualTo(10_000);
    }
}
