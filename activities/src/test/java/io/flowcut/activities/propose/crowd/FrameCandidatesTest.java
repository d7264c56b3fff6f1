package io.flowcut.activities.propose.crowd;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.util.List;
import org.junit.jupiter.api.Test;

class FrameCandidatesTest {
    private static final RgbImage IMAGE = new RgbImage(400, 200, new byte[3 * 400 * 200]);
    private static final FrameObject MOVER = object(100, 20, 0.7);
    private static final FrameCandidates WITH_MOVER = new FrameCandidates(IMAGE, List.of(), List.of(), List.of(MOVER));

    static FrameObject object(int left, int width, double score) {
        return new FrameObject(Rle.ofBox(new Box(left, 50, width, 20), 400, 200), score);
    }

    @Test
    void anInstanceMovesIfMotionCoversMostOfItOrAMoverSomeOfIt() {
        FrameCandidates here = new FrameCandidates(IMAGE, List.of(object(0, 30, 0.9)), List.of(), List.of(MOVER));

        assertThat(here.moves(object(10, 10, 0.8))).isTrue();
        assertThat(here.moves(object(27, 10, 0.8))).isFalse();
        assertThat(here.moves(object(117, 10, 0.8))).isTrue();
    }

    @Test
    void aMoverGivesItsOutlineOnlyToAnUnsureInstance() {
        assertThat(WITH_MOVER.complete(List.of(object(100, 10, 0.3)), List.of()))
                .containsExactly(object(100, 20, 0.5));
        assertThat(WITH_MOVER.complete(List.of(object(100, 10, 0.65)), List.of()))
                .containsExactly(object(100, 10, 0.65));
    }

    @Test
    void aMoverAloneIsAnObjectOnlyWhereOneIsExpected() {
        assertThat(WITH_MOVER.complete(List.of(), List.of(object(200, 20, 0.5))))
                .isEmpty();
        assertThat(WITH_MOVER.complete(List.of(), List.of(object(104, 20, 0.5))))
                .containsExactly(object(100, 20, 0.45));
    }

    @Test
    void aMoverOnALargeObjectIsAPartOfItButOneOnFoamIsNot() {
        List<FrameObject> large = List.of(object(110, 200, 0.9));

        assertThat(new FrameCandidates(IMAGE, large, large, List.of(MOVER)).separateMovers())
                .isEmpty();
        assertThat(new FrameCandidates(IMAGE, large, List.of(), List.of(MOVER)).separateMovers())
                .containsExactly(MOVER);
    }
}
