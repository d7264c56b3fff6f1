package io.flowcut.worker.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.workflows.video.LabelledFrames;
import org.junit.jupiter.api.Test;

class VideoSectionTest {
    @Test
    void eachPartOfAVideoIsShownByALabelledKeyFrameIfItHasOne() {
        LabelledFrames everySecond = new LabelledFrames(100, 500, 2);
        int[] keyFrames = {0, 150, 160, 251, 400, 500};

        assertThat(VideoSection.spread(everySecond, keyFrames, 4)).containsExactly(150, 200, 300, 400);
    }

    @Test
    void aShortVideoIsShownWhole() {
        assertThat(VideoSection.spread(LabelledFrames.all(3), new int[] {0}, 4)).containsExactly(0, 1, 2);
    }
}
