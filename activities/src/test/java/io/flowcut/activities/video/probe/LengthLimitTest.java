package io.flowcut.activities.video.probe;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class LengthLimitTest {
    private static final long TERABYTE = 1L << 40;
    private final LengthLimit limit = new LengthLimit(1100L << 20);

    @Test
    void aVideoWhoseTimeStampsCannotFitIsRefusedWithWhatHelps() {
        assertThatCode(() -> limit.check("month.mp4", 72_089_600, TERABYTE)).doesNotThrowAnyException();
        assertThatThrownBy(() -> limit.check("month.mp4", 72_089_601, TERABYTE))
                .hasMessageContaining(
                        "month.mp4: 72089601 frames are too many for one video: 72089600 fit into a heap of 1100 MiB");
        assertThatThrownBy(() -> new LengthLimit(TERABYTE).check("years.avi", 1L << 31, TERABYTE))
                .hasMessageEndingWith("a video may have 2147483639; split it");
    }

    @Test
    void aHeaderThatDeclaresMoreThanItsFileCanHoldIsNotBelieved() {
        assertThatCode(() -> limit.check("damaged.avi", 1L << 30, 5_000_000)).doesNotThrowAnyException();
    }
}
