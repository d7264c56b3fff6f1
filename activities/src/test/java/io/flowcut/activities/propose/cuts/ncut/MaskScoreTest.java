package io.flowcut.activities.propose.cuts.ncut;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.flowcut.activities.propose.cuts.features.FrameFeatures;
import org.junit.jupiter.api.Test;

class MaskScoreTest {
    /** Token 0 and 1 are along x, 2 along y, 3 at 60 degrees between x and y: all affinities are cosines of these. */
    private static final float[] DIRECTIONS = {1, 0, 1, 0, 0, 1, 0.5f, (float) Math.sqrt(0.75)};

    private static MaskScore score(FrameFeatures frame) {
        return new MaskScore(frame, TokenFeatures.of(frame, 0.5));
    }

    @Test
    void contrastIsTheDifferenceOfMeanAffinities() {
        FrameFeatures frame = new FrameFeatures(1, 4, DIRECTIONS, DIRECTIONS, new float[4]);
        byte[] mask = {0, 0, 1, 1};
        byte[] none = new byte[4];
        // Inside: (1 + 1 + 2 cos 30) / 4; across: (0 + 0 + 0.5 + 0.5) / 4.
        double expected = ((2 + 2 * Math.sqrt(0.75)) / 4 - 0.25) / 0.4;
        assertThat(expected).isGreaterThan(1);
        assertThat(score(frame).contrast(mask, none)).isEqualTo(1);
        byte[] middle = {0, 1, 1, 0};
        // Inside: (1 + 1 + 0) / 4; across: (1 + 0.5 + 0 + cos 30) / 4.
        assertThat(score(frame).contrast(middle, none)).isZero();
        byte[] first = {1, 0, 0, 0};
        // Inside: 1; across: (1 + 0 + 0.5) / 3 with all, (0.5 + 1) / 2 without the covered token.
        assertThat(score(frame).contrast(first, none)).isEqualTo(1);
        assertThat(score(frame).contrast(first, new byte[] {0, 0, 1, 0})).isCloseTo(0.25 / 0.4, within(1e-6));
        byte[] all = {1, 1, 1, 1};
        assertThat(score(frame).contrast(all, none)).isZero();
    }

    @Test
    void contrastIsOfTheWholeComponent() {
        FrameFeatures frame = new FrameFeatures(1, 4, DIRECTIONS, DIRECTIONS, new float[4]);
        byte[] covered = {1, 0, 0, 0};
        byte[] component = {1, 1, 0, 0};
        // Inside 1; across (0 + 0.5) / 2.
        assertThat(score(frame).contrast(component, covered)).isEqualTo(1);
        assertThat(score(frame).contrast(component, new byte[] {1, 0, 1, 0})).isEqualTo(1);
    }

    @Test
    void motionInsideCountsAgainstHalfOfThatInTheRing() {
        int side = 9;
        float[] motion = new float[side * side];
        byte[] mask = new byte[side * side];
        for (int i = 0; i < mask.length; i++) {
            int reach = Math.max(Math.abs(i % side - 4), Math.abs(i / side - 4));
            mask[i] = (byte) (reach == 0 ? 1 : 0);
            // The neighbours of the mask, and what is beyond the ring, do not matter.
            motion[i] = reach == 0 ? 0.75f : reach == 2 ? 0.5f : reach == 3 ? 0.25f : 1;
        }
        FrameFeatures frame = new FrameFeatures(side, side, new float[side * side], new float[side * side], motion);
        // 16 tokens at a distance of 2 and 24 at one of 3.
        double ring = (16 * 0.5 + 24 * 0.25) / 40;
        assertThat(score(frame).motionContrast(mask)).isCloseTo(0.75 - 0.5 * ring, within(1e-12));
    }

    @Test
    void ringStopsAtTheBorderOfTheImage() {
        FrameFeatures frame =
                new FrameFeatures(2, 3, new float[6], new float[6], new float[] {1, 0.5f, 0.25f, 0, 0.5f, 0.75f});
        byte[] mask = {1, 0, 0, 0, 0, 0};
        assertThat(score(frame).motionContrast(mask)).isCloseTo(0.75, within(1e-12));
    }

    @Test
    void scoreIsTheGeometricMeanWithMotionTwice() {
        // Contrast 1, a cut value of one half, motion of a quarter.
        float[] motion = {0.25f, 0, 0, 0};
        byte[] mask = {1, 0, 0, 0};
        byte[] none = new byte[4];
        float[] unlike = {1, 0, 0, 1, 0, 1, 0, 1};
        FrameFeatures moving = new FrameFeatures(1, 4, unlike, unlike, motion);
        assertThat(score(moving).of(mask, mask, none, 0.5)).isCloseTo(Math.pow(0.25 * 0.25 * 0.5, 0.25), within(1e-12));
        assertThat(score(new FrameFeatures(1, 4, unlike, unlike, new float[4])).of(mask, mask, none, 0.5))
                .isZero();
        FrameFeatures withoutFlow = new FrameFeatures(1, 4, unlike, new float[8], motion);
        assertThat(score(withoutFlow).of(mask, mask, none, 0.5)).isCloseTo(Math.sqrt(0.5), within(1e-12));
        assertThat(score(withoutFlow).of(mask, mask, none, 1.5)).isZero();
    }
}
