package io.flowcut.activities.label;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.output.OutputFolder;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WrittenMasksTest {
    @Test
    void onlyFoldersWithImagesCountAsVideos(@TempDir Path out) {
        IntStream.range(0, 70).forEach(video -> OutputFolder.of(out).write("masks/" + video + "/0.png", new byte[1]));
        OutputFolder.of(out).write("masks/notes/read.txt", new byte[1]);

        WrittenMasks written = new WrittenMasks(DiskFiles.FAST, Location.of(out), done -> {});

        assertThat(written.videos()).hasSize(70).doesNotContain("notes");
    }
}
