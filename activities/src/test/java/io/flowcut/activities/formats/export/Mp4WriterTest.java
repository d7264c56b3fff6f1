package io.flowcut.activities.formats.export;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class Mp4WriterTest {
    @Test
    void theCopyOfAnAnamorphicVideoKeepsTheShapeOfItsPixels(@TempDir Path folder) {
        Path file = folder.resolve("wide.mp4");
        try (Mp4Writer writer = new Mp4Writer(file, 96, 64, 25, 4 / 3.0)) {
            writer.add(writer.planes(TestImages.moving(96, 64, 0, 3, 1)));
        }
        MemoryStore store = new MemoryStore();
        VideoInfo info = new VideoProber(new LocalStorage(store))
                .probe(new VideoSource("wide", file.toUri().toString(), Optional.empty()));

        assertThat(VideoIndex.pixelAspect(info, store)).isCloseTo(4 / 3.0, within(1e-3));
    }
}
