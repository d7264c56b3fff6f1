package io.flowcut.activities.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.track.Scene;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MaskSpillTest {
    @TempDir
    Path folder;

    private static List<TrackMask> randomMasks(Random random) {
        List<TrackMask> masks = new ArrayList<>();
        for (int frame = random.nextInt(600), left = random.nextInt(70); left > 0; left--) {
            masks.add(new TrackMask(frame, Scene.box(random.nextInt(100), random.nextInt(60)), random.nextDouble()));
            frame += 1 + random.nextInt(2) * random.nextInt(20);
        }
        return masks;
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 5_000, Long.MAX_VALUE})
    void masksAreTheSameAndAreFoundByFrameWhereverTheyLie(long inMemory) {
        Random random = new Random(1);
        List<List<TrackMask>> given =
                Stream.generate(() -> randomMasks(random)).limit(30).toList();
        try (MaskSpill spill = new MaskSpill(folder, inMemory, () -> {})) {
            List<List<TrackMask>> held = new ArrayList<>();
            for (List<TrackMask> masks : given) {
                MaskSpill.Builder builder = spill.builder();
                masks.forEach(builder::add);
                held.add(builder.build());
            }

            assertThat(held).isEqualTo(given);
            assertThat(folder).isEmptyDirectory();
            MasksByFrame<List<TrackMask>> byFrame = new MasksByFrame<>(held, masks -> masks);
            for (int t = 0; t < 1300; t++) {
                int frame = t;
                assertThat(byFrame.at(frame))
                        .extracting(MasksByFrame.Seen::mask)
                        .isEqualTo(given.stream()
                                .flatMap(List::stream)
                                .filter(mask -> mask.frame() == frame)
                                .toList());
            }
        }
    }

    @Test
    void aFolderThatCannotBeWrittenIsNamed() throws IOException {
        Path file = Files.createFile(folder.resolve("taken"));
        MaskSpill.Builder builder = new MaskSpill(file, 0, () -> {}).builder();
        builder.add(new TrackMask(0, Scene.box(0, 0), 1));

        assertThatThrownBy(builder::build)
                .isInstanceOfSatisfying(
                        FlowCutException.class, e -> assertThat(e.type()).isEqualTo(ErrorType.STORAGE))
                .hasMessageContaining("taken");
    }
}
