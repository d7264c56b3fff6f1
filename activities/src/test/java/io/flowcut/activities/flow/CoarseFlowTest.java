package io.flowcut.activities.flow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.flowcut.activities.base.step.StepRecords;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.FrameRange;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CoarseFlowTest {
    /** A field that grows from left to right and from top to bottom. */
    private static FlowField smooth(int width, int height) {
        float[] vectors = new float[2 * width * height];
        for (int i = 0; i < width * height; i++) {
            vectors[2 * i] = -40 + 80f * (i % width) / width;
            vectors[2 * i + 1] = 12f * (i / width) / height;
        }
        return new FlowField(width, height, vectors);
    }

    @Test
    void comesBackInCellsOfAnEighthOfAWideImage() {
        FlowField field = smooth(856, 480);
        CoarseFlow.Motion motion =
                CoarseFlow.decode(CoarseFlow.encode(new FlowPair(Optional.of(field), Optional.empty())));
        FlowField cells = motion.flow().forward().orElseThrow();
        assertThat(motion.flow().backward()).isEmpty();
        assertThat(cells.width()).isEqualTo(107);
        assertThat(cells.height()).isEqualTo(60);
        int middle = 107 * 30 + 20;
        assertThat(cells.vectors()[2 * middle]).isCloseTo((-40 + 80 * 20.5f / 107) / 8, within(0.1f));
        assertThat(cells.vectors()[2 * middle + 1]).isCloseTo(12 * 30.5f / 60 / 8, within(0.1f));
    }

    @Test
    void comesBackAsItWasOnASmallImage() {
        for (int[] size : new int[][] {{60, 40}, {1, 1}, {100, 1}}) {
            FlowField field = smooth(size[0], size[1]);
            byte[] record = CoarseFlow.encode(new FlowPair(Optional.empty(), Optional.of(field)));
            FlowField back = CoarseFlow.decode(record).flow().backward().orElseThrow();
            assertThat(back.vectors()).hasSameSizeAs(field.vectors());
            for (int i = 0; i < back.vectors().length; i++) {
                assertThat(back.vectors()[i]).isCloseTo(field.vectors()[i], within(0.13f));
            }
        }
    }

    @Test
    void keepsTheMotionOfTheCamera() {
        FlowField still = new FlowField(200, 100, new float[40_000]);
        float[] vectors = still.vectors().clone();
        for (int i = 0; i < vectors.length; i += 2) {
            vectors[i] = 3.1f;
        }
        FlowField moving = new FlowField(200, 100, vectors);
        CoarseFlow.Motion motion =
                CoarseFlow.decode(CoarseFlow.encode(new FlowPair(Optional.of(moving), Optional.of(still))));
        double[] camera = motion.camera().values();
        assertThat(camera[2] / camera[8]).isCloseTo(3.1 * 107 / 200, within(0.01));
        assertThat(camera[0] / camera[8]).isCloseTo(1, within(1e-3));
        assertThat(motion.flow().backward().orElseThrow().vectors()).containsOnly(0);
    }

    @Test
    void takesWhatIsNoNumberForStandingStill() {
        float[] vectors = new float[40_000];
        Arrays.fill(vectors, Float.NaN);
        byte[] record =
                CoarseFlow.encode(new FlowPair(Optional.empty(), Optional.of(new FlowField(200, 100, vectors))));
        assertThat(CoarseFlow.decode(record).flow().backward().orElseThrow().vectors())
                .containsOnly(0);
    }

    /** Flow over three frames is three steps; at the end of the video, two and one. */
    @Test
    void isTheMotionToTheNextFrameWhateverTheStride() {
        FramePairing pairing = new FramePairing(6, 3, false);
        List<byte[]> full = List.of(9f, 9f, 9f, 6f, 3f).stream()
                .map(dx -> new FlowField(1, 1, new float[] {dx, 0}))
                .map(field -> FlowCodec.encode(new FlowPair(Optional.of(field), Optional.empty())))
                .toList();
        List<byte[]> coarse = StepRecords.of(new CoarseFlow(StepRecords.open(full), pairing), new FrameRange(0, 5));
        assertThat(coarse)
                .allSatisfy(record -> assertThat(CoarseFlow.decode(record)
                                .flow()
                                .forward()
                                .orElseThrow()
                                .vectors()[0])
                        .isEqualTo(3));
    }

    @Test
    void refusesWhatIsNoRecord() {
        byte[] record = CoarseFlow.encode(FlowPair.NONE);
        assertThat(CoarseFlow.decode(record).flow().isEmpty()).isTrue();
        assertThatThrownBy(() -> CoarseFlow.decode(Arrays.copyOf(record, 9))).isInstanceOf(FlowCutException.class);
        assertThatThrownBy(() -> CoarseFlow.decode(new byte[40])).isInstanceOf(FlowCutException.class);
    }
}
