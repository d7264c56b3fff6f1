package io.flowcut.activities.track;

import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackClass;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.video.Box;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IdentityAnchorsTest {

    @TempDir
    Path folder;

    private static Rle square(int left, int side) {
        return Rle.ofBox(new Box(left, 2, side, side), 200, 20);
    }

    private static Track found(int id, int first, int end, IntUnaryOperator left) {
        return new Track(
                id,
                0.8,
                IntStream.range(first, end)
                        .mapToObj(t -> new TrackMask(t, square(left.applyAsInt(t), 8), 0.8))
                        .toList());
    }

    /** @param places frames, each followed by where the object is in it */
    private static Track given(int id, String name, int... places) {
        return new Track(
                id,
                1,
                IntStream.range(0, places.length / 2)
                        .mapToObj(i -> new TrackMask(places[2 * i], square(places[2 * i + 1], 9), 1))
                        .toList(),
                new TrackClass(name, null));
    }

    private List<Track> anchored(List<Track> given, List<Track> found, boolean identified) {
        return new IdentityAnchors(given, found, id -> identified).process(new MaskSpill(folder, () -> {}), () -> {});
    }

    private static List<Integer> lefts(Track track) {
        return track.masks().stream().map(mask -> mask.mask().box().left()).toList();
    }

    @Test
    void aGivenMaskIsNotCutOutOfAnObjectOfAnotherClass() {
        Track helmet = new Track(2, 1, List.of(new TrackMask(1, square(10, 3), 1)), new TrackClass("helmet", null));
        Track person = new Track(1, 0.8, found(1, 0, 3, t -> 10).masks(), new TrackClass("person", 0.8));
        assertThat(anchored(List.of(helmet), List.of(person), true))
                .extracting(Track::masks)
                .containsExactlyInAnyOrder(helmet.masks(), person.masks());
    }

    @Test
    void theModelsTrackGoesOnUnderTheGivenNumberAndClassAndTheGivenMaskStaysExact() {
        List<Track> tracks = anchored(
                List.of(given(2, "fish", 3, 13)),
                List.of(found(1, 0, 10, t -> 10 + t), found(2, 0, 10, t -> 100)),
                true);

        assertThat(tracks).extracting(Track::id).containsExactly(2, 3);
        assertThat(tracks.get(0).className()).isEqualTo("fish");
        assertThat(tracks.get(0).masks()).hasSize(10);
        assertThat(tracks.get(0).masks().get(3)).isEqualTo(new TrackMask(3, square(13, 9), 1));
        assertThat(tracks.get(0).score()).isLessThan(1);
        assertThat(lefts(tracks.get(1))).containsOnly(100);
    }

    @Test
    void tracksThatSwappedTheirObjectsAreCutWhereTheyMet() {
        // The objects pass each other in frame 3, where the model's tracks turn back.
        IntUnaryOperator near = t -> 10 * Math.abs(t - 3) + 5;
        List<Track> tracks = anchored(
                List.of(given(7, "fish", 0, 65, 9, 165), given(8, "fish", 0, 135, 9, 35)),
                List.of(found(1, 0, 10, t -> 100 - near.applyAsInt(t)), found(2, 0, 10, t -> 100 + near.applyAsInt(t))),
                true);

        assertThat(tracks).extracting(Track::id).containsExactly(7, 8);
        assertThat(lefts(tracks.get(0))).hasSize(10).isSorted();
        assertThat(lefts(tracks.get(1))).hasSize(10).isSortedAccordingTo(Comparator.reverseOrder());
    }

    @Test
    void numbersThatWereGivenAgainInEachFrameDoNotCutTracksThatNeverMet() {
        List<Track> tracks = anchored(
                List.of(
                        given(1, "cell", 0, 10, 9, 100),
                        given(2, "cell", 0, 50, 9, 10),
                        given(3, "cell", 0, 100, 9, 50)),
                List.of(found(1, 0, 10, t -> 10), found(2, 0, 10, t -> 50), found(3, 0, 10, t -> 100)),
                true);

        assertThat(tracks).extracting(Track::id).containsExactly(1, 2, 3);
        assertThat(tracks)
                .map(IdentityAnchorsTest::lefts)
                .containsExactly(nCopies(10, 10), nCopies(10, 50), nCopies(10, 100));
        assertThat(tracks.get(0).masks().get(9)).isEqualTo(new TrackMask(9, square(10, 9), 1));
    }

    @Test
    void masksWithoutIdentitiesDoNotCutATrack() {
        List<Track> tracks = anchored(
                List.of(given(1, "cell", 0, 10), given(2, "cell", 8, 18)),
                List.of(found(1, 0, 10, t -> 10 + t)),
                false);

        assertThat(tracks)
                .singleElement()
                .satisfies(track -> assertThat(track.masks()).hasSize(10));
    }

    @Test
    void anObjectThatTheModelMissesKeepsItsMaskAndItsScore() {
        Track alone = given(1, "mouse", 4, 150);

        assertThat(anchored(List.of(alone), List.of(found(1, 0, 10, t -> 10)), true))
                .hasSize(2)
                .first()
                .isEqualTo(alone);
    }

    @Test
    void thePartsOfAnObjectThatDividesNameItsGivenNumber() {
        List<Track> tracks = anchored(
                List.of(given(9, "cell", 0, 50)),
                List.of(
                        found(1, 0, 5, t -> 50),
                        found(2, 5, 10, t -> 45).childOf(1),
                        found(3, 5, 10, t -> 55).childOf(1)),
                true);

        assertThat(tracks).extracting(Track::parent).containsExactly(9, 9, 0);
    }
}
