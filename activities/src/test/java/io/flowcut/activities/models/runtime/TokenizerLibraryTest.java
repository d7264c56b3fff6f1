package io.flowcut.activities.models.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenizerLibraryTest {
    private static final String NAME = System.mapLibraryName("tokenizers");

    @Test
    void aCacheThatAProcessWithAGpuFilledServesOneWithout(@TempDir Path cache) throws IOException {
        Path version = cache.resolve("0.21.0-0.36.0-cpu-linux-x86_64");
        Path ofGpu = Files.createDirectories(version.resolve("89")).resolve(NAME);
        Files.writeString(ofGpu, "library");

        TokenizerLibrary.copyOutOfSubfolders(cache);

        assertThat(version.resolve(NAME)).hasContent("library");
        assertThat(ofGpu).hasContent("library");
    }
}
