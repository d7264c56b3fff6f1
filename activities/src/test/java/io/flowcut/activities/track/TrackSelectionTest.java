package io.flowcut.activities.track;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TrackSelectionTest {
    private static final Rle CAR = Scene.box(10, 10, 60, 30);
    private static final Rle FRONT = Scene.box(10, 10, 32, 28);
    private static final Rle REAR = Scene.box(42, 10, 26, 28);
    private static final Rle BALL = Scene.box(110, 70, 6, 6);

    private static Track track(int id, double score, int first, int end, Rle... masks) {
        Rle all = Rle.union(List.of(masks));
        return new Track(
                id,
                score,
                IntStream.range(first, end)
                        .mapToObj(t -> new TrackMask(t, all, score))
                        .toList());
    }

    private static List<Track> check(Track moving, Track... instances) {
        return select(moving, 0.9, instances);
    }

    private static List<Track> select(Track moving, double objectness, Track... instances) {
        return new TrackSelection(List.of(instances), false, MaskSpill.temporary(), () -> {})
                .process(List.of(moving), tracks -> new double[] {objectness});
    }

    @Test
    void aLargeObjectStaysWholeAndWhatMotionMissedIsAdded() {
        Track car = track(1, 0.9, 0, 8, CAR);

        assertThat(check(car, track(1, 0.7, 0, 8, FRONT), track(2, 0.7, 0, 8, REAR), track(3, 0.6, 0, 8, BALL)))
                .containsExactly(car, track(2, 0.6, 0, 8, BALL));
    }

    @Test
    void aTrackKeepsItsMasksAndIdentityWhereTheNetworkLosesTheObjectForAWhile() {
        Track car = track(1, 0.9, 0, 8, CAR);
        Rle rough = Scene.box(12, 10, 56, 28);

        assertThat(check(car, track(1, 0.7, 0, 3, rough), track(2, 0.7, 5, 8, rough)))
                .containsExactly(car);
    }

    @Test
    void anInstanceWithAHigherScoreReplacesADoubtfulTrack() {
        Track instance = track(1, 0.7, 0, 8, Scene.box(12, 10, 56, 28));

        assertThat(check(track(1, 0.4, 0, 8, CAR), instance)).containsExactly(instance);
    }

    @Test
    void aCrowdThatMovesAsOneIsDivided() {
        Track[] people = IntStream.range(0, 6)
                .mapToObj(i -> track(i + 1, 0.6, 0, 8, Scene.box(10 + 10 * i, 10, 10, 30)))
                .toArray(Track[]::new);

        assertThat(check(track(1, 0.9, 0, 8, CAR), people)).containsExactly(people);
    }

    @Test
    void smallObjectsAreDividedEvenIfTheyStaySideBySide() {
        Track[] people = {
            track(1, 0.6, 0, 8, Scene.box(10, 10, 5, 12)),
            track(2, 0.6, 0, 8, Scene.box(15, 10, 5, 12)),
            track(3, 0.6, 0, 8, BALL)
        };

        assertThat(check(track(1, 0.7, 0, 8, Scene.box(10, 10, 10, 12)), people))
                .containsExactly(people);
    }

    @Test
    void aDividedTrackKeepsTheFramesThatTheNetworkHasNotSeen() {
        Rle van = Scene.box(90, 10, 25, 30);
        Track car = track(1, 0.7, 0, 24, CAR);
        Track other = track(2, 0.7, 0, 24, van);

        assertThat(check(track(1, 0.75, 0, 36, CAR, van), car, other))
                .containsExactly(track(1, 0.75, 24, 36, CAR, van), car.numbered(2), other.numbered(3));
    }

    @Test
    void aWeakTrackStaysHoweverSureAnInstanceElsewhereIs() {
        Track skater = track(2, 0.32, 0, 8, CAR);
        Track sure = track(1, 0.9, 0, 8, BALL);

        assertThat(check(skater, sure)).containsExactly(sure, skater);
    }

    @Test
    void theRestOfATrackOutsideAnInstanceIsKeptIfItsObjectnessIsHigh() {
        Rle one = Scene.box(10, 10, 15, 30);
        Track group = track(1, 0.4, 0, 16, CAR);
        Track found = track(1, 0.7, 0, 16, one);

        assertThat(select(group, 0.7, found)).containsExactly(found, track(2, 0.4, 0, 16, CAR.without(one)));
        assertThat(select(group, 0.3, found)).containsExactly(found);
    }

    @Test
    void spectatorsThatADancerBrushesAgainstDoNotOutweighHim() {
        Track dancer = track(1, 0.6, 0, 8, CAR);
        Track[] spectators = IntStream.range(0, 6)
                .mapToObj(i -> track(i + 1, 0.6, 0, 8, Scene.box(10 + 10 * i, 38, 10, 30)))
                .toArray(Track[]::new);

        assertThat(select(dancer, 0.9, spectators))
                .hasSize(7)
                .anyMatch(track -> track.masks().equals(dancer.masks()));
    }

    @Test
    void aTrackWithLittleObjectnessLosesItsShadow() {
        Track withShadow = track(1, 0.7, 0, 8, CAR);
        Track walker = track(1, 0.65, 0, 8, FRONT);

        assertThat(select(withShadow, 0.2, walker)).containsExactly(walker);
        assertThat(select(withShadow, 0.9, walker)).containsExactly(withShadow);
    }

    @Test
    void weakInstancesDoNotDivideAGoodTrack() {
        Track dancer = track(1, 0.7, 0, 8, CAR);

        assertThat(check(
                        dancer,
                        track(1, 0.4, 0, 8, Scene.box(10, 10, 20, 30)),
                        track(2, 0.4, 0, 8, Scene.box(50, 10, 20, 30))))
                .containsExactly(dancer);
    }
}
