package io.flowcut.worker.jobs.inputs;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.workflows.config.DatasetConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LayoutAdviceTest {
    @Test
    void onlyAJobOfManyVideosOrBytesIsToldOfThePackedLayout(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("a.mp4");
        VideoSource video = new VideoSource("a", file.toString(), Optional.empty());
        DatasetConfig usual = DatasetConfig.DEFAULT;
        assertThat(LayoutAdvice.of(Collections.nCopies(999, video), usual, DiskFiles.FAST))
                .isEmpty();
        assertThat(LayoutAdvice.of(Collections.nCopies(1000, video), usual, DiskFiles.FAST))
                .get()
                .asString()
                .contains("--layout packed");

        try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
            sparse.setLength(10_000_000);
        }
        List<VideoSource> large = Collections.nCopies(100, video);
        assertThat(LayoutAdvice.of(large, usual, DiskFiles.FAST)).isPresent();
        assertThat(LayoutAdvice.of(large, Settings.with(usual, Map.of("layout", "packed")), DiskFiles.FAST))
                .isEmpty();
    }
}
