package io.flowcut.activities.propose.crowd;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.objects.Embedding;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import org.junit.jupiter.api.Test;

class ResemblanceTest {
    private static FrameObject instance(int left, float... embedding) {
        return new FrameObject(Rle.full(10, 10).placed(left, 0, 100, 10), 0.8)
                .with(null, null, Embedding.of(embedding));
    }

    @Test
    void aStillInstanceCountsOnlyIfItLooksLikeThoseThatMove() {
        Resemblance resemblance = new Resemblance();
        resemblance.confirm(instance(0, 1, 0));
        assertThat(resemblance.rate(instance(50, 0.9f, 0.1f)).score()).isGreaterThan(0.8);
        assertThat(resemblance.rate(instance(50, 0.1f, 0.9f)).score()).isZero();
    }

    @Test
    void aRareKindOfMovingObjectIsNotOutvotedByTheUsualOne() {
        Resemblance resemblance = new Resemblance();
        for (int i = 0; i < 200; i++) {
            resemblance.confirm(i < 5 ? instance(0, 0, 1) : instance(0, 1, 0));
        }
        assertThat(resemblance.rate(instance(50, 0, 1)).score()).isGreaterThan(0.8);
    }

    @Test
    void nothingCountsWhereMotionConfirmsNothing() {
        assertThat(new Resemblance().rate(instance(0, 1, 0)).score()).isZero();
    }
}
