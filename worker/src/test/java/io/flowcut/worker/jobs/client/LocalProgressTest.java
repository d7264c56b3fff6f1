package io.flowcut.worker.jobs.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LocalProgressTest {
    @Test
    void tellsTheLatestCountWhileTheWorkGoesOn() {
        CompletableFuture<String> told = new CompletableFuture<>();
        LocalProgress local = new LocalProgress(
                line -> {
                    if (line.contains(":")) {
                        told.complete(line);
                    }
                },
                Duration.ofMillis(10));

        String line = local.during("publishing", () -> {
            local.progress().counting("files moved", 9).finished(4);
            return told.orTimeout(30, TimeUnit.SECONDS).join();
        });

        assertThat(line).matches("publishing for \\d+ s: 4 of 9 files moved");
    }
}
