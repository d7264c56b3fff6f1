package io.flowcut.activities.label;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("extended")
class LongVideoTest {
    private static final int HEAP_MIB = 80;

    @Test
    void aVideoWhoseMasksExceedTheHeapIsMatchedWrittenAndExported(@TempDir Path folder) throws Exception {
        int frames = LongVideoProcess.FRAMES;
        long bytes = LongVideoProcess.OBJECTS.stream()
                .mapToLong(mask -> (long) frames * mask.compressed().length())
                .sum();
        assertThat(bytes).isGreaterThan((long) HEAP_MIB << 20);

        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx" + HEAP_MIB + "m",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        LongVideoProcess.class.getName(),
                        folder.toString())
                .redirectErrorStream(true)
                .start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).as(printed).isZero();
        assertThat(printed.strip()).endsWith(List.of(frames, frames).toString());
        assertThat(folder.resolve("labels/masks/long").toFile().list()).hasSize(frames);
    }
}
