package io.flowcut.activities.assembly;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.output.SearchedClasses;
import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnsearchedVideosTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            car            | car,bus    | a was searched for car but not for bus
            Car            | car,bus    | a was searched for car but not for bus
            bus,car        | car,bus    |
            pedestrian     | person,bag |
            pedestrian,car | person,car |
            car            | car,person | a was searched for vehicle but not for person
            """)
    void theMembersOfAJoinedClassAreSynonymsUnlessTheyWereSearchedForTogether(String first, String second, String gap)
            throws IOException {
        Path file = Files.writeString(folder.resolve("classes.yaml"), "vehicle: [car, bus]\nperson: [pedestrian]\n");
        ClassChoice choice = new ClassChoice(ClassChoice.read(
                Settings.with(AssemblyConfig.DEFAULT, Map.of("classes", file.toString())), DiskFiles.FAST));
        List<SearchedClasses> all = List.of(
                new SearchedClasses(List.of(first.split(",")), List.of("a"), /* uncertain= */ false),
                new SearchedClasses(List.of(second.split(",")), List.of("b"), /* uncertain= */ false));

        assertThat(UnsearchedVideos.gap(all.get(0), all, choice).orElse(null)).isEqualTo(gap);
        assertThat(UnsearchedVideos.gap(all.get(1), all, choice)).isEmpty();
    }
}
