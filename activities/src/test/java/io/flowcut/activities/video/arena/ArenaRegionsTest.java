package io.flowcut.activities.video.arena;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Location;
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
import java.util.Set;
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

    private static ArenaFile read(Path folder, String text) throws IOException {
        return ArenaFile.read(DiskFiles.FAST, Location.of(Files.writeString(folder.resolve("arena.yaml"), text)));
    }

    @Test
    void anEntryMayHaveTheNameOfItsFileAndOthersAreReported(@TempDir Path folder) throws IOException {
        ArenaFile file = read(
                folder, "videos:\n- name: day2.mp4\n- name: trial 2\n- name: Käfig\n- name: dya3\n- name: day4.5\n");

        List<ArenaFile.OfVideo> taken = Stream.of("day2", "trial_2", "Kafig", "day3", "day4")
                .flatMap(id -> file.own(id, "").stream())
                .toList();

        assertThat(taken).map(ArenaFile.OfVideo::name).containsExactly("day2.mp4", "trial 2", "Käfig");
        assertThat(file.unused(Set.copyOf(taken)).orElseThrow()).endsWith("are not used: dya3, day4.5");
    }

    @Test
    void aRefusalNamesTheLineOfATabOrANoBreakSpace(@TempDir Path folder) {
        assertThatThrownBy(() -> read(folder, "all:\n\tscale: 4cm/10\n")).hasMessageContaining("line 2 has a tab");
        for (String line : List.of("\u00a0\u00a0scale: 4cm/10", "  scale:\u00a04cm/10")) {
            assertThatThrownBy(() -> read(folder, "all:\n" + line)).hasMessageContaining("line 2 has a no-break space");
        }
    }
}
