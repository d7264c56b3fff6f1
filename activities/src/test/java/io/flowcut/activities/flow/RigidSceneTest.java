package io.flowcut.activities.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.flow.RigidScene.Match;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Random;
import java.util.function.DoubleSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RigidSceneTest {
    private final Random random = new Random(1);

    /** Points as a camera sees them that drives forward and turns a little, each of which also moves by itself. */
    private List<Match> seen(int count, DoubleSupplier depth, double across, double forward) {
        return Stream.generate(() -> {
                    double x = 100 * random.nextDouble() - 50;
                    double y = 10 + 20 * random.nextDouble();
                    y *= across == 0 && forward == 0 && random.nextBoolean() ? -1 : 1;
                    double z = depth.getAsDouble();
                    double growth = z / (z - 0.5 + forward);
                    double noise = 0.03 * random.nextGaussian();
                    return new Match((float) x + 53, (float) y + 30, (float) (x * growth + across + 54 + noise), (float)
                            (y * growth + 30 + noise));
                })
                .limit(count)
                .toList();
    }

    private RigidScene street() {
        return RigidScene.of(seen(600, () -> 5 + 40 * random.nextDouble(), 0, 0))
                .orElseThrow();
    }

    @Test
    void aNearPostStaysOnItsEpipolarLinesThoughItLeavesTheHomography() {
        assertThat(street().departure(seen(50, () -> 5, 0, 0))).isLessThan(1.5);
    }

    @Test
    void aNearPostOutrunsTheBackgroundAndAVehicleAheadDoesNot() {
        assertThat(street().outrunning(seen(50, () -> 5, 0, 0))).isGreaterThan(0.3);
        assertThat(street().outrunning(seen(50, () -> 5, 0, 0.5))).isLessThan(0.1);
    }

    @Test
    void whatCrossesTheStreetLeavesThem() {
        assertThat(street().departure(seen(50, () -> 20, 3, 0))).isGreaterThan(4);
    }

    @Test
    void whatComesAlongThemFarFasterThanTheSceneMovesToo() {
        assertThat(street().departure(seen(50, () -> 8, 0, -2.5))).isGreaterThan(4);
    }

    @Test
    void beforeAStillCameraAnyMotionCountsWhateverItsDirection() {
        List<Match> ground = seen(300, () -> 1, 0, 0).stream()
                .map(one -> new Match(one.x(), one.y(), one.x(), one.y()))
                .toList();
        RigidScene scene = RigidScene.of(ground).orElseThrow();

        assertThat(scene.departure(List.of(new Match(20, 20, 20, 20)))).isLessThan(0.1);
        for (double angle = 0; angle < 6; angle += 0.2) {
            Match step = new Match(20, 20, (float) (20 + Math.cos(angle)), (float) (20 + Math.sin(angle)));
            assertThat(scene.departure(List.of(step))).isGreaterThan(4);
        }
    }

    @Test
    void onePointLessInTheBackgroundHardlyChangesADeparture() {
        List<Match> background = seen(600, () -> 30 + 15 * random.nextDouble(), 0, 0);
        List<Match> post = seen(50, () -> 20, 0.2, 0);

        DoubleSummaryStatistics departures = IntStream.range(0, 10)
                .mapToObj(skipped ->
                        RigidScene.of(background.subList(skipped, 600)).orElseThrow())
                .mapToDouble(scene -> scene.departure(post))
                .summaryStatistics();

        assertThat(departures.getMax()).isLessThan(1.1 * departures.getMin());
    }

    @Test
    void aFewPointsTellNothing() {
        assertThat(RigidScene.of(seen(10, () -> 9, 0, 0))).isEmpty();
    }
}
