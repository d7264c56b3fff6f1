package io.flowcut.activities.matching;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.natives.NativeLibraries;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class PartingsTest {
    private static final Rle STILL = Scene.box(10, 20);
    private static final int BESIDE = STILL.box().right();

    @BeforeAll
    static void loadLibraries() {
        NativeLibraries.load();
    }

    private static Track track(int id, int first, int end, IntFunction<Rle> masks) {
        return new Track(
                id,
                0.8,
                IntStream.range(first, end)
                        .mapToObj(t -> new TrackMask(t, masks.apply(t), 0.8))
                        .toList());
    }

    /** From frame 5 to 14 a second object has a track, and goes so far away in between. */
    private static List<Track> found(Rle otherwise, int away) {
        return List.of(
                track(1, 0, 20, t -> t >= 5 && t < 15 ? STILL : otherwise),
                track(2, 5, 15, t -> Scene.box(BESIDE + (t > 5 && t < 14 ? away : 0), 20)));
    }

    private static Rle both() {
        return Rle.merge(List.of(STILL, Scene.box(BESIDE, 20)), false);
    }

    @Test
    void objectsThatPartAreTwoFromTheStartAndAfterTheyMeetAgain() {
        List<Track> tracks = Partings.process(found(both(), 20), t -> Scene.moving(0, 0));
        assertThat(tracks.get(0).masks())
                .hasSize(20)
                .allMatch(mask -> mask.mask().iou(STILL) > 0.9);
        assertThat(tracks.get(1).masks()).hasSize(20);
        assertThat(tracks.get(1).masks().get(0).mask().iou(Scene.box(BESIDE, 20)))
                .isGreaterThan(0.9);
    }

    @Test
    void piecesThatNeverPartStayAsTheyAre() {
        assertThat(Partings.process(found(both(), 0), t -> Scene.moving(0, 0))).isEqualTo(found(both(), 0));
    }

    @Test
    void whatAppearsBesideAnObjectTakesNothingFromIt() {
        assertThat(Partings.process(found(STILL, 20), t -> Scene.moving(0, 0))).isEqualTo(found(STILL, 20));
    }

    @Test
    void oneWhoPassesBehindASmallerOneIsHerselfAtBothSides() {
        Rle small = Scene.box(50, 36, 12, 20);
        IntFunction<Rle> tall = t -> Scene.box(36 + 2 * t, 16, 14, 40).without(small);
        List<Track> found = List.of(
                track(1, 0, 24, t -> t < 12 ? Rle.merge(List.of(small, tall.apply(t)), false) : small),
                track(2, 12, 24, tall));

        List<Track> tracks = Partings.process(found, t -> Scene.moving(0, 0));

        assertThat(tracks.get(0).masks()).allMatch(mask -> mask.mask().iou(small) > 0.8);
        assertThat(tracks.get(1).masks())
                .hasSize(24)
                .allMatch(mask -> mask.mask().iou(tall.apply(mask.frame())) > 0.8);
    }
}
