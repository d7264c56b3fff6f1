package io.flowcut.activities.label;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.testing.FakeVideo;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.testing.TinyModels;
import io.flowcut.workflows.config.FeaturesConfig;
import io.flowcut.workflows.config.FlowConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Settings;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlannerTest {
    @ParameterizedTest
    @CsvSource({
        "raft-onnx, vit-onnx, true, false",
        "raft-onnx, shipped-dinov2, false, true",
        "raft-onnx, flowcut, false, true",
        "dis, vit-onnx, false, false"
    })
    void onlyThePapersFormulasGetTheFlowOfANetworkForwardAloneAndAsItIs(
            String flow, String features, boolean forwardOnly, boolean refined, @TempDir Path cache) {
        PipelineConfig config = Settings.with(
                PipelineConfig.DEFAULT,
                Map.of(
                        "flow",
                        new FlowConfig(flow, 1, 432),
                        "features",
                        new FeaturesConfig(features, "auto", /* flowImage= */ false)));
        try (ModelRuntime runtime = new ModelRuntime(TinyModels.create(cache), "cpu", 1);
                Storage storage = new LocalStorage(new MemoryStore())) {
            VideoKeys keys = VideoWork.of(
                            new FakeVideo(4).info(),
                            config,
                            Networks.of(runtime, Architectures.TRAINABLE, storage.files()))
                    .keys();

            assertThat(keys.pairing().forwardOnly()).isEqualTo(forwardOnly);
            assertThat(keys.estimator().contains("variational")).isEqualTo(refined);
        }
    }
}
