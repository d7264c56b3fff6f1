package io.flowcut.activities.method;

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
    private static String untried(PipelineConfig config, Remedy... remedies) {
        VideoSource source = new VideoSource("v", "file:/v", Optional.empty());
        ArtifactRef index = new ArtifactRef("file:/index", "application/json", "0".repeat(64), 0);
        return Remedy.untried(
                List.of(remedies), new VideoInfo(source, "0".repeat(64), 9, 64, 64, index, List.of()), config);
    }

    @Test
    void whatIsInUseIsNoAdvice() {
        PipelineConfig best = Settings.with(
                PipelineConfig.DEFAULT, Map.of("outline", new OutlineConfig("sam", /* fullQuality= */ false)));
        PipelineConfig counted = PipelineConfig.DEFAULT.with(Settings.with(FixedConfig.DEFAULT, Map.of("count", 2)));

        assertThat(untried(PipelineConfig.DEFAULT, Remedy.SAM, Remedy.DETECTOR, Remedy.PROMPTS))
                .isEqualTo("--preset best, --detector, or --prompts");
        assertThat(untried(best, Remedy.SAM, Remedy.DETECTOR, Remedy.PROMPTS)).isEqualTo("--detector, or --prompts");
        assertThat(untried(counted, Remedy.COUNT)).isEqualTo("correcting them with flowcut review");
    }
}
