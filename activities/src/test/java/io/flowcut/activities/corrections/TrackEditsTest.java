package io.flowcut.activities.corrections;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.corrections.Corrections.CheckedTrack;
import io.flowcut.activities.corrections.TrackEdits.Finder;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackClass;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.FrameRange;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TrackEditsTest {
    private static Rle square(int left) {
        return Rle.encode(BinaryMask.where(64, 16, new Box(left, 2, 10, 10), pixel -> true));
    }

    private static Track track(int id, int left, int first, int end) {
        return new Track(
                id,
                0.5,
                IntStream.range(first, end)
                        .mapToObj(frame -> new TrackMask(frame, square(left), 0.5))
                        .toList());
    }

    private static Corrections edit(List<Track> found, Corrections earlier, Consumer<TrackEdits> edit) {
        TrackEdits edits = new TrackEdits(found, earlier, List.of(), Finder.OTHER);
        edit.accept(edits);
        return edits.corrections();
    }

    private static List<Integer> frames(Track track) {
        return track.masks().stream().map(TrackMask::frame).toList();
    }

    /** The tracks after an edit, each as its number and its parent's, where 1 divides into 2 and 3. */
    private static List<String> family(Consumer<TrackEdits> edit) {
        List<Track> found = List.of(
                track(1, 10, 0, 4),
                track(2, 4, 4, 8).childOf(1),
                track(3, 16, 4, 8).childOf(1),
                track(4, 40, 0, 2));
        return edit(found, Corrections.NONE, edit).apply(found).stream()
                .map(track -> track.id() + "<" + track.parent())
                .toList();
    }

    @Test
    void aDivisionPassesToTheTracksThatHaveItsMasksAfterAnEdit() {
        assertThat(family(edits -> edits.name(2, "cell"))).containsExactly("1<0", "2<1", "3<1", "4<0");
        assertThat(family(edits -> edits.cut(2, 4, 6))).containsExactly("1<0", "2<1", "3<1", "4<0");
        assertThat(family(edits -> edits.split(1, 2))).containsExactly("1<0", "2<5", "3<5", "4<0", "5<0");
        assertThat(family(edits -> edits.join(List.of(4, 1)))).containsExactly("2<4", "3<4", "4<0");
    }

    @Test
    void aParentThatIsDeletedOrGoesOnIsNamedNoMore() {
        assertThat(family(edits -> edits.join(List.of(1, 2)))).containsExactly("1<0", "3<0", "4<0");
        assertThat(family(edits -> {
                    edits.delete(1);
                    edits.add(Map.of(0, square(25)));
                }))
                .containsExactly("1<0", "2<0", "3<0", "4<0");
    }

    @Test
    void onlyATrackWithAParentIsStoredWithOne() {
        Track plain = track(2, 0, 0, 1);
        assertThat(Json.text(plain)).doesNotContain("parent");
        assertThat(List.of(plain, plain.childOf(1)))
                .allSatisfy(track ->
                        assertThat(Json.own(Json.bytes(track), Track.class)).isEqualTo(track));
    }

    @Test
    void aDeletedTrackTakesNoOverlappingOneAlong() {
        List<Track> found = List.of(track(1, 0, 0, 6), track(2, 1, 0, 6));
        assertThat(edit(found, Corrections.NONE, edits -> edits.delete(1)).apply(found))
                .containsExactly(found.get(1));
    }

    @Test
    void anAcceptedTrackCanBeDeletedLaterAndStaysAwayWhenItIsFoundALittleDifferently() {
        List<Track> found = List.of(track(1, 0, 0, 6), track(2, 30, 0, 6));
        Corrections accepted = edit(found, Corrections.NONE, edits -> edits.accept(1));
        assertThat(accepted.apply(found)).extracting(Track::score).containsExactly(1.0, 0.5);

        Corrections deleted = edit(found, accepted, edits -> edits.delete(1));
        List<Track> again = List.of(track(1, 31, 0, 6), track(2, 1, 1, 6));
        assertThat(deleted.apply(again)).containsExactly(again.get(0));
    }

    @Test
    void joiningUnitesSharedFramesAndKeepsTheClassOfAPiece() {
        Track named = new Track(2, 0.5, track(2, 30, 2, 5).masks(), new TrackClass("car", 0.7));
        List<Track> found = List.of(track(1, 0, 0, 3), named);

        List<Track> joined = edit(found, Corrections.NONE, edits -> edits.join(List.of(1, 2)))
                .apply(found);

        assertThat(joined).extracting(Track::id, Track::className).containsExactly(tuple(1, "car"));
        assertThat(joined.get(0).masks())
                .extracting(mask -> mask.mask().area())
                .containsExactly(100L, 100L, 200L, 100L, 100L);
    }

    @Test
    void swappingExchangesTheMasksFromAFrameOnAndLeavesTheClasses() {
        Track car = new Track(1, 0.5, track(1, 0, 0, 4).masks(), new TrackClass("car", 0.7));
        List<Track> found = List.of(car, new Track(2, 0.5, track(2, 30, 1, 6).masks(), new TrackClass("bus", 0.7)));
        List<Track> swapped = edit(found, Corrections.NONE, edits -> edits.swap(List.of(1, 2), 2))
                .apply(found);
        assertThat(swapped).extracting(Track::className).containsExactly("car", "bus");
        assertThat(swapped.get(0).masks())
                .extracting(mask -> mask.mask().box().left())
                .containsExactly(0, 0, 30, 30, 30, 30);
        assertThat(swapped.get(1).masks())
                .extracting(mask -> mask.mask().box().left())
                .containsExactly(30, 0, 0);
    }

    @Test
    void anObjectThatIsTakenOutLeavesNoSliverAndIsKnownByItsMasksAfterwards() {
        List<Track> found = List.of(track(1, 0, 0, 3));
        Map<Integer, Rle> drawn = Map.of(0, square(5), 1, square(1));
        TrackEdits edits = new TrackEdits(found, Corrections.NONE, List.of(), Finder.OTHER);
        assertThat(edits.withExactly(drawn)).isEmpty();
        assertThat(edits.takeOut(1, drawn)).isEqualTo(2);
        assertThat(edits.corrections().apply(found).get(0).masks())
                .extracting(TrackMask::frame, mask -> mask.mask().area())
                .containsExactly(tuple(0, 50L), tuple(2, 100L));
        assertThat(edits.withExactly(drawn)).contains(2);
        assertThat(edits.showing(new TrackMask(1, square(0), 1), 1))
                .as("under another number now")
                .contains(2);
    }

    @Test
    void splittingAndCuttingKeepTheLayersOfCvat() {
        List<Track> found = List.of(track(1, 0, 0, 6));
        Corrections layered = new Corrections(
                List.of(new CheckedTrack(found.get(0), "dog", Map.of(1, 2, 4, 3))), List.of(), Set.of());

        Corrections split = edit(found, layered, edits -> edits.split(1, 3));
        Corrections cut = edit(found, split, edits -> edits.cut(2, 5, 9));

        assertThat(cut.apply(found))
                .extracting(TrackEditsTest::frames)
                .containsExactly(List.of(0, 1, 2), List.of(3, 4));
        assertThat(cut.tracks())
                .extracting(CheckedTrack::category, CheckedTrack::layers)
                .containsExactly(tuple("dog", Map.of(1, 2)), tuple("dog", Map.of(4, 3)));
    }

    @Test
    void aDrawnObjectLeavesTheTrackBelowItWholeAndFixingChangesOnlyItsFrames() {
        List<Track> found = List.of(track(1, 0, 0, 3));
        Rle nothing = square(0).without(square(0));
        Corrections added = edit(found, Corrections.NONE, edits -> edits.add(Map.of(0, square(1), 1, square(1))));
        assertThat(added.apply(found).get(0).masks())
                .extracting(mask -> mask.mask().area())
                .containsExactly(100L, 100L, 100L);
        assertThat(added.apply(found).get(1).masks())
                .extracting(TrackMask::mask)
                .containsOnly(square(1));
        assertThat(edit(found, added, edits -> edits.delete(2)).apply(found)).isEqualTo(found);

        Corrections fixed = edit(found, added, edits -> edits.fixMasks(1, Map.of(1, square(40), 2, nothing)));
        assertThat(fixed.apply(found).get(0).masks())
                .extracting(TrackMask::mask)
                .containsExactly(square(0), square(40));
    }

    @Test
    void aRiderOverlapsAMotorbikeThatWasAcceptedOrDrawnAfterHim() {
        Rle rider = Rle.encode(BinaryMask.where(64, 16, new Box(2, 2, 4, 4), pixel -> true));
        Track motorbike = track(1, 0, 0, 1);

        Corrections accepted = edit(List.of(motorbike), Corrections.NONE, edits -> {
            edits.accept(1);
            edits.add(Map.of(0, rider));
        });
        Corrections drawn = edit(List.of(), Corrections.NONE, edits -> {
            edits.add(Map.of(0, rider));
            edits.add(Map.of(0, square(0)));
        });

        for (List<Track> labels : List.of(accepted.apply(List.of(motorbike)), drawn.apply(List.of()))) {
            assertThat(labels)
                    .extracting(track -> track.masks().get(0).mask())
                    .containsExactlyInAnyOrder(rider, square(0));
        }
    }

    private static Track sampled(Track track, int first, int step) {
        return new Track(
                track.id(),
                track.score(),
                track.masks().stream()
                        .filter(mask -> mask.frame() % step == first)
                        .toList());
    }

    @Test
    void anObjectThatWasCheckedInSomeFramesIsNoBackgroundInOthersThatAreLabelledLater() {
        Track whole = track(1, 0, 0, 12);

        Corrections everySecond = edit(List.of(sampled(whole, 0, 2)), Corrections.NONE, edits -> {
            edits.name(1, "dog");
            edits.cut(1, 8, 12);
        });
        Corrections inARegion = edit(List.of(track(1, 0, 0, 4)), Corrections.NONE, edits -> edits.name(1, "dog"));

        assertThat(everySecond.apply(List.of(whole)))
                .extracting(TrackEditsTest::frames, Track::className, Track::score)
                .containsExactly(tuple(List.of(0, 2, 4, 6), "dog", 1.0), tuple(List.of(1, 3, 5, 7), "dog", 0.5));
        assertThat(inARegion.apply(List.of(whole)))
                .extracting(Track::span, Track::className)
                .containsExactly(tuple(new FrameRange(0, 4), "dog"), tuple(new FrameRange(4, 12), "dog"));
    }

    @Test
    void aDeletedTrackStaysAwayAtAnyOtherRate() {
        Track whole = track(1, 0, 0, 24);

        Corrections deleted = edit(List.of(sampled(whole, 0, 3)), Corrections.NONE, edits -> edits.delete(1));

        for (Track again : List.of(whole, sampled(whole, 0, 4), sampled(whole, 1, 3))) {
            assertThat(deleted.apply(List.of(again))).isEmpty();
        }
    }

    @Test
    void whatCannotBeDoneNamesTheTrack() {
        TrackEdits edits = new TrackEdits(List.of(track(1, 0, 2, 5)), Corrections.NONE, List.of(), Finder.OTHER);
        assertThatThrownBy(() -> edits.accept(7)).hasMessage("track 7: there is none");
        assertThatThrownBy(() -> edits.split(1, 2))
                .hasMessageContaining("track 1: it must be visible both before and after");
        assertThatThrownBy(() -> edits.cut(1, 0, 2)).hasMessage("track 1: it has no mask in these frames");
        assertThatThrownBy(() -> edits.join(List.of(1, 1))).hasMessageContaining("two or more tracks");
    }

    @Test
    void restoringATrackTakesBackEveryKindOfEditAndLeavesOtherCorrectionsAlone() {
        List<Track> found = List.of(track(1, 0, 0, 8), track(2, 15, 0, 8), track(3, 30, 0, 8), track(4, 45, 0, 8));
        Corrections others = edit(found, Corrections.NONE, edits -> {
            edits.name(3, "box");
            edits.delete(4);
        });
        List<Consumer<TrackEdits>> kinds = List.of(
                edits -> edits.name(1, "cell"),
                edits -> edits.join(List.of(1, 2)),
                edits -> edits.split(1, 7),
                edits -> edits.swap(List.of(1, 2), 7),
                edits -> edits.cut(1, 1, 8),
                edits -> edits.fixMasks(1, Map.of(2, square(2), 3, square(3))));

        for (Consumer<TrackEdits> kind : kinds) {
            Corrections saved = Json.own(Json.bytes(edit(found, others, kind)), Corrections.class);
            assertThat(edit(found, saved, edits -> edits.restore(List.of(1))).apply(found))
                    .isEqualTo(others.apply(found));
        }
    }

    @Test
    void deletedTracksComeBackWithoutThoseThatWereJoinedAndTheirFramesAreNoLongerComplete() {
        List<Track> found = List.of(track(1, 0, 0, 8), track(2, 15, 0, 8), track(3, 30, 0, 3));
        TrackEdits edits = new TrackEdits(found, Corrections.NONE, List.of(new FrameRange(0, 8)), Finder.OTHER);
        edits.join(List.of(1, 2));
        edits.delete(3);

        edits.restoreDeleted();

        assertThat(edits.corrections().apply(found)).hasSize(2).contains(found.get(2));
        assertThat(edits.complete()).containsExactly(new FrameRange(3, 8));
    }

    @Test
    void aSmallTrackThatWasDrawnInsideADeletedOneIsRestoredApartFromIt() {
        List<Track> found = List.of(track(1, 0, 0, 2));
        Rle inside = Rle.ofBox(new Box(2, 4, 3, 3), 64, 16);
        Corrections saved = edit(found, Corrections.NONE, edits -> {
            edits.add(Map.of(0, inside, 1, inside));
            edits.delete(1);
        });

        assertThat(edit(found, saved, edits -> edits.restore(List.of(2))).apply(found))
                .isEmpty();
        assertThat(edit(found, saved, TrackEdits::restoreDeleted).merge(found))
                .hasSize(2)
                .contains(found.get(0));
    }
}
