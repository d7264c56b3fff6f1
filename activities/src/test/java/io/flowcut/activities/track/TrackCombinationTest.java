package io.flowcut.activities.track;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackClass;
import io.flowcut.activities.objects.TrackMask;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TrackCombinationTest {
    private static final Rle RIDER = Scene.box(20, 10, 10, 14);
    private static final Rle BIKE = Scene.box(14, 26, 22, 10);
    private static final Rle BOTH = Scene.box(20, 10, 10, 16).or(BIKE);
    private static final Rle BALL = Scene.box(60, 10, 6, 6);

    private static Track track(int id, double score, String name, int frames, Rle mask) {
        return new Track(
                id,
                score,
                IntStream.range(0, frames)
                        .mapToObj(t -> new TrackMask(t, mask, score))
                        .toList(),
                name == null ? null : new TrackClass(name, null));
    }

    private static List<Track> combine(TrackCombination.Masks preferred, List<Track> strong, Track... weak) {
        return new TrackCombination(strong, List.of(weak), preferred).process(MaskSpill.temporary(), () -> {});
    }

    @Test
    void detectionsDivideWhatMovesAndWhatTheDetectorDoesNotKnowIsAdded() {
        List<Track> tracks = combine(
                TrackCombination.Masks.WEAK,
                List.of(track(1, 0.9, "person", 4, RIDER), track(2, 0.8, "bicycle", 4, BIKE)),
                track(1, 0.7, null, 4, BOTH),
                track(2, 0.4, null, 4, BALL));

        assertThat(tracks).extracting(Track::className).containsExactly("person", "bicycle", "object");
        List<Rle> masks =
                tracks.stream().map(track -> track.masks().get(2).mask()).toList();
        assertThat(Rle.union(masks.subList(0, 2))).isEqualTo(BOTH);
        assertThat(masks.get(0)).isEqualTo(Scene.box(20, 10, 10, 15));
        assertThat(masks.get(2)).isEqualTo(BALL);
    }

    @Test
    void detectionsKeepTheirMasksWhereSamHasDividedTheirObjectsDifferently() {
        Track rider = track(1, 0.9, "person", 4, RIDER);
        Track bike = track(2, 0.8, "bicycle", 4, BIKE);
        Rle front = Scene.box(28, 26, 8, 10);

        assertThat(combine(
                        TrackCombination.Masks.WEAK,
                        List.of(rider, bike),
                        track(1, 0.7, null, 4, RIDER.or(front)),
                        track(2, 0.7, null, 4, BIKE.without(front))))
                .containsExactly(rider, bike);
    }

    @Test
    void anObjectGoesOnWhereOnlyMotionFindsItAndItsPartsAreNoObjects() {
        Rle rough = Scene.box(14, 26, 22, 12);

        List<Track> tracks = combine(
                TrackCombination.Masks.STRONG,
                List.of(track(1, 0.8, "bicycle", 4, BIKE)),
                track(1, 0.7, null, 6, rough),
                track(2, 0.7, null, 4, Scene.box(14, 26, 4, 4)));

        assertThat(tracks).singleElement().satisfies(track -> {
            assertThat(track.className()).isEqualTo("bicycle");
            assertThat(track.masks()).extracting(TrackMask::mask).containsExactly(BIKE, BIKE, BIKE, BIKE, rough, rough);
        });
    }

    @Test
    void theTracksOfPromptsKeepTheirIdsAndPixelsAndOthersGetWhatIsLeft() {
        Track given = track(7, 1, "person", 4, RIDER);

        List<Track> tracks = combine(TrackCombination.Masks.FIXED, List.of(given), track(1, 0.9, null, 4, BOTH));

        assertThat(tracks).containsExactly(given, track(8, 0.9, null, 4, BOTH.without(RIDER)));
    }
}
