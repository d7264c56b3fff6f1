package io.flowcut.worker.demo;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MiceClipTest {
    @ParameterizedTest
    @CsvSource({"2, 432, 240", "20, 64, 64", "5, 64, 300"})
    void everyMouseStaysInViewAlsoInACrowdedOrNarrowArena(int mice, int width, int height) {
        MiceClip clip = new MiceClip(new DemoClip.Options(1, 500, mice, width, height));
        for (int t = 0; t < 500; t += 20) {
            assertThat(clip.frame(t).truth().objects()).hasSize(mice);
        }
    }

    @Test
    void aFrameDependsOnTheSeedAndNotOnTheLengthOfTheClip() {
        assertThat(fifthFrame(1, 5)).isEqualTo(fifthFrame(1, 50)).isNotEqualTo(fifthFrame(2, 5));
    }

    private static byte[] fifthFrame(long seed, int frames) {
        return new MiceClip(new DemoClip.Options(seed, frames, 2, 96, 64))
                .frame(4)
                .png();
    }
}
