package io.flowcut.activities.models.solo;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ObjectLikenessTest {
    private static final float[] TOKENS = {1, 0, 0.9f, 0.1f, 0, 1, 0, 1, 0.1f, 1};

    @Test
    void anObjectThatTheLabelsMissLooksLikeTheLabelledOne() {
        double[] likeness = ObjectLikeness.of(TOKENS, new float[] {1, 0, 0, 0, 0});
        assertThat(likeness[1]).isGreaterThan(0.8);
        assertThat(likeness[2]).isNegative();
    }

    @Test
    void withoutLabelsNothingLooksLikeAnObject() {
        assertThat(ObjectLikeness.of(TOKENS, new float[5])).containsOnly(0);
    }
}
