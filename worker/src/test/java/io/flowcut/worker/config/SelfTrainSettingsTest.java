package io.flowcut.worker.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.TrainingConfig;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SelfTrainSettingsTest {

    private static FlowCutConfig ofCommand(String... assignments) {
        return SelfTrainSettings.load(
                defaults -> new ConfigLoader(Map.of()).load(defaults, Optional.empty(), List.of(assignments)));
    }

    @Test
    void theDefaultsConfirmPseudoLabelsWithARequestThatEveryReleaseReads() {
        assertThat(ofCommand().assembly().confirm()).isTrue();
        assertThat(SelfTrainSettings.asRequest(ofCommand())).isEmpty();
        assertThat(ofCommand("prompts.learn=true").assembly().confirm()).isFalse();
        assertThat(ofCommand("assembly.confirm=false")).isEqualTo(FlowCutConfig.DEFAULT);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "training.steps=3000",
                "assembly.confirm=false",
                "assembly.valShare=0.1 rounds.mirroredCopy=false rounds.minScore=0",
                "network.backbone=scene training.steps=100 training.patience=0"
            })
    void aWorkerGetsWhatTheUserSetEvenWhereThatIsTheDefaultOfASingleStage(String assignments) {
        FlowCutConfig asked = ofCommand(assignments.split(" "));
        Map<String, Object> request = SelfTrainSettings.asRequest(asked);

        assertThat(SelfTrainSettings.load(defaults -> ConfigLoader.ofRequest(
                        defaults, request, PipelineConfig.DEFAULT, AssemblyConfig.DEFAULT, TrainingConfig.DEFAULT)))
                .isEqualTo(asked);
    }
}
