package io.flowcut.workflows;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.workflows.assembly.AssemblyRequest;
import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.config.DatasetConfig;
import io.flowcut.workflows.config.FixedConfig;
import io.flowcut.workflows.config.NcutConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.config.TrainingLoopConfig;
import io.flowcut.workflows.dataset.DatasetCheckpoint;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.testing.LabellingWorkers;
import io.flowcut.workflows.training.TrainingRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WorkflowIdsTest {
    private static final PipelineConfig CONFIG = PipelineConfig.DEFAULT;

    private static DatasetRequest request(String name, String manifestUri, char digit, PipelineConfig config) {
        ArtifactRef manifest = new ArtifactRef(
                manifestUri, "application/jsonl", String.valueOf(digit).repeat(64), 10);
        return new DatasetRequest(
                name, manifest, 3, config, "file:/out", false, Optional.empty(), "", 0, Optional.empty());
    }

    /** Otherwise a command would start a second job beside the one that the release has begun. */
    @Test
    void jobsHaveTheIdsThatTheLastReleaseGivesThem() {
        TrainingLoopConfig firstRecipe =
                Settings.with(TrainingLoopConfig.DEFAULT, Map.of("recipe", 0, "steps", 3000, "batch", 8));
        ArtifactRef manifest = new ArtifactRef("", "", "0".repeat(64), 0);
        assertThat(List.of(
                        WorkflowIds.dataset(new DatasetRequest(
                                "a b",
                                manifest,
                                2,
                                CONFIG,
                                "file:/out/",
                                false,
                                Optional.empty(),
                                "",
                                0,
                                Optional.empty())),
                        WorkflowIds.assembly(
                                new AssemblyRequest("a b", List.of("file:/in/"), AssemblyConfig.DEFAULT, "file:/out/")),
                        WorkflowIds.training(new TrainingRequest(
                                "a b",
                                "file:/in/",
                                "file:/out/",
                                Settings.with(TrainingConfig.DEFAULT, Map.of("loop", firstRecipe)),
                                Optional.empty(),
                                false,
                                Optional.empty(),
                                Optional.empty())),
                        WorkflowIds.selfTraining("a b", List.of("/in"), "file:/out/", Map.of("training.steps", 5))))
                .containsExactly(
                        "flowcut-a-b-237c2ab7ade4683e",
                        "flowcut-assembly-a-b-ad75e78c0c6becdc",
                        "flowcut-training-a-b-ea1cd54f0da493de",
                        "flowcut-self-training-a-b-a369569a1ed08072");
    }

    @Test
    void theSameRequestIsTheSameJob() {
        DatasetRequest request = request("clips", "file:/a", '1', CONFIG);
        String id = WorkflowIds.dataset(request);

        assertThat(id).matches("flowcut-clips-[0-9a-f]{16}");
        assertThat(WorkflowIds.dataset(request("clips", "s3://elsewhere/a", '1', CONFIG)))
                .isEqualTo(id);
        assertThat(WorkflowIds.dataset(request.resumingFrom(new DatasetCheckpoint(
                        5,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        1,
                        2,
                        List.of(),
                        0,
                        0,
                        GpuUse.NONE,
                        false))))
                .isEqualTo(id);
        assertThat(WorkflowIds.video(id, "v1")).isEqualTo(id + "/v1");
    }

    @Test
    void everyPartOfTheRequestCounts() {
        String id = WorkflowIds.dataset(request("clips", "file:/a", '1', CONFIG));
        NcutConfig ncut = CONFIG.ncut();
        PipelineConfig changed = new PipelineConfig(
                CONFIG.chunk(),
                CONFIG.flow(),
                CONFIG.features(),
                new NcutConfig(ncut.alpha(), 0.25, ncut.eps(), ncut.maxMasks(), ncut.minArea()),
                CONFIG.crf(),
                CONFIG.matching(),
                CONFIG.prediction(),
                CONFIG.dataset(),
                CONFIG.outline(),
                CONFIG.footage(),
                CONFIG.classes(),
                CONFIG.instances(),
                CONFIG.detector(),
                CONFIG.prompts(),
                FixedConfig.DEFAULT);

        assertThat(WorkflowIds.dataset(request("clips", "file:/a", '2', CONFIG)))
                .isNotEqualTo(id);
        assertThat(WorkflowIds.dataset(request("clips", "file:/a", '1', changed)))
                .isNotEqualTo(id);
        assertThat(WorkflowIds.dataset(LabellingWorkers.request(1, DatasetConfig.DEFAULT)))
                .isNotEqualTo(WorkflowIds.dataset(LabellingWorkers.request(2, DatasetConfig.DEFAULT)));
    }

    @Test
    void anyNameMakesAnId() {
        assertThat(WorkflowIds.dataset(request("my clips/".repeat(50), "file:/a", '1', CONFIG)))
                .matches("flowcut-[A-Za-z-]{100}-[0-9a-f]{16}");
    }
}
