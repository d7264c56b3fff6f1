package io.flowcut.activities.shots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.step.StepRecords;
import io.flowcut.activities.flow.FlowCodec;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.flow.FramePairing;
import io.flowcut.activities.testing.FakeVideo;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TokensStepTest {
    /** Stands for a frame that is not there. */
    private static final int NONE = -1;

    private final FakeVideo video = new FakeVideo(12);

    private static TokensStep step(FakeVideo source, FrameRange chunk, int stride, byte[] flow) {
        FramePairing pairing = new FramePairing(source.info().frames(), stride, false);
        List<byte[]> records = Collections.nCopies(chunk.size(), flow);
        return new TokensStep(
                source.info(), chunk, pairing, source.open(), StepRecords.open(records), Optional.empty());
    }

    /** For each frame of a chunk its index and those of the frames before and after it. */
    private static List<List<Integer>> read(FakeVideo source, int first, int end, int stride) {
        List<List<Integer>> read = new ArrayList<>();
        try (TokensStep step = step(source, new FrameRange(first, end), stride, new byte[1])) {
            for (int frame = first; frame < end; frame++) {
                TokensStep.Input input = step.read(frame);
                read.add(List.of(FakeVideo.index(input.frame().image()), index(input.previous()), index(input.next())));
            }
        }
        assertThat(source.stillOpen()).isZero();
        return read;
    }

    private static int index(Optional<TokensStep.ScaledFrame> image) {
        return image.map(TokensStep.ScaledFrame::image).map(FakeVideo::index).orElse(NONE);
    }

    @Test
    void givesEachFrameItsNeighboursDecodingEachFrameOnce() {
        assertThat(read(video, 4, 8, 1))
                .containsExactly(List.of(4, 3, 5), List.of(5, 4, 6), List.of(6, 5, 7), List.of(7, 6, 8));
        assertThat(video.decoded()).containsExactly(3, 4, 5, 6, 7, 8);
    }

    @Test
    void theEndsOfAVideoHaveOneSide() {
        assertThat(read(video, 0, 4, 1).get(0)).containsExactly(0, NONE, 1);
        assertThat(read(video, 8, 12, 1).get(3)).containsExactly(11, 10, NONE);
        assertThat(read(new FakeVideo(1), 0, 1, 1).get(0)).containsExactly(0, NONE, NONE);
    }

    @Test
    void followsTheStrideOfTheFlow() {
        List<List<Integer>> read = read(video, 7, 12, 3);
        assertThat(read.get(0)).containsExactly(7, 4, 10);
        assertThat(read.get(3)).containsExactly(10, 7, 11);
        assertThat(read.get(4)).containsExactly(11, 8, NONE);
        assertThat(video.decoded()).containsExactly(4, 5, 6, 7, 8, 9, 10, 11);
    }

    @Test
    void refusesFlowOfAnotherVideo() {
        // The last frame of a video has no forward flow, but frame 3 of 12 has a next one.
        FlowField back = new FlowField(1, 1, new float[2]);
        byte[] last = FlowCodec.encode(new FlowPair(Optional.empty(), Optional.of(back)));
        try (TokensStep step = step(video, new FrameRange(3, 4), 1, last)) {
            List<TokensStep.Input> inputs = List.of(step.read(3));
            assertThatThrownBy(() -> step.compute(inputs)).hasMessageContaining("come together");
        }
        assertThat(video.stillOpen()).isZero();
    }
}
