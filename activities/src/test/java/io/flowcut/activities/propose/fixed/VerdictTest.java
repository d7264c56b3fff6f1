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
        assertThat(of(0.31, 0.16, 0.049).suitsByItself()).isFalse();
    }

    @Test
    void someClutterIsForgivenWhereBothTheAreasAndTheNumberOfTheObjectsAreSteady() {
        Verdict robotsInNoise = new Verdict(7, 0.97, 0.26, 0.2, 0.08, 0);

        assertThat(robotsInNoise.suits()).isFalse();
        assertThat(robotsInNoise.isClose()).isTrue();
        assertThat(robotsInNoise.suitsByItself()).isTrue();
        assertThat(new Verdict(7, 0.97, 0.26, 0.2, 0.08, 0.1).suitsByItself()).isFalse();
        assertThat(new Verdict(7, 0.97, 0.26, 0.2, 0.25, 0).suitsByItself()).isFalse();
        assertThat(new Verdict(7, 0.5, 0.26, 0.2, 0.08, 0).suitsByItself()).isFalse();
    }

    @Test
    void objectsOfOneColourOfASteadyAreaOrOfASteadyNumberNeedNone() {
        assertThat(of(0.02, 0.18, 0.09).suitsByItself()).isTrue();
        assertThat(of(0.26, 0.08, 0.09).suitsByItself()).isTrue();
        assertThat(of(0.26, 0.3, 0).suitsByItself()).isTrue();
    }
}
