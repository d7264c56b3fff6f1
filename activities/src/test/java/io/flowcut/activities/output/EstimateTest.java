package io.flowcut.activities.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.flowcut.activities.output.Estimate.Share;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EstimateTest {
    @Test
    void thePrecisionHasWilsonsInterval() {
        Share share = Share.of(90, 100);
        assertThat(share.low()).isCloseTo(0.8256, within(1e-4));
        assertThat(share.high()).isCloseTo(0.9448, within(1e-4));
        assertThat(new Estimate("2026-01-02", Share.of(10, 10), null, null).sentences())
                .containsExactly("The precision of the tracks is 100% (95% interval 72% to 100%, from 10 tracks).");
    }

    /** Most frames are easy, and a quarter of them miss half of their objects. */
    @Test
    void theIntervalOfMissedObjectsHoldsTheTrueShareAlthoughMissesComeInGroups() {
        Random random = new Random(1);
        double truth = 0.25 * 0.5 + 0.75 * 0.04;
        int runs = 2000;
        int held = 0;
        int heldByIndependentObjects = 0;
        for (int run = 0; run < runs; run++) {
            int[] objects = random.ints(30, 5, 40).toArray();
            int[] missed = IntStream.of(objects)
                    .map(count -> {
                        double chance = random.nextInt(4) == 0 ? 0.5 : 0.04;
                        return (int) random.doubles(count)
                                .filter(one -> one < chance)
                                .count();
                    })
                    .toArray();
            held += holds(Share.ofClusters(missed, objects), truth);
            heldByIndependentObjects += holds(
                    Share.of(IntStream.of(missed).sum(), IntStream.of(objects).sum()), truth);
        }
        assertThat((double) held / runs).isBetween(0.93, 0.98);
        assertThat((double) heldByIndependentObjects / runs).isLessThan(0.6);
    }

    private static int holds(Share share, double truth) {
        return share.low() <= truth && truth <= share.high() ? 1 : 0;
    }
}
