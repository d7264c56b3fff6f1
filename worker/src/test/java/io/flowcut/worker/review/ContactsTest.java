package io.flowcut.worker.review;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ContactsTest {
    private static final int FRAMES = 60;

    private static Track track(int id, IntFunction<Rle> mask) {
        return new Track(
                id,
                0.9,
                IntStream.range(0, FRAMES)
                        .mapToObj(frame -> new TrackMask(frame, mask.apply(frame), 0.9))
                        .toList());
    }

    private static List<String> contacts(List<FrameRange> complete, Track... tracks) {
        return Contacts.of(LabelledFrames.all(FRAMES), List.of(tracks), complete).stream()
                .map(one -> one.tracks() + " " + one.first() + "-" + one.last())
                .toList();
    }

    @Test
    void objectsThatPartForAMomentHaveOneContactAndCompleteFramesHaveNone() {
        List<Integer> touching = List.of(5, 6, 9, 10, 40);
        Track resting = track(1, frame -> TwoBoxes.box(10, 10, 10, 10));
        Track visitor = track(2, frame -> TwoBoxes.box(touching.contains(frame) ? 21 : 22, 12, 10, 10));
        assertThat(contacts(List.of(), resting, visitor)).containsExactly("[1, 2] 5-10", "[1, 2] 40-40");
        assertThat(contacts(List.of(new FrameRange(0, 20)), resting, visitor)).containsExactly("[1, 2] 40-40");
    }

    @Test
    void masksWhoseBoxesOverlapNeedNotTouch() {
        Track bent = track(1, frame -> TwoBoxes.box(10, 10, 40, 4).or(TwoBoxes.box(10, 10, 4, 40)));
        assertThat(contacts(List.of(), bent, track(2, frame -> TwoBoxes.box(20, 20, 10, 10))))
                .isEmpty();
    }
}
