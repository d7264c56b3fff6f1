package io.flowcut.activities.propose.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.architecture.Texture;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.workflows.video.FrameRange;
import java.util.List;
import java.util.NavigableSet;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class StagedPredictionTest {
    private static final Texture SCENE = new Texture(400, 128);

    private static StagedPrediction.Frame frame(int index, RgbImage image, Supplier<Tensor> tokens) {
        return new StagedPrediction.Frame(index, image, image, tokens);
    }

    /** A frame of 8x16 tokens in a pan of half a token a frame. Each token says in which column of the scene it lies. */
    private static StagedPrediction.Frame panned(int index) {
        float[] tokens = new float[8 * 16 * 2];
        for (int i = 0; i < 8 * 16; i++) {
            tokens[2 * i] = i % 16 + index / 2f;
            tokens[2 * i + 1] = 1;
        }
        return frame(index, SCENE.part(8 * index, 0, 256, 128, false), () -> new Tensor(new long[] {8, 16, 2}, tokens));
    }

    private static StagedPrediction.Frame black(int index) {
        return frame(
                index,
                new RgbImage(256, 128, new byte[3 * 256 * 128]),
                panned(15).tokens());
    }

    @Test
    void tokensFollowTheFlowAndDoNotCrossACut() {
        StagedPrediction.Frame between = frame(1, panned(1).image(), black(1).tokens());
        for (StagedPrediction.Frame after : List.of(panned(3), black(3))) {
            float[] tokens = StagedPrediction.tokens(new StagedPrediction.Input(panned(0), between, after))
                    .values();

            int middle = 2 * (4 * 16 + 8);
            assertThat(tokens[middle] / tokens[middle + 1]).isCloseTo(8.5f, within(0.1f));
        }
    }

    @Test
    void aFrameThatIsLikeNeitherKeyFrameGetsItsOwnTokens() {
        Tensor tokens = StagedPrediction.tokens(new StagedPrediction.Input(black(0), panned(1), black(3)));

        assertThat(tokens.values()).isEqualTo(panned(1).tokens().get().values());
    }

    @Test
    void keyFramesSpanAVideoOfAnyLength() {
        assertThat(StagedPrediction.keyFrames(new FrameRange(16, 32), 40, frame -> frame / 24.0, 8))
                .containsExactly(16, 19, 22, 25, 28, 31);
        assertThat(StagedPrediction.keyFrames(new FrameRange(0, 3), 3, frame -> frame, 8))
                .containsExactly(0, 1, 2);
        assertThat(StagedPrediction.keyFrames(new FrameRange(16, 17), 17, frame -> frame, 8))
                .containsExactly(16);
    }

    @Test
    void keyFramesDoNotDependOnTheLengthOfChunks() {
        NavigableSet<Integer> whole = StagedPrediction.keyFrames(new FrameRange(0, 70), 70, frame -> frame / 30.0, 8);
        for (int first = 0; first < 70; first += 5) {
            NavigableSet<Integer> own =
                    StagedPrediction.keyFrames(new FrameRange(first, first + 5), 70, frame -> frame / 30.0, 8);
            for (int frame = first; frame < first + 5; frame++) {
                assertThat(own.floor(frame)).isEqualTo(whole.floor(frame));
                assertThat(own.ceiling(frame)).isEqualTo(whole.ceiling(frame));
            }
        }
    }
}
