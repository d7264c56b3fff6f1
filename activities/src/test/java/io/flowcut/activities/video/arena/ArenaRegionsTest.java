package io.flowcut.activities.video.arena;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArenaRegionsTest {
    @Test
    void eachVideoGetsTheRegionsOfTheFile(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(
                folder.resolve("arena.yaml"), "all:\n  size: 96x64\n  regions:\n    dish: 40,30,20\n");
        FootageConfig footage = Settings.with(FootageConfig.DEFAULT, Map.of("region", file.toString()));
        List<VideoSource> videos = Stream.of("a", "b", "c")
                .map(id -> new VideoSource(id, "file:/" + id, Optional.empty()).with(footage))
                .toList();
        Storage storage = new LocalStorage(new MemoryStore());

        assertThat(new ArenaRegions(storage, footage).apply(videos, done -> {}))
                .hasSize(3)
                .allSatisfy(video ->
                        assertThat(video.choice().orElseThrow().masks()).containsOnlyKeys("dish of arena.yaml"));
    }
}
