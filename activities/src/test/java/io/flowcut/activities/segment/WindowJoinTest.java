package io.flowcut.activities.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.segment.sam.RefinedTrack;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.FrameRange;
import java.util.List;
import org.junit.jupiter.api.Test;

class WindowJoinTest {
    private static final Rle LEFT = Rle.ofBox(new Box(0, 0, 8, 8), 32, 8);
    private static final Rle RIGHT = Rle.ofBox(new Box(16, 0, 8, 8), 32, 8);

    private static RefinedTrack piece(int prompt, Rle mask, boolean followed) {
        return new RefinedTrack(new Track(prompt, 0.5, List.of(new TrackMask(0, mask, 0.5))), followed);
    }

    /** The masks of each track, from windows of one frame. */
    private static List<List<Rle>> join(List<Integer> shots, List<List<RefinedTrack>> windows) {
        WindowJoin join = new WindowJoin(shots, MaskSpill.temporary());
        for (int t = 0; t < windows.size(); t++) {
            join.add(new RefinedShot(new FrameRange(t, t + 1), windows.get(t)));
        }
        return join.finish().stream()
                .map(track -> track.masks().stream().map(TrackMask::mask).toList())
                .toList();
    }

    @Test
    void tracksThatWereNotFollowedKeepTheirIdentitiesThroughJumpsAndGaps() {
        assertThat(join(
                        List.of(0),
                        List.of(
                                List.of(piece(1, LEFT, false), piece(2, RIGHT, false)),
                                List.of(piece(2, LEFT, false)),
                                List.of(piece(1, LEFT, false)))))
                .containsExactly(List.of(LEFT, LEFT), List.of(RIGHT, LEFT));
    }

    @Test
    void twoObjectsOfOnePromptGoOnByTheirMasksInWhicheverOrderTheyWereFound() {
        assertThat(join(
                        List.of(0),
                        List.of(
                                List.of(piece(1, LEFT, true), piece(1, RIGHT, true)),
                                List.of(piece(1, RIGHT, true), piece(1, LEFT, true)))))
                .containsExactly(List.of(LEFT, LEFT), List.of(RIGHT, RIGHT));
    }

    @Test
    void fragmentsAreJoinedOverASeamButNotOverACut() {
        List<List<RefinedTrack>> windows = List.of(List.of(piece(1, LEFT, true)), List.of(piece(2, LEFT, false)));

        assertThat(join(List.of(0), windows)).hasSize(1);
        assertThat(join(List.of(0, 1), windows)).hasSize(2);
    }
}
