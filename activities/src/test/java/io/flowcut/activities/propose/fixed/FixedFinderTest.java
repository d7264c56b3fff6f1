package io.flowcut.activities.propose.fixed;

import static io.flowcut.activities.propose.fixed.Arena.Animal.dark;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.step.FakeProgress;
import io.flowcut.activities.base.step.FrameRunner;
import io.flowcut.activities.base.step.FrameWorkers;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.solo.InstanceNetwork;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.FixedConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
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
            PipelineConfig.DEFAULT.with(FixedConfig.WHOLE_VIDEO),
            "",
            "",
            false,
            /* forwardOnly= */ false);

    @TempDir
    Path folder;

    private static StepKey key(FrameRange chunk) {
        return StepKey.of("objects", 1).frames(chunk);
    }

    private static StepStats find(ArtifactStore store, FrameRange part, FakeProgress progress) {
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
        try (FrameWorkers workers = new FrameWorkers(1, 1 << 30)) {
            return new FixedFinder(
                            new Host(store, null, new FrameRunner(workers), video -> source),
                            KEYS,
                            new InstanceNetwork(Runtimes.CPU, Runtimes.OBJECTNESS))
                    .process(key(part), part, progress);
        }
    }

    private static List<String> digests(ArtifactStore store) {
        return KEYS.parts().stream()
                .map(chunk -> store.find(key(chunk).hex()).orElseThrow().sha256())
                .toList();
    }

    @Test
    void partsStoreTheSameBytesInAnyOrderAndAfterAKill() {
        List<FrameRange> parts = KEYS.parts();
        ArtifactStore inOrder = new FileArtifactStore(folder.resolve("in order"));
        parts.forEach(part -> find(inOrder, part, new FakeProgress(1)));

        ArtifactStore killed = new FileArtifactStore(folder.resolve("killed"));
        find(killed, parts.get(2), new FakeProgress(1));
        AtomicInteger reports = new AtomicInteger();
        FakeProgress ending = new FakeProgress(1, frames -> {
            if (reports.incrementAndGet() > 50) {
                throw new CancellationException();
            }
        });
        assertThatThrownBy(() -> find(killed, parts.get(1), ending)).isInstanceOf(CancellationException.class);

        assertThat(parts.parallelStream()
                        .map(part -> find(killed, part, new FakeProgress(2)).reused()))
                .containsExactly(0, 0, 166);
        assertThat(digests(killed)).isEqualTo(digests(inOrder)).doesNotHaveDuplicates();
    }
}
