package io.flowcut.activities.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.step.StepRecords;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.testing.FakeVideo;
import io.flowcut.workflows.config.FeaturesConfig;
import io.flowcut.workflows.config.FixedConfig;
import io.flowcut.workflows.config.FlowConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FlowStepTest {
    private int estimatorsOpen;

    /** "Flow" from frame a to frame b is the vector (a, b). */
    private final class FakeEstimator implements FlowEstimator {
        FakeEstimator() {
            estimatorsOpen++;
        }

        @Override
        public FlowField estimate(RgbImage from, RgbImage to) {
            return new FlowField(1, 1, new float[] {FakeVideo.index(from), FakeVideo.index(to)});
        }

        @Override
        public String identity() {
            return "fake";
        }

        @Override
        public void close() {
            estimatorsOpen--;
        }
    }

    /** What the flow of each frame leads from and to: "2>4 2>0", forward first; "-" for none. */
    private List<String> pairs(FakeVideo video, int first, int end, FramePairing pairing) {
        FrameRange chunk = new FrameRange(first, end);
        FlowStep step = new FlowStep(video.info(), chunk, pairing, video.open(), FakeEstimator::new);
        List<String> pairs = StepRecords.of(step, chunk).stream()
                .map(FlowCodec::decode)
                .map(flow -> side(flow.forward()) + " " + side(flow.backward()))
                .toList();
        assertThat(video.stillOpen()).isZero();
        assertThat(estimatorsOpen).isZero();
        return pairs;
    }

    private List<String> pairs(FakeVideo video, int first, int end, int stride) {
        return pairs(video, first, end, new FramePairing(video.info().frames(), stride, false));
    }

    private static String side(Optional<FlowField> field) {
        return field.map(flow -> (int) flow.vectors()[0] + ">" + (int) flow.vectors()[1])
                .orElse("-");
    }

    @Test
    void estimatesBothSidesOfEachFrameDecodingEachFrameOnce() {
        FakeVideo video = new FakeVideo(8);
        assertThat(pairs(video, 2, 8, 2))
                .containsExactly("2>4 2>0", "3>5 3>1", "4>6 4>2", "5>7 5>3", "6>7 6>4", "- 7>5");
        assertThat(video.decoded()).containsExactly(0, 1, 2, 3, 4, 5, 6, 7);
    }

    @Test
    void estimatesTheLaterSideAloneWhereTheOtherIsDerived() {
        FramePairing forward = new FramePairing(4, 1, true);
        assertThat(pairs(new FakeVideo(4), 1, 4, forward)).containsExactly("1>2 -", "2>3 -", "- 3>2");
    }

    @Test
    void chunksGiveTheSameFlowAsTheWholeVideo() {
        FakeVideo video = new FakeVideo(9);
        List<String> whole = pairs(video, 0, 9, 1);
        List<String> chunks = new ArrayList<>(pairs(video, 0, 4, 1));
        chunks.addAll(pairs(video, 4, 9, 1));
        assertThat(whole).hasSize(9).startsWith("0>1 -").endsWith("- 8>7");
        assertThat(chunks).isEqualTo(whole);
    }

    @Test
    void theOnlyFrameOfAVideoHasNoFlow() {
        assertThat(pairs(new FakeVideo(1), 0, 1, 1)).containsExactly("- -");
    }

    private static PipelineConfig with(FlowConfig flow, FeaturesConfig features) {
        PipelineConfig c = PipelineConfig.DEFAULT;
        return new PipelineConfig(
                c.chunk(),
                flow,
                features,
                c.ncut(),
                c.crf(),
                c.matching(),
                c.prediction(),
                c.dataset(),
                c.outline(),
                c.footage(),
                c.classes(),
                c.instances(),
                c.detector(),
                c.prompts(),
                FixedConfig.DEFAULT);
    }

    @Test
    void theKeyTellsApartWhateverGivesOtherFlow() {
        FrameRange chunk = new FrameRange(2, 6);
        PipelineConfig config = PipelineConfig.DEFAULT;
        FakeVideo video = new FakeVideo(8);
        assertThat(List.of(
                                FlowStep.key(video.info(), chunk, config, "dis", false),
                                FlowStep.key(new FakeVideo(9).info(), chunk, config, "dis", false),
                                FlowStep.key(video.info(), new FrameRange(2, 7), config, "dis", false),
                                FlowStep.key(
                                        video.info(),
                                        chunk,
                                        with(new FlowConfig("dis", 2, 854), config.features()),
                                        "dis",
                                        false),
                                FlowStep.key(video.info(), chunk, config, "other", false),
                                FlowStep.key(video.info(), chunk, config, "dis", true))
                        .stream()
                        .map(key -> key.hex())
                        .distinct())
                .hasSize(6);
    }
}
