package io.flowcut.activities.propose.fixed;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class VerdictTest {
    private static Verdict of(double mixture, double unsteadiness, double turnover) {
        return new Verdict(10, 0.97, 0.12, mixture, unsteadiness, turnover);
    }

    @Test
    void manyColouredObjectsThatPassOnlyNarrowlyNeedTheConfirmationOfTheNetwork() {
        Verdict players = of(0.23, 0.18, 0.06);

        assertThat(players.suits()).isTrue();
        assertThat(players.suitsByItself()).isFalse();
    }

    @Test
    void objectsOfOneColourOfASteadyAreaOrOfASteadyNumberNeedNone() {
        assertThat(of(0.02, 0.18, 0.09).suitsByItself()).isTrue();
        assertThat(of(0.26, 0.08, 0.09).suitsByItself()).isTrue();
        assertThat(of(0.26, 0.3, 0).suitsByItself()).isTrue();
    }
}
