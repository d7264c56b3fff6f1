package io.flowcut.activities.propose.crowd;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class CrowdCountTest {
    private static CrowdCount.Frame frame(int alike, int unlike) {
        return new CrowdCount.Frame(alike, unlike);
    }

    private static boolean isCrowd(CrowdCount.Frame... frames) {
        return new CrowdCount(List.of(frames), frames.length).isCrowd();
    }

    @Test
    void aThirdObjectMakesACrowdOnlyIfItIsSeenTwice() {
        assertThat(isCrowd(frame(3, 0), frame(2, 0))).isFalse();
        assertThat(isCrowd(frame(3, 0), frame(3, 0))).isTrue();
    }

    @Test
    void otherInstancesCountOnlyBehindAPairThatStaysInView() {
        assertThat(isCrowd(frame(2, 0), frame(2, 1), frame(2, 1))).isTrue();
        assertThat(isCrowd(frame(1, 5), frame(2, 5), frame(2, 5))).isFalse();
        assertThat(isCrowd(frame(2, 5), frame(2, 5))).isFalse();
    }

    @Test
    void noSingleFrameDecidesForAShortShot() {
        assertThat(new CrowdCount(List.of(frame(9, 0), frame(2, 0)), 1).isCrowd())
                .isFalse();
        assertThat(new CrowdCount(List.of(frame(3, 0), frame(6, 0)), 1).isCrowd())
                .isTrue();
        assertThat(new CrowdCount(List.of(frame(3, 0), frame(3, 0)), 1).isCrowd())
                .isFalse();
    }
}
