package io.flowcut.activities.corrections;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.corrections.TrackEdits.Finder;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.FrameRange;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Corrections from one round of learning to the next. */
class OpenTracksTest {
    private static final int FRAMES = 30;

    private Corrections corrections = Corrections.NONE;

    private static Rle square(int left) {
        return Rle.ofBox(new Box(left, 2, 10, 10), 96, 16);
    }

    private static Track track(int id, int first, int end, IntUnaryOperator left) {
        return new Track(
                id,
                0.5,
                IntStream.range(first, end)
                        .mapToObj(frame -> new TrackMask(frame, square(left.applyAsInt(frame)), 0.5))
                        .toList());
    }

    private static Track at(int id, int left) {
        return track(id, 0, FRAMES, frame -> left);
    }

    private void edit(List<Track> found, Consumer<TrackEdits> edit) {
        TrackEdits edits =
                new TrackEdits(found, corrections, List.of(), found.isEmpty() ? Finder.OTHER : Finder.TRAINED_MODEL);
        edit.accept(edits);
        corrections = Json.own(Json.bytes(edits.corrections()), Corrections.class);
    }

    private static List<Integer> places(Track track) {
        return track.masks().stream()
                .map(mask -> mask.mask().box().left())
                .distinct()
                .toList();
    }

    private List<Integer> taughtFrames() {
        return corrections.taught().tracks().stream()
                .flatMap(one -> one.track().masks().stream())
                .map(TrackMask::frame)
                .toList();
    }

    @Test
    void anObjectThatWasMarkedInOneFrameGoesOnAsTheModelsTrackUnderItsNumberAndClass() {
        edit(List.of(), edits -> {
            edits.name(edits.add(Map.of(5, square(0))), "fish");
            edits.add(Map.of(5, square(30)));
            edits.markComplete(new FrameRange(5, 6));
            // The first one again, and one that the model will miss.
            edits.add(Map.of(20, square(0)));
            edits.add(Map.of(20, square(80)));
        });

        assertThat(corrections.apply(List.of(at(1, 31), at(2, 60), at(3, 1))))
                .extracting(Track::id, Track::className, track -> track.masks().size(), OpenTracksTest::places)
                .containsExactly(
                        tuple(1, "fish", FRAMES, List.of(1, 0)),
                        tuple(2, "object", FRAMES, List.of(31, 30)),
                        tuple(4, "object", 1, List.of(80)),
                        tuple(5, "object", FRAMES, List.of(60)));
    }

    @Test
    void namingAcceptingAndFixingLeaveTheOtherMasksToTheNextModelAndDoNotTeachThem() {
        List<Track> first = List.of(at(1, 3), at(2, 33), at(3, 63));
        edit(first, edits -> {
            edits.name(1, "fish");
            edits.accept(2);
            edits.fixMasks(3, Map.of(7, square(60)));
        });
        assertThat(corrections.apply(first))
                .extracting(OpenTracksTest::places)
                .containsExactly(List.of(3), List.of(33), List.of(63, 60));
        assertThat(taughtFrames()).containsExactly(0, 0, 7);

        assertThat(corrections.apply(List.of(at(1, 60), at(2, 0), at(3, 30))))
                .extracting(Track::id, Track::className, OpenTracksTest::places)
                .containsExactly(
                        tuple(1, "fish", List.of(3, 0)),
                        tuple(2, "object", List.of(33, 30)),
                        tuple(3, "object", List.of(60)));
    }

    private static final List<Track> SWITCHED = List.of(
            track(1, 0, FRAMES, frame -> frame < 10 ? 0 : 30), track(2, 0, FRAMES, frame -> frame < 10 ? 30 : 0));

    @Test
    void aCompleteFrameKeepsItsMasksButNotAnIdentitySwitchBeforeIt() {
        edit(List.of(), edits -> List.of(0, 30).forEach(left -> edits.add(Map.of(0, square(left)))));
        edit(SWITCHED, edits -> edits.markComplete(new FrameRange(20, 21)));
        assertThat(taughtFrames()).containsExactly(0, 20, 0, 20);

        assertThat(corrections.apply(List.of(at(1, 31), at(2, 1))))
                .extracting(OpenTracksTest::places)
                .containsExactly(List.of(0, 1), List.of(30, 31));
    }

    @Test
    void masksOfTwoClassesAreNeverOneTrack() {
        edit(List.of(), edits -> {
            edits.name(edits.add(Map.of(0, square(0))), "black");
            edits.name(edits.add(Map.of(20, square(30))), "white");
        });
        assertThat(corrections.apply(SWITCHED.subList(0, 1)))
                .extracting(Track::className, OpenTracksTest::places)
                .containsExactly(tuple("black", List.of(0, 30)), tuple("white", List.of(30)));
    }

    @Test
    void aSwapOutlastsTheNextModelAndItsMasksAreNeitherTaughtNorNegative() {
        edit(SWITCHED, edits -> edits.swap(List.of(1, 2), 10));
        assertThat(corrections.apply(List.of(at(1, 31), at(2, 1))))
                .extracting(OpenTracksTest::places)
                .containsExactly(List.of(0), List.of(30));
        assertThat(taughtFrames()).isEmpty();
        assertThat(corrections.taught().deleted()).isEmpty();
    }

    @Test
    void onlyJunkIsANegativeExampleAndNoDeletionTakesAnObjectOfTheNextModelAlong() {
        List<Track> first = List.of(at(1, 2), track(2, 4, 6, frame -> 30), at(3, 60));
        edit(first, edits -> {
            List.of(1, 2, 3).forEach(edits::delete);
            edits.add(Map.of(0, square(0)));
            edits.delete(edits.add(Map.of(0, square(80))));
        });
        assertThat(corrections.apply(first)).extracting(OpenTracksTest::places).containsExactly(List.of(0));
        assertThat(corrections.deleted())
                .containsExactly(first.get(1).masks(), first.get(2).masks());

        assertThat(corrections.apply(List.of(at(1, 1), at(2, 30), at(3, 61), at(4, 80))))
                .extracting(
                        track -> places(track).get(0), track -> track.masks().size())
                .containsExactly(tuple(0, FRAMES), tuple(30, FRAMES - 2), tuple(80, FRAMES));
    }

    @Test
    void markingAnObjectAgainReplacesTheModelsMaskOfIt() {
        TrackEdits edits = new TrackEdits(List.of(at(1, 0), at(2, 30)), corrections, List.of(), Finder.TRAINED_MODEL);
        assertThat(edits.markedAgain(3, square(34))).contains(2);
        assertThat(edits.markedAgain(3, square(38))).isEmpty();
    }
}
