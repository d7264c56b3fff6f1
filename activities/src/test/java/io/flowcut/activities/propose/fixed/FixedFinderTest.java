package io.flowcut.activities.propose.fixed;

import static io.flowcut.activities.propose.fixed.Arena.Animal.dark;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.step.FakeProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class FixedFinderTest {
    private static final Arena ARENA = new Arena(
            500,
            Arena.Floor.PLAIN,
            t -> List.of(dark(120 + 80 * Math.sin(t / 17.0), 75), dark(120, 80 + 60 * Math.sin(t / 23.0))));
    private static final VideoKeys KEYS = new VideoKeys(
            new VideoInfo(
                    new VideoSource("arena", "file:/arena", Optional.empty()),
                    "0".repeat(64),
                    ARENA.frames(),
                    Arena.SIZE.width(),
                    Arena.SIZE.height(),
                    new ArtifactRef("file:/index", "application/json", "1".repeat(64), 1),
                    List.of()),
            PipelineConfig.DEFAULT,
            "dis",
            "",
            true);

    @TempDir
    Path folder;

    private static StepKey key(FrameRange chunk) {
        return StepKey.of("objects", 1).frames(chunk);
    }

    private static StepStats find(ArtifactStore store, FakeProgress progress) {
        FrameSource source = new FrameSource() {
            @Override
            public RgbImage read(int index) {
                return ARENA.read(index);
            }

            @Override
            public String name(int index) {
                return FrameSource.numbered(index);
            }

            @Override
            public void close() {}
        };
        return new FixedFinder(new Host(store, null, null, video -> source), KEYS)
                .process(FixedFinderTest::key, List.of(0), shot -> true, Arena.counted(0), progress);
    }

    private static List<String> digests(ArtifactStore store) {
        return KEYS.chunks().stream()
                .map(chunk -> store.find(key(chunk).hex()).orElseThrow().sha256())
                .toList();
    }

    @Test
    void afterAKillItGoesOnWithItsPartAndStoresTheSameBytes() {
        ArtifactStore whole = new FileArtifactStore(folder.resolve("whole"));
        find(whole, new FakeProgress(1));
        ArtifactStore killed = new FileArtifactStore(folder.resolve("killed"));
        assertThatThrownBy(() -> find(killed, new FakeProgress(1, frames -> {
                    if (frames > 300) {
                        throw new CancellationException();
                    }
                })))
                .isInstanceOf(CancellationException.class);

        assertThat(find(killed, new FakeProgress(2)).reused()).isEqualTo(167);
        assertThat(digests(killed)).isEqualTo(digests(whole));
    }
}
