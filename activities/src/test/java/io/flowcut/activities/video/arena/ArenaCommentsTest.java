package io.flowcut.activities.video.arena;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Location;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArenaCommentsTest {
    @Test
    void commentsStayAtTheirKeysAndThoseOfRemovedKeysMoveToTheEnd(@TempDir Path folder) throws IOException {
        Path path = Files.writeString(folder.resolve("arena.yaml"), """
                # Cage 3
                all:
                  zones:
                    # The mice's nest
                    nest: 30,30,25     # measured on Monday
                videos:
                - name: "day #1"
                  arena:
                    scale: 40cm/200  # before the move
                - name: day2
                  arena:
                    scale: 40cm/212  # after the move
                # Ask before you change this.
                """);
        Location file = Location.of(path);
        ArenaFile changed = ArenaFile.read(DiskFiles.FAST, file).withOwn("day #1", "", Optional.empty());

        changed.write(DiskFiles.FAST, file);
        String once = Files.readString(path);
        changed.write(DiskFiles.FAST, file);

        assertThat(once)
                .contains("# Cage 3\nall:\n", "    # The mice's nest\n    nest: ")
                .containsPattern("nest: .*  # measured on Monday\n")
                .containsPattern("40cm/212.*  # after the move\n")
                .endsWith("# Ask before you change this.\n# before the move\n");
        assertThat(path).hasContent(once);
        assertThat(ArenaFile.read(DiskFiles.FAST, file)).hasToString(changed.toString());
    }
}
