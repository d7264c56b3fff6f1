package io.flowcut.activities.evaluation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.flowcut.activities.assembly.VideoEvidence;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoSource;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ModelCheckTest {

    private static final int FRAMES = 20;
    private static final ArtifactRef ANY = new ArtifactRef("", "", "0".repeat(64), 0);
    private static final VideoResult VIDEO = new VideoResult(
            new VideoInfo(new VideoSource("v", "v", Optional.empty()), ANY.sha256(), FRAMES, 100, 100, ANY, List.of()),
            ANY,
            ANY,
            ANY,
            0,
            0,
            0,
            List.of(),
            List.of(0),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());

    private static final Rle OBJECT = square(20, 10);
    private static final Rle DOUBTFUL = square(40, 10);
    private static final Rle REFUTED = square(60, 10);

    private static Rle square(int left, int side) {
        return Rle.ofBox(new Box(left, 40, side, side), 100, 100);
    }

    private static Track track(int id, int first, int end, IntFunction<Rle> masks) {
        return new Track(
                id,
                0.9,
                IntStream.range(first, end)
                        .mapToObj(t -> new TrackMask(t, masks.apply(t), 0.9))
                        .toList());
    }

    private static double score(boolean exhaustive, Rle... predicted) {
        List<VideoEvidence.Frame> frames = IntStream.range(5, 10)
                .mapToObj(t -> new VideoEvidence.Frame(t, exhaustive, List.of(DOUBTFUL), List.of(REFUTED)))
                .toList();
        ModelCheck check = new ModelCheck();
        check.add(
                new VideoEvidence.Window(frames, List.of(track(1, 5, 10, t -> OBJECT))),
                Stream.of(predicted).map(mask -> track(1, 0, FRAMES, t -> mask)).toList(),
                VIDEO);
        return check.score();
    }

    private static double steadiness(Track... tracks) {
        return new Steadiness()
                .add(List.of(tracks), VIDEO, new FrameRange(0, FRAMES))
                .value();
    }

    @Test
    void aPredictionCostsNothingOnADoubtfulLabelAndMostOnARefutedOne() {
        assertThat(score(true, OBJECT, DOUBTFUL)).isEqualTo(1);
        assertThat(score(false, OBJECT, square(80, 10))).isEqualTo(1);
        assertThat(score(true, OBJECT, square(80, 10))).isCloseTo(2 / 3.0, within(1e-9));
        assertThat(score(false, OBJECT, REFUTED)).isEqualTo(0.5);
        assertThat(score(false)).isZero();
    }

    @Test
    void flickerAndFragmentsAreUnsteadyButLeavingAndDividingAreNot() {
        Track first = track(1, 0, 10, t -> OBJECT);
        Track second = track(2, 10, FRAMES, t -> OBJECT);

        assertThat(steadiness(track(1, 0, FRAMES, t -> square(20, t % 2 == 0 ? 10 : 5))))
                .isLessThan(0.4);
        assertThat(steadiness(first, second)).isLessThan(0.7);
        assertThat(steadiness(first, second.childOf(1))).isEqualTo(1);
        assertThat(steadiness(track(1, 0, 10, t -> square(9 - t, 10)))).isEqualTo(1);
    }
}
