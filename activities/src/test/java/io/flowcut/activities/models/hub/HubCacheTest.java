package io.flowcut.activities.models.hub;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HubCacheTest {
    /** A ZIP archive is a file system of Java's own that has no links. */
    @Test
    void aFileIsCopiedWhereThereAreNoLinks(@TempDir Path folder) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(folder.resolve("hub.zip"), Map.of("create", "true"))) {
            HubCache cache = new HubCache(zip.getPath("/hub"), FakeHub.MODEL);
            Path blob = cache.blob("digest");
            Files.createDirectories(blob.getParent());
            Files.writeString(blob, "content");
            cache.link("digest", FakeHub.COMMIT, "onnx/model.onnx");
            assertThat(cache.files(FakeHub.COMMIT, List.of("onnx/model.onnx")).values())
                    .singleElement()
                    .satisfies(file -> assertThat(Files.readString(file)).isEqualTo("content"));
            assertThat(blob).exists();
        }
    }
}
