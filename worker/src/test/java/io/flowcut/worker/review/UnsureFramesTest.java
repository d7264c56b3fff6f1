package io.flowcut.worker.review;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UnsureFramesTest {
    @Test
    void framesWithLowScoresOrMissingMasksComeFirstAndAreApartFromEachOtherAndFromCompleteOnes() {
        Map<Integer, Double> low = Map.of(3, 0.1, 40, 0.2, 42, 0.3);
        List<TrackMask> masks = IntStream.range(0, 80)
                .filter(frame -> frame != 65)
                .mapToObj(frame -> new TrackMask(frame, TwoBoxes.red(0), low.getOrDefault(frame, 0.9)))
                .toList();

        List<UnsureFrames.Frame> frames = UnsureFrames.of(
                LabelledFrames.all(80), List.of(0), List.of(new Track(1, 0.9, masks)), List.of(new FrameRange(0, 1)));

        assertThat(frames).extracting(UnsureFrames.Frame::frame).containsExactly(65, 40, 11, 22);
    }
}
