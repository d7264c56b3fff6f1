package io.flowcut.activities.base.step;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.StepStats;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DerivedProgressTest {
    @Test
    void aHostThatIsLostDuringALaterStepLosesAllFramesOfTheFlow() {
        List<StepStats> lost = new ArrayList<>();
        StepProgress heartbeat = new StepProgress() {
            @Override
            public void finished(int frames) {
                throw new AssertionError("a number alone does not say what is lost");
            }

            @Override
            public void done(StepStats soFar) {
                lost.add(soFar.asLost());
            }
        };

        new DerivedProgress(heartbeat, new StepStats("flow", 16, 0, 2)).done(new StepStats("tokens", 3, 0, 1));

        assertThat(GpuUse.of(lost, PipelineConfig.DEFAULT).lost()).isEqualTo(16);
        assertThat(lost).extracting(StepStats::seconds).containsExactly(3.0);
    }
}
