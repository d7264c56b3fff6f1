package io.flowcut.activities.segment.sam;

import static io.flowcut.activities.segment.sam.Rectangles.SIDE;
import static io.flowcut.activities.segment.sam.Rectangles.drawn;
import static io.flowcut.activities.segment.sam.Rectangles.proposal;
import static io.flowcut.activities.segment.sam.Rectangles.rectangle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.models.sam2.Prompt;
import io.flowcut.activities.models.sam2.Proposal;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.FrameRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;

class ClicksTest {
    private static final Rle RIDER = rectangle(2, 2, 110, 40);
    private static final Rle HORSE = rectangle(2, 40, 110, 110);
    private static final Rle BOTH = rectangle(2, 2, 110, 110);
    private static final Click ON_RIDER = new Click(0.5f, 0.2f, true);

    private final Crops crops = new Crops(SIDE, SIDE, SamQuality.FAST);

    /** Gives the same proposals for every prompt, and sees the horse in some frames. */
    private record Answers(List<Proposal> proposals, IntPredicate seen) implements Segmenter {
        @Override
        public int logits() {
            return SIDE;
        }

        @Override
        public List<Proposal> propose(Crop crop, Prompt prompt) {
            return proposals;
        }

        @Override
        public List<Proposal> follow(List<FollowQuery> queries) {
            return queries.stream()
                    .map(query -> proposal(seen.test(query.crop().frame()) ? HORSE : HORSE.without(HORSE), 1))
                    .toList();
        }
    }

    private Rle chosen(Click click, Optional<Rle> earlier, int choice) {
        List<Proposal> proposals = List.of(proposal(RIDER, 0.95f), proposal(HORSE, 0.9f), proposal(BOTH, 0.92f));
        return new ClickChoice(new Answers(proposals, frame -> true), SIDE, SIDE)
                .first(0, List.of(click), List.of(), earlier, choice)
                .orElseThrow()
                .mask();
    }

    @Test
    void aClickMeansTheWholeObjectAndItsAlternativeIsThePart() {
        assertThat(chosen(ON_RIDER, Optional.empty(), 0)).isEqualTo(BOTH);
        assertThat(chosen(ON_RIDER, Optional.empty(), 1)).isEqualTo(RIDER);
    }

    @Test
    void aBoxMeansTheAnswerThatFillsItFromWhicheverCornerItIsDrawn() {
        List<Proposal> proposals = List.of(proposal(RIDER, 0.95f), proposal(HORSE, 0.9f), proposal(BOTH, 0.92f));
        ClickChoice choice = new ClickChoice(new Answers(proposals, frame -> true), SIDE, SIDE);
        List<Click> box = List.of(new Click(0.98f, 0.98f, true), new Click(0.02f, 0.35f, true));
        assertThat(choice.first(0, List.of(), box, Optional.empty(), 0)
                        .orElseThrow()
                        .mask())
                .isEqualTo(HORSE);
    }

    @Test
    void oneNegativeClickTakesTheRiderOffAMaskOfBoth() {
        assertThat(chosen(new Click(0.5f, 0.2f, false), Optional.of(BOTH), 0)).isEqualTo(HORSE);
    }

    @Test
    void aStoredAnswerKeepsItsMaskAndHowSureSamWasOfTheRest() throws IOException {
        Proposal answer = proposal(RIDER, 0.9f);
        HORSE.forEachPixel(pixel -> answer.logits()[pixel] = -0.01f - pixel % 7);
        SamMask mask = crops.mask(crops.whole(3), answer);

        SamMask stored = Json.COMPACT
                .readValue(Json.bytes(SoftMask.of(mask, "sam")), SoftMask.class)
                .in(3, crops);

        assertThat(stored.crop()).isEqualTo(mask.crop());
        assertThat(stored.mask()).isEqualTo(RIDER);
        assertThat(stored.proposal().logits()).containsExactly(answer.logits(), within(0.07f));
    }

    @Test
    void onlyAPlainClickLetsPropagationGrowBeyondItsMask() {
        List<Click> click = List.of(ON_RIDER);
        List<Click> two = List.of(ON_RIDER, new Click(0.5f, 0.7f, false));
        assertThat(List.of(
                        new ClickTracker.Clicks(0, click, List.of(), Optional.empty(), 0),
                        new ClickTracker.Clicks(0, two, List.of(), Optional.empty(), 0),
                        new ClickTracker.Clicks(0, List.of(), two, Optional.empty(), 0),
                        new ClickTracker.Clicks(0, click, List.of(), Optional.of(BOTH), 0),
                        new ClickTracker.Clicks(0, click, List.of(), Optional.empty(), 1)))
                .map(ClickTracker.Clicks::leaveExtentOpen)
                .containsExactly(true, false, false, false, false);
    }

    private List<Integer> visited(int from, FrameRange range, IntPredicate seen) {
        SamMask seed = drawn(from, HORSE);
        Propagation propagation =
                new Propagation(ObjectFollower.ofChosen(new Answers(List.of(), seen), crops, seed), seed, range);
        assertThat(propagation.remaining()).isEqualTo(range.size());
        List<Integer> frames = new ArrayList<>();
        while (propagation.remaining() > 0) {
            frames.add(propagation.next().frame());
        }
        return frames;
    }

    @Test
    void aMaskIsCarriedToBothEndsOfItsRangeAlsoThroughAnOcclusion() {
        assertThat(visited(5, new FrameRange(3, 9), frame -> frame != 7)).containsExactly(5, 6, 7, 8, 4, 3);
        assertThat(visited(3, new FrameRange(3, 4), frame -> true)).containsExactly(3);
    }

    @Test
    void anObjectThatHasLeftIsNotLookedForInTheRestOfALongShot() {
        assertThat(visited(500, new FrameRange(0, 1000), frame -> Math.abs(frame - 500) < 2))
                .hasSize(27)
                .allMatch(frame -> Math.abs(frame - 500) <= 13);
    }
}
