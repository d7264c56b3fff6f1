package io.flowcut.worker.review;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SuspectsTest {
    private static final int FRAMES = 40;
    private static final IntUnaryOperator RIGHTWARDS = frame -> 40 + 2 * frame;
    private static final IntUnaryOperator LEFTWARDS = frame -> 120 - 2 * frame;

    private static Track track(int id, IntUnaryOperator left, IntPredicate seen) {
        return new Track(
                id,
                0.9,
                IntStream.range(0, FRAMES)
                        .filter(seen)
                        .mapToObj(frame -> new TrackMask(
                                frame, Rle.full(12, 24).placed(left.applyAsInt(frame), 30, 200, 100), 0.9))
                        .toList());
    }

    private static List<String> suspects(List<Integer> shots, List<FrameRange> complete, Track... tracks) {
        return Suspects.of(new Suspects.Scene(200, 100, LabelledFrames.all(FRAMES), shots), List.of(tracks), complete)
                .stream()
                .map(one -> one.frame() + ": " + one.why())
                .toList();
    }

    private static List<String> suspects(Track... tracks) {
        return suspects(List.of(0), List.of(), tracks);
    }

    @Test
    void objectsThatPassEachOtherAreSuspectOnlyWhenTheirTracksTurnBack() {
        assertThat(suspects(
                        track(1, RIGHTWARDS, frame -> true), track(2, LEFTWARDS, frame -> Math.abs(frame - 20) > 2)))
                .isEmpty();
        assertThat(suspects(
                        track(1, frame -> (frame < 20 ? RIGHTWARDS : LEFTWARDS).applyAsInt(frame), frame -> true),
                        track(2, frame -> (frame < 20 ? LEFTWARDS : RIGHTWARDS).applyAsInt(frame), frame -> true)))
                .containsExactly("20: tracks 1 and 2 may be swapped");
    }

    private static Track doubtedInTheMiddle(Track track) {
        return new Track(
                track.id(),
                track.score(),
                track.masks().stream()
                        .map(mask -> Math.abs(mask.frame() - 20) < 3 ? mask.doubted() : mask)
                        .toList());
    }

    @Test
    void aCrossingThatTheTrackerDoubtsComesFirst() {
        assertThat(suspects(
                        doubtedInTheMiddle(track(1, RIGHTWARDS, frame -> true)),
                        doubtedInTheMiddle(track(2, LEFTWARDS, frame -> true)),
                        track(3, frame -> frame < 10 ? 150 : 165, frame -> true)))
                .containsExactly("22: tracks 1 and 2 cross, and may be swapped", "10: track 3 jumps");
    }

    @Test
    void aLinkThatTheTrackerDoubtsIsOfferedWithoutANeighbourToo() {
        assertThat(suspects(doubtedInTheMiddle(track(1, RIGHTWARDS, frame -> true))))
                .containsExactly("22: track 1 may switch to another object here");
    }

    @Test
    void aTrackThatJumpsOrGoesOnUnderAnotherNumberIsALikelySwitch() {
        assertThat(suspects(track(1, frame -> frame < 10 ? 40 : 90, frame -> true)))
                .containsExactly("10: track 1 jumps");
        assertThat(suspects(track(1, RIGHTWARDS, frame -> frame < 15), track(2, RIGHTWARDS, frame -> frame >= 25)))
                .containsExactly("25: tracks 1 and 2 may be one object");
    }

    @Test
    void anObjectThatVanishesInTheOpenIsLikelyMissedButNotAtACutOrInCompleteFrames() {
        Track lost = track(1, RIGHTWARDS, frame -> frame < 10 || (frame >= 15 && frame < 30));
        assertThat(suspects(lost))
                .containsExactlyInAnyOrder("12: track 1 has no mask in 5 frames", "30: track 1 is lost here");
        assertThat(suspects(List.of(0, 30), List.of(new FrameRange(0, 20)), lost))
                .isEmpty();
    }
}
