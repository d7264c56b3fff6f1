package io.flowcut.activities.evaluation.frames;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class ScorecardTest {
    private static final ScoringRules RULES = new ScoringRules(List.of("car", "person"), true);
    private static final FrameInstance CAR = at(0, "car", 1);
    private static final FrameInstance PERSON = at(20, "person", 1);

    private static FrameInstance at(int left, String name, double score) {
        return FrameInstance.of(left, name, score, Rle.ofBox(new Box(left, 0, 10, 10), 100, 10));
    }

    private static LabelledFrame both(boolean complete) {
        return new LabelledFrame(List.of(CAR, PERSON), List.of(), null, complete);
    }

    /** Each video has six frames with a car and a person, and the same predictions in all of them. */
    private static Scorecard scores(int videos, boolean complete, IntFunction<List<FrameInstance>> predictions) {
        List<VideoScorer.Scored> all = new ArrayList<>();
        for (int video = 0; video < videos; video++) {
            VideoScorer scorer = new VideoScorer(RULES);
            for (int frame = 0; frame < 6; frame++) {
                scorer.add(both(complete), predictions.apply(video));
            }
            all.add(scorer.finish("v" + video, video == 0 ? "gate" : "yard"));
        }
        return new Scorecard(RULES, all);
    }

    @Test
    void onlyCompleteFramesCountFalsePositives() {
        List<FrameInstance> oneTooMany = List.of(at(0, "Car", 0.8), PERSON, at(50, "car", 0.9), at(70, "chair", 1));

        Metrics complete = scores(1, true, _ -> oneTooMany).total();
        assertThat(complete.falsePositives()).isEqualTo(6);
        assertThat(complete.precision()).isCloseTo(2 / 3.0, within(1e-9));
        assertThat(complete.ap()).isCloseTo(0.75, within(1e-9));

        Metrics open = scores(1, false, _ -> oneTooMany).total();
        assertThat(open.falsePositives()).isZero();
        assertThat(open.precision()).isNull();
        assertThat(List.of(open.ap(), open.hota()))
                .allSatisfy(score -> assertThat(score).isCloseTo(1, within(1e-9)));
    }

    @Test
    void anObjectOfTheWrongClassIsConfusedAndOneInAnIgnoredRegionIsNotJudged() {
        LabelledFrame labels =
                new LabelledFrame(List.of(CAR, PERSON), List.of(), Rle.ofBox(new Box(80, 0, 20, 10), 100, 10), true);

        FrameErrors errors =
                new VideoScorer(RULES).add(labels, List.of(at(0, "person", 1), at(50, "car", 1), at(85, "car", 1)));

        assertThat(errors.confused())
                .extracting(FrameErrors.Confusion::labelled)
                .containsExactly(CAR);
        assertThat(errors.missed()).containsExactly(PERSON);
        assertThat(errors.invented()).containsExactly(at(50, "car", 1));
        assertThat(errors.unjudged()).containsExactly(at(85, "car", 1));
    }

    @Test
    void aModelThatIsBetterOnAverageStillLosesItsGroup() {
        Scorecard baseline = scores(8, true, video -> video < 5 ? List.of(CAR, PERSON) : List.of());
        Scorecard model = scores(8, true, video -> video > 0 ? List.of(CAR, PERSON) : List.of());

        Difference difference = Difference.of(baseline, model);

        assertThat(difference.ap()).isPositive();
        assertThat(difference.withinNoise()).isTrue();
        assertThat(difference.losses())
                .extracting(Difference.Loss::text)
                .containsExactly("the group gate (AP50 from 100.0 to 0.0)");
    }

    @Test
    void aGainInEveryVideoIsBeyondTheNoiseButOneVideoCannotTell() {
        IntFunction<Difference> inVideos = videos ->
                Difference.of(scores(videos, true, _ -> List.of(CAR)), scores(videos, true, _ -> List.of(CAR, PERSON)));

        assertThat(inVideos.apply(6).withinNoise()).isFalse();
        assertThat(inVideos.apply(6).losses()).isEmpty();
        assertThat(inVideos.apply(1).interval()).isEmpty();
    }

    @Test
    void classesCountOnlyIfEveryModelHasSome() {
        List<String> labels = List.of("car", "person");

        assertThat(ScoringRules.of(labels, List.of(labels, List.of("car")), true)
                        .classes())
                .isEqualTo(labels);
        assertThat(ScoringRules.of(labels, List.of(labels, List.of("object")), true)
                        .classes())
                .isEmpty();
        assertThat(ScoringRules.of(labels, List.of(List.of("vehicle")), true).classes())
                .isEmpty();
    }
}
