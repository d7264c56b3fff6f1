package io.flowcut.activities.track;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.objects.Embedding;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.video.Box;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the tracker does for every proposer. Objects are squares of one grey. */
class TrackerTest {
    private static final int WIDTH = 400;
    private static final int HEIGHT = 200;
    private static final int SIDE = 12;

    /** The objects of a scene's model or of background subtraction, and those of a detector. */
    private enum Kind {
        INDIVIDUALS(TrackingRules.INDIVIDUALS),
        DETECTIONS(TrackingRules.KEY_FRAMES);

        private final TrackingRules rules;

        Kind(TrackingRules rules) {
            this.rules = rules;
        }
    }

    /** @param shade any number; objects of different ones look different */
    private static FrameObject square(double x, double y, double shade) {
        Embedding colour = Embedding.of(new float[] {(float) Math.cos(shade), (float) Math.sin(shade)});
        return new FrameObject(Rle.ofBox(new Box((int) x, (int) y, SIDE, SIDE), WIDTH, HEIGHT), 0.9)
                .with(null, null, colour);
    }

    private static List<Track> track(Kind kind, int count, int frames, IntFunction<List<FrameObject>> objects) {
        List<FrameObjects> all = IntStream.range(0, frames)
                .mapToObj(t -> new FrameObjects(t, WIDTH, HEIGHT, objects.apply(t)))
                .toList();
        return Tracks.of(all, kind.rules, new ObjectCount(count, List.of()));
    }

    /** For each track, the places in the lists of their frames of the objects that it shows. */
    private static List<Set<Integer>> shown(List<Track> tracks, IntFunction<List<FrameObject>> objects) {
        return tracks.stream()
                .map(track -> track.masks().stream()
                        .map(mask -> objects.apply(mask.frame()).stream()
                                .map(FrameObject::mask)
                                .toList()
                                .indexOf(mask.mask()))
                        .filter(place -> place >= 0)
                        .collect(Collectors.toSet()))
                .toList();
    }

    private static List<Integer> doubts(Track track) {
        return track.masks().stream()
                .filter(TrackMask::hasDoubt)
                .map(TrackMask::frame)
                .toList();
    }

    @Test
    void objectsThatMoveByThreeTimesTheirSizeInEachFrameKeepTheirTracks() {
        IntFunction<List<FrameObject>> circling = t -> List.of(
                square(100 + 70 * Math.cos(t / 2.0), 95 + 70 * Math.sin(t / 2.0), 0),
                square(290 + 70 * Math.cos(1 - t / 2.0), 95 + 70 * Math.sin(1 - t / 2.0), 0));

        List<Track> tracks = track(Kind.INDIVIDUALS, 0, 60, circling);

        assertThat(shown(tracks, circling)).containsExactlyInAnyOrder(Set.of(0), Set.of(1));
        assertThat(tracks).allMatch(track -> track.masks().size() == 60);
    }

    @Test
    void stillNeighboursStayInTheirPlacesWhenOneVanishesAndAnotherAppears() {
        List<Track> tracks = track(
                Kind.INDIVIDUALS,
                0,
                40,
                t -> List.of(square(t < 20 ? 100 : 160, 50, 0), square(120, 50, 0), square(140, 50, 0)));

        assertThat(tracks)
                .hasSize(4)
                .allSatisfy(track -> assertThat(
                                track.masks().stream().map(TrackMask::mask).distinct())
                        .hasSize(1));
    }

    @Test
    void anIndividualThatHidesInsideTheFrameIsFoundAgainAndOneThatLeavesItIsNot() {
        IntFunction<IntFunction<List<FrameObject>>> turningAt = left -> t -> {
            int steps = Math.abs(t - 80) - 50;
            return steps < 0 ? List.of() : List.of(square(left + 4 * steps, 50, 0));
        };

        assertThat(track(Kind.INDIVIDUALS, 0, 160, turningAt.apply(100))).hasSize(1);
        assertThat(track(Kind.INDIVIDUALS, 0, 160, turningAt.apply(0))).hasSize(2);
    }

    @ParameterizedTest
    @EnumSource
    void countedObjectsThatChangePlacesWhileHiddenAreKnownByTheirAppearance(Kind kind) {
        IntFunction<List<FrameObject>> objects = t -> t >= 20 && t < 320
                ? List.of()
                : List.of(square(100 + t % 20, t < 20 ? 40 : 90, 0), square(100 + t % 20, t < 20 ? 90 : 40, 1));

        assertThat(track(kind, 0, 340, objects)).hasSize(4);
        assertThat(shown(track(kind, 2, 340, objects), objects)).containsExactlyInAnyOrder(Set.of(0), Set.of(1));
    }

    @ParameterizedTest
    @EnumSource
    void whatIsBeyondTheCountAndNeverTravelsIsLeftOut(Kind kind) {
        IntFunction<List<FrameObject>> objects = t -> List.of(square(300, 100, 0), square(20 + 3 * t, 40, 0));

        assertThat(shown(track(kind, 1, 30, objects), objects)).containsExactly(Set.of(1));
    }

    @Test
    void aCountedObjectThatIsLostBesideAnotherDoesNotGoOnAsHalfOfThat() {
        IntFunction<List<FrameObject>> objects =
                t -> t < 10 ? List.of(square(100 + t, 50, 0), square(100 + t, 63, 0)) : List.of(square(100 + t, 50, 0));

        assertThat(track(Kind.INDIVIDUALS, 2, 60, objects))
                .filteredOn(track -> track.span().end() > 30)
                .singleElement()
                .satisfies(
                        track -> assertThat(track.masks().get(40).mask().area()).isEqualTo(SIDE * SIDE));
    }

    @ParameterizedTest
    @EnumSource
    void identicalObjectsAreMarkedAsDoubtfulOnlyWhereTheyCross(Kind kind) {
        IntFunction<List<FrameObject>> objects = t -> {
            FrameObject front = square(100 + 3 * t, 50, 0);
            FrameObject behind = square(220 - 3 * t, 50, 0);
            return Stream.of(front, behind.with(behind.mask().without(front.mask())), square(20 + 3 * t, 150, 0))
                    .filter(object -> object.mask().area() > 0)
                    .toList();
        };

        assertThat(track(kind, 0, 41, objects))
                .map(TrackerTest::doubts)
                .filteredOn(frames -> !frames.isEmpty())
                .hasSize(2)
                .allSatisfy(frames -> assertThat(frames).allMatch(frame -> Math.abs(frame - 20) <= 2));
    }

    @Test
    void appearanceOverrulesMotionAtEveryCrossingOfALongRecording() {
        // They meet and turn back every 50 frames, which looks as if they passed each other.
        IntFunction<List<FrameObject>> objects = t -> {
            int away = 5 * Math.abs(t % 50 - 25);
            FrameObject front = square(200 - away, 50, 0);
            FrameObject behind = square(200 + away, 54, 0.4);
            return List.of(front, behind.with(behind.mask().without(front.mask())));
        };
        IntFunction<List<FrameObject>> apart = t -> Math.abs(t % 50 - 25) > 2 ? objects.apply(t) : List.of();

        assertThat(shown(track(Kind.INDIVIDUALS, 2, 3000, objects), apart))
                .containsExactlyInAnyOrder(Set.of(0), Set.of(1));
    }
}
