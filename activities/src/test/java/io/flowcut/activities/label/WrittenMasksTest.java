package io.flowcut.activities.label;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.step.Preemptions;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.testing.MemoryStore;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WrittenMasksTest {
    @Test
    void theCountGoesOnWithTheNextFoldersAfterALoss(@TempDir Path out) {
        IntStream.range(0, 70).forEach(video -> OutputFolder.of(out).write("masks/" + video + "/0.png", new byte[1]));
        OutputFolder.of(out).write("masks/notes/read.txt", new byte[1]);
        MemoryStore store = new MemoryStore();

        WrittenMasks written = Preemptions.surviveEach(
                "groups", progress -> new WrittenMasks(DiskFiles.FAST, Location.of(out), store, progress));

        assertThat(written.videos()).hasSize(70).doesNotContain("notes");
    }
}
