package io.flowcut.activities.models.tokens;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.offset;

import com.google.common.collect.Lists;
import com.google.common.primitives.Floats;
import io.flowcut.activities.objects.Embedding;
import java.util.List;
import org.junit.jupiter.api.Test;

class DistinctionTest {
    @Test
    void whatAllTokensHaveInCommonIsTakenAway() {
        assertThat(Distinction.ofAppearance(new float[] {10, 1, 10, -1, 10, 0, 10, 0}, 4))
                .containsExactly(new float[] {0, 1, 0, -1, 0, 0, 0, 0}, offset(1e-6f));
    }

    @Test
    void tokensAreAlikeIfBothAreStillOrBothMoveTheSameWay() {
        float[] features =
                Distinction.ofMotion(new float[] {0, 0, 1, 1, 1}, new float[] {0, 0, 9, 9, 3, 0, 3, 0, -3, 0});
        List<Embedding> tokens = Lists.partition(Floats.asList(features), features.length / 5).stream()
                .map(one -> new Embedding(Floats.toArray(one)))
                .toList();

        assertThat(tokens.get(0).similarity(tokens.get(1))).isCloseTo(1, offset(1e-5));
        assertThat(tokens.stream().mapToDouble(tokens.get(2)::similarity).toArray())
                .containsExactly(new double[] {0, 0, 1, 1, Math.exp(-2)}, offset(0.01));
    }
}
