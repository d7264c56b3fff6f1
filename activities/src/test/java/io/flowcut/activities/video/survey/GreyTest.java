package io.flowcut.activities.video.survey;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.natives.NativeLibraries;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GreyTest {
    @ParameterizedTest
    @CsvSource({"640, 480", "540, 960", "432, 240", "648, 360", "864, 480", "100, 50"})
    void framesThatAreReducedTogetherHaveTheLevelsOfEachAlone(int width, int height) {
        NativeLibraries.load();
        Random random = new Random(1);
        List<Grey> frames = Stream.generate(() -> new Grey(width, height, new byte[width * height]))
                .limit(Grey.BATCH)
                .toList();
        frames.forEach(frame -> random.nextBytes(frame.levels()));

        assertThat(Grey.within(frames, 216))
                .zipSatisfy(
                        frames,
                        (reduced, frame) -> assertThat(reduced.levels())
                                .isEqualTo(frame.within(216).levels()));
    }
}
