package io.flowcut.activities.video;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StorageListener;
import io.flowcut.activities.base.storage.StorageOptions;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WorkingFramesTest {
    @TempDir
    Path folder;

    @Test
    void framesOfUsualSizeAreWorkedOnAsTheyAre() {
        try (Storage storage = storage()) {
            VideoInfo info = probe(storage, 4096);
            assertThat(WorkingFrames.of(info)).isSameAs(info);
            try (FrameSource frames = WorkingFrames.open(info, storage, new SharedDecoders(0, 0))) {
                assertThat(frames.read(1).pixels())
                        .isEqualTo(TestImages.moving(4096, 64, 1, 3, 1).pixels());
            }
        }
    }

    @Test
    void largerFramesAreReducedAndTheSameFromScratch() {
        try (Storage storage = storage()) {
            VideoInfo info = probe(storage, 5120);
            VideoInfo worked = WorkingFrames.of(info);
            assertThat(worked.width()).isEqualTo(2048);
            assertThat(worked.height()).isEqualTo(26);
            try (FrameSource frames = WorkingFrames.open(info, storage, new SharedDecoders(0, 0));
                    FrameSource again = WorkingFrames.open(info, storage, new SharedDecoders(0, 0))) {
                RgbImage second = frames.read(1);
                assertThat(second.width()).isEqualTo(worked.width());
                assertThat(second.height()).isEqualTo(worked.height());
                assertThat(again.read(1).pixels()).isEqualTo(second.pixels());
                assertThat(again.read(0).pixels()).isNotEqualTo(second.pixels());
                assertThat(frames.name(1)).isEqualTo("1");
            }
        }
    }

    private Storage storage() {
        return new Storage(
                new StorageOptions(
                        folder.resolve("store").toString(),
                        "",
                        "",
                        false,
                        "",
                        0,
                        folder.resolve("scratch"),
                        1 << 30,
                        Set.of()),
                StorageListener.NONE);
    }

    private VideoInfo probe(Storage storage, int width) {
        for (int k = 0; k < 2; k++) {
            TestImages.write(TestImages.moving(width, 64, k, 3, 1), folder.resolve("frames/" + k + ".png"));
        }
        return new VideoProber(storage)
                .probe(new VideoSource("clip", folder.resolve("frames").toUri().toString(), Optional.empty()));
    }
}
