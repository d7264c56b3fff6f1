package io.flowcut.worker.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.workflows.video.LabelledFrames;
import java.util.stream.IntStream;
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

    @Test
    void aVideoThatIsSlowToDecodeShowsOnlyItsKeyFrames() {
        LabelledFrames minute = LabelledFrames.all(1800);
        int[] keys = IntStream.range(0, 30).map(i -> 60 * i).toArray();

        int most = VideoSection.affordable(minute, keys, 1920 * 1080, 240);

        assertThat(VideoSection.spread(minute, keys, most)).hasSize(30).allMatch(frame -> frame % 60 == 0);
        assertThat(VideoSection.affordable(minute, keys, 640 * 360, 240)).isEqualTo(240);
        assertThat(VideoSection.affordable(minute, new int[] {0}, 1920 * 1080, 240))
                .isEqualTo(240);
    }
}
