package io.flowcut.activities.doubts;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.FixedConfig;
import io.flowcut.workflows.config.OutlineConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RemedyTest {
    private static String advice(Method method, Cause cause, PipelineConfig config) {
        VideoSource source = new VideoSource("v", "file:/v", Optional.empty());
        ArtifactRef index = new ArtifactRef("file:/index", "application/json", "0".repeat(64), 0);
        return method.advice(
                cause, Remedy.inUse(new VideoInfo(source, "0".repeat(64), 9, 64, 64, index, List.of()), config));
    }

    @Test
    void whatIsInUseIsNoAdvice() {
        PipelineConfig best = Settings.with(PipelineConfig.DEFAULT, Map.of("outline", new OutlineConfig("sam")));
        PipelineConfig counted = PipelineConfig.DEFAULT.with(Settings.with(FixedConfig.DEFAULT, Map.of("count", 2)));

        assertThat(advice(Method.MOTION, Cause.LOW_SCORES, PipelineConfig.DEFAULT))
                .endsWith("try --preset best, --detector, or --prompts");
        assertThat(advice(Method.MOTION, Cause.LOW_SCORES, best)).endsWith("try --detector, or --prompts");
        assertThat(advice(Method.SUBTRACTION, Cause.SHORT_TRACKS, counted)).endsWith("try --learn-from");
    }
}
