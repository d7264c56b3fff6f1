package io.flowcut.activities.instances.sam;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.mask.BinaryMask;
import io.flowcut.activities.mask.Box;
import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.models.sam2.Prompt;
import io.flowcut.activities.models.sam2.Proposal;
import io.flowcut.activities.natives.NativeLibraries;
import io.flowcut.activities.video.PlaneFilter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class MaskPromptsTest {
    private static final int SIDE = MaskPrompts.SIDE;

    @BeforeAll
    static void loadLibraries() {
        NativeLibraries.load();
    }

    static Rle rectangle(int left, int top, int right, int bottom) {
        BinaryMask mask = BinaryMask.empty(SIDE, SIDE);
        for (int y = top; y < bottom; y++) {
            for (int x = left; x < right; x++) {
                mask.pixels()[y * SIDE + x] = 1;
            }
        }
        return Rle.encode(mask);
    }

    @Test
    void pointsLieInsideTheMaskAndApart() {
        try (PlaneFilter filter = new PlaneFilter()) {
            List<Prompt> prompts = new MaskPrompts(rectangle(10, 60, 110, 100)).prompts(filter);
            assertThat(prompts).extracting(prompt -> prompt.labels().length).containsExactly(1, 3, 5);
            assertThat(prompts.get(2).points()).endsWith(4 * 10, 4 * 60, 4 * 110, 4 * 100);
            assertThat(prompts.get(2).labels()).endsWith(Prompt.ON, Prompt.TOP_LEFT, Prompt.BOTTOM_RIGHT);
            Prompt prompt = prompts.get(1);
            assertThat(prompt.labels()).containsExactly(Prompt.ON, Prompt.ON, Prompt.ON);
            float[] points = prompt.points();
            for (int i = 0; i < points.length; i += 2) {
                assertThat(points[i]).isBetween(4 * 10f, 4 * 110f);
                assertThat(points[i + 1]).isBetween(4 * 60f, 4 * 100f);
                for (int k = 0; k < i; k += 2) {
                    assertThat(Math.hypot(points[i] - points[k], points[i + 1] - points[k + 1]))
                            .isGreaterThan(4 * 20);
                }
            }
        }
    }

    @Test
    void aMaskThatSamCannotSeeIsNotAskedFor() {
        try (PlaneFilter filter = new PlaneFilter()) {
            assertThat(new MaskPrompts(rectangle(0, 0, 0, 0)).prompts(filter)).isEmpty();
        }
    }

    /** What SAM may have meant: masks, and how sure it is of each. */
    static List<Proposal> proposal(float[] scores, Rle... answers) {
        List<Proposal> proposals = new ArrayList<>();
        for (int k = 0; k < answers.length; k++) {
            float[] logits = new float[SIDE * SIDE];
            Arrays.fill(logits, -5);
            answers[k].forEachPixel(pixel -> logits[pixel] = 5);
            proposals.add(new Proposal(logits, scores[k], 1, new float[0]));
        }
        return proposals;
    }

    /** A drawing of a frame that is as large as a plane of SAM's. */
    static SamMask drawn(int frame, Rle outline) {
        return new SamMask(
                new Crop(frame, new Box(0, 0, SIDE, SIDE)),
                proposal(new float[] {1}, outline).get(0),
                SIDE,
                SIDE);
    }

    private static Rle answer(Rle mask, List<Proposal> proposals) {
        return Rle.encode(BinaryMask.likely(
                new MaskPrompts(mask).answer(proposals).orElseThrow().logits(), SIDE, SIDE));
    }

    @Test
    void whatMovesAsOneIsOneThoughSamIsALittleSurerOfAPart() {
        Rle rider = rectangle(40, 20, 100, 55);
        Rle withBicycle = rectangle(40, 20, 100, 90);
        assertThat(answer(rectangle(40, 20, 100, 95), proposal(new float[] {0.95f, 0.9f}, rider, withBicycle)))
                .isEqualTo(withBicycle);
    }

    @Test
    void aCarLosesItsSmokeWhereSamIsSureOfTheCarAlone() {
        Rle car = rectangle(20, 20, 60, 50);
        Rle withSmoke = rectangle(20, 20, 100, 50);
        assertThat(answer(withSmoke, proposal(new float[] {0.97f, 0.6f}, car, withSmoke)))
                .isEqualTo(car);
    }

    @Test
    void theGroundBehindAMaskIsNoAnswer() {
        List<Proposal> ground = proposal(new float[] {1}, rectangle(0, 0, SIDE, SIDE));
        assertThat(new MaskPrompts(rectangle(20, 20, 40, 40)).answer(ground)).isEmpty();
    }
}
