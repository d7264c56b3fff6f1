package io.flowcut.activities.propose.fixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.models.solo.InstanceNetwork;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.testing.Golden;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
@Tag("extended")
class SecondOpinionTest {
    @ParameterizedTest
    @CsvSource({
        "street/Videos/PETS09-S2L1.mp4,true",
        "campus/Videos/TUD-Campus.mp4,false",
        "subjects/Videos/ball.mp4,false",
        "third/Videos/marple2.mp4,false"
    })
    void aCloseVerdictGoesToSubtractionOnlyWhereItsBlobsAreWholeObjects(String clip, boolean suits) {
        withCamera(clip, (camera, proposer) -> {
            FrameRange video = camera.keys().wholeVideo();
            assertThat(camera.verdict(video)).matches(verdict -> verdict.isClose() && !verdict.suits());
            assertThat(camera.suits(video)).isEqualTo(suits);
            assertThat(proposer.advice(camera.keys(), camera.host(), StepProgress.UNSHOWN)
                            .orElseThrow())
                    .contains("fixed.camera=always");
        });
    }

    @ParameterizedTest
    @CsvSource({
        "subjects/Videos/thermal-person.mp4,false",
        "animals/Videos/flies-close.mp4,true",
        "counted/Videos/mouse-field.mp4,true",
        "footage/spiders.mp4,true"
    })
    void plainObjectsOfUnsteadyAreaGoToSubtractionUnlessNearlyAllBlobsArePieces(String clip, boolean suits) {
        withCamera(clip, (camera, _) -> {
            FrameRange video = camera.keys().wholeVideo();
            assertThat(camera.verdict(video)).matches(verdict -> verdict.hasPlainObjects() && !verdict.isBeyondDoubt());
            assertThat(camera.suits(video)).isEqualTo(suits);
        });
    }

    private static void withCamera(String clip, BiConsumer<FixedCamera, FixedProposer> check) {
        String uri = Golden.shared().resolve("data").resolve(clip).toUri().toString();
        try (Storage storage = new LocalStorage(new MemoryStore())) {
            VideoInfo video = new VideoProber(storage)
                    .probe(new VideoSource("clip", uri, Optional.empty()))
                    .view();
            VideoKeys keys = new VideoKeys(video, PipelineConfig.DEFAULT, "", "", false, /* forwardOnly= */ false);
            Host host = new Host(storage.artifacts(), null, null, view -> VideoIndex.open(view, storage));
            InstanceNetwork network = new InstanceNetwork(Runtimes.CPU, Runtimes.OBJECTNESS);
            check.accept(
                    new FixedCamera(keys, host, network, StepProgress.UNSHOWN),
                    new FixedProposer(PipelineConfig.DEFAULT, network));
        }
    }
}
