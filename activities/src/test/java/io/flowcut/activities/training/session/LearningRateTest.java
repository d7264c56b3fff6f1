package io.flowcut.activities.training.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.flowcut.workflows.config.TrainingLoopConfig;
import org.junit.jupiter.api.Test;

class LearningRateTest {
    private static double rate(String schedule, long step) {
        TrainingLoopConfig all = TrainingLoopConfig.DEFAULT;
        TrainingLoopConfig loop = new TrainingLoopConfig(
                110,
                all.batch(),
                all.accumulation(),
                0.1,
                all.backboneRate(),
                all.weightDecay(),
                10,
                schedule,
                all.clipNorm(),
                all.precision(),
                all.device(),
                all.seed(),
                all.clipFrames(),
                all.checkpointSteps(),
                all.validationSteps(),
                all.patience(),
                all.logSteps(),
                all.lossPoints(),
                0);
        return DjlTrainingSession.rate(loop, step);
    }

    @Test
    void growsDuringTheWarmup() {
        for (String schedule : new String[] {"constant", "cosine", "step"}) {
            assertThat(rate(schedule, 0)).isCloseTo(0.01, within(1e-12));
            assertThat(rate(schedule, 4)).isCloseTo(0.05, within(1e-12));
            assertThat(rate(schedule, 10)).isCloseTo(0.1, within(1e-12));
        }
    }

    @Test
    void fallsAsTheScheduleSays() {
        assertThat(rate("constant", 109)).isEqualTo(0.1);
        assertThat(rate("cosine", 60)).isCloseTo(0.05, within(1e-12));
        assertThat(rate("cosine", 110)).isCloseTo(0, within(1e-12));
        assertThat(rate("cosine", 500)).isCloseTo(0, within(1e-12));
        assertThat(rate("step", 98)).isEqualTo(0.1);
        assertThat(rate("step", 99)).isCloseTo(0.01, within(1e-12));
    }
}
