package io.flowcut.activities.propose.motion;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.propose.motion.TrackMotion.Measured;
import io.flowcut.workflows.video.Box;
import java.util.List;
import java.util.OptionalDouble;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StillTracksTest {
    private static final StillTracks DEFAULT = new StillTracks(0.3, false);

    private static final Measured WALKER = measured(1, 0, 20, 0.7);
    private static final Measured WAITING = measured(2, 0, 0.5, 0.55);
    private static final Measured HEDGE = measured(3, 0, 1, 0.2);
    private static final Measured VAN_AHEAD = measured(4, 0, 1, 0.77);

    private static Measured measured(int id, int first, double departure, double objectness) {
        List<TrackMask> masks = IntStream.range(first, first + 20)
                .mapToObj(frame -> new TrackMask(frame, Rle.full(4, 4), 0.8))
                .toList();
        return new Measured(
                new Track(id, 0.6, masks, null), OptionalDouble.of(departure), OptionalDouble.of(objectness), 0);
    }

    @Test
    void aStillPersonIsKeptWhileAnotherMovesAndAHedgeIsDropped() {
        assertThat(DEFAULT.among(List.of(WALKER, WAITING, HEDGE))).containsExactly(3);
    }

    @Test
    void whereNothingMovesOnlyAClearObjectStays() {
        assertThat(DEFAULT.among(List.of(WAITING, HEDGE, VAN_AHEAD))).containsExactly(2, 3);
    }

    @Test
    void aStillObjectIsDroppedIfOthersMoveOnlyInOtherFrames() {
        assertThat(DEFAULT.among(List.of(measured(1, 20, 20, 0.7), WAITING))).containsExactly(2);
    }

    @Test
    void whatMovesNeedsNoObjectnessAndNorDoesWhatTheFlowCannotFollow() {
        Measured blur = new Measured(HEDGE.track(), OptionalDouble.empty(), OptionalDouble.of(0), 0);

        assertThat(DEFAULT.among(List.of(measured(1, 0, 20, 0), blur))).isEmpty();
    }

    @Test
    void aSlightDepartureKeepsAnObjectButNoPatchOfAFloor() {
        Measured object = measured(1, 0, 3.5, 0.5);
        Measured floor = measured(2, 0, 3.5, 0.15);

        assertThat(DEFAULT.among(List.of(object, floor))).containsExactly(2);
    }

    @Test
    void aDistantObjectThatMovesNeedsNoObjectness() {
        Rle speck = Rle.ofBox(new Box(10, 10, 5, 5), 100, 100);
        Track distant = new Track(1, 0.5, List.of(new TrackMask(0, speck, 0.8)), null);

        assertThat(DEFAULT.among(List.of(new Measured(distant, OptionalDouble.of(3.5), OptionalDouble.of(0.05), 0))))
                .isEmpty();
    }

    @Test
    void aTrunkThatTheCameraPassesGoesAlthoughItHasTheObjectnessOfAVan() {
        Measured trunk = new Measured(VAN_AHEAD.track(), VAN_AHEAD.departure(), VAN_AHEAD.objectness(), 0.5);
        Measured person = new Measured(VAN_AHEAD.track(), VAN_AHEAD.departure(), OptionalDouble.of(0.95), 0.5);

        assertThat(DEFAULT.among(List.of(trunk))).containsExactly(4);
        assertThat(DEFAULT.among(List.of(person))).isEmpty();
    }

    @Test
    void withMovingOnlyObjectnessSavesNothing() {
        assertThat(new StillTracks(0, true).among(List.of(WALKER, WAITING, VAN_AHEAD)))
                .containsExactly(2, 4);
    }

    @Test
    void aThresholdOfZeroKeepsAll() {
        assertThat(new StillTracks(0, false).among(List.of(WAITING, HEDGE))).isEmpty();
    }
}
