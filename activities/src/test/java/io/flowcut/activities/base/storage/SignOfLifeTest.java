package io.flowcut.activities.base.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.step.ReadAhead;
import io.flowcut.activities.testing.S3Server;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SignOfLifeTest {
    private static final int FILES = 12;

    private static int signs(Runnable work) {
        AtomicInteger signs = new AtomicInteger();
        return SignOfLife.watching(signs::incrementAndGet, () -> {
            work.run();
            return signs.get();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void writingAndDeletingGiveASignForEachFile(boolean inS3, @TempDir Path folder) throws Exception {
        try (S3Server server = new S3Server(folder.resolve("s3"));
                AnyFiles files = new AnyFiles(S3Server.options("", server.endpoint(), 0, folder.resolve("scratch")))) {
            Location masks =
                    inS3 ? Location.of("s3://" + S3Server.BUCKET + "/masks") : Location.of(folder.resolve("masks"));
            for (int i = 0; i < FILES; i++) {
                Location file = masks.resolve(i + ".png");
                assertThat(signs(() -> files.write(file, out -> out.write(1)))).isPositive();
            }
            assertThat(signs(() -> files.deleteAll(masks))).isGreaterThanOrEqualTo(FILES);
        }
    }

    @Test
    void signsOfWorkThatIsReadAheadCountAndThoseOfOtherThreadsDoNot() {
        try (ReadAhead<Long> ahead = new ReadAhead<>(
                "ahead",
                position -> {
                    SignOfLife.give();
                    return position;
                },
                1,
                1)) {
            assertThat(signs(() -> ahead.get(0))).isPositive();
        }
        assertThat(signs(() -> CompletableFuture.runAsync(SignOfLife::give, Thread.ofPlatform()::start)
                        .join()))
                .isZero();
    }
}
