package io.flowcut.activities.models.mask2former;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import ai.djl.Device;
import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.DataType;
import ai.djl.ndarray.types.Shape;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.trained.ClipFrames;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.models.trained.ClipSource.TrainingClip;
import io.flowcut.activities.models.trained.MaskLoss;
import io.flowcut.activities.testing.Runtimes;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SetLossTest {
    /** Three queries of one clip; the first stands for the only object. */
    private static float classLoss(NDManager manager, BitSet unknown, float second) {
        NDArray logits = manager.create(new float[] {2, 0, second, 0, -1, 0}, new Shape(1, 3, 2));
        List<ClipMatcher.Pair> pairs = List.of(new ClipMatcher.Pair(0, 0, 0));
        return classification(logits, new ClipMatcher.Matches(pairs, unknown)).getFloat();
    }

    static NDArray classification(NDArray logits, ClipMatcher.Matches matches) {
        NDArray weights = new Pass(logits.getManager(), DataType.FLOAT32)
                .constant(SetLoss.classWeights(logits.getShape(), matches));
        return SetLoss.classification(logits, weights, matches.pairs().size());
    }

    @ParameterizedTest
    @ValueSource(bytes = {0, TrainingClip.DOUBTFUL, TrainingClip.REFUTED})
    void aQueryIsSparedOnADoubtfulLabelButNeitherOnARefutedOneNorInACompleteClip(byte mark) {
        try (NDManager manager = new Engines(1).load(Engines.PYTORCH).newBaseManager(Device.cpu())) {
            // Two sure queries, of the left and of the right half; only the left one has a label.
            float[] left = new float[64];
            float[] logits = new float[128];
            byte[] marks = new byte[64];
            for (int i = 0; i < 64; i++) {
                left[i] = i % 8 < 4 ? 1 : 0;
                marks[i] = i % 8 < 4 ? 0 : mark;
                logits[i] = 10 * left[i] - 5;
                logits[64 + i] = i % 8 > 4 ? 5 : -5;
            }
            NDArray classes = manager.create(new float[] {3, 0, 3, 0}, new Shape(1, 2, 2));
            NDArray masks = manager.create(logits, new Shape(1, 1, 2, 8, 8));
            for (boolean complete : List.of(false, true)) {
                ClipFrames frames = new ClipFrames(new byte[3 * 64], new byte[0]);
                TrainingClip clip = new TrainingClip(
                        1, 8, 8, frames, List.of(new ClipSource.ObjectLabel("left", 1)), new byte[64], complete, marks);
                Pass pass = new Pass(manager, DataType.FLOAT32);
                NDArray points = pass.constant(PointSampler.random(new SplittableRandom(1), 1, 200));
                BitSet spared = new ClipMatcher(true)
                        .match(
                                pass,
                                List.of(new ClipMatcher.Prediction(classes, masks, points)),
                                List.of(clip),
                                manager.create(left, new Shape(1, 1, 8, 8)))
                        .get(0)
                        .unknown();
                assertThat(spared.get(1)).isEqualTo(mark == 0 ? !complete : mark == TrainingClip.DOUBTFUL);
            }
        }
    }

    @Test
    void aQueryThatFoundWhatNoLabelCoversIsNotToldThatItIsWrong() {
        try (NDManager manager = new Engines(1).load(Engines.PYTORCH).newBaseManager(Device.cpu())) {
            // Sure of the labelled half, sure of the other one, unsure of the other one.
            NDArray probabilities = manager.create(new float[] {0.9f, 0.9f, 0.2f}, new Shape(1, 3));
            NDArray logits = manager.create(new float[] {5, 5, -5, -5, -5, -5, 5, 5, -5, -5, 5, 5}, new Shape(1, 3, 4));
            NDArray labels = manager.create(new float[] {1, 1, 0, 0}, new Shape(1, 4));
            float[] uncovered =
                    ClipMatcher.uncovered(probabilities, logits, labels).toFloatArray();
            assertThat(uncovered[0]).isNotPositive();
            assertThat(uncovered[1]).isPositive();
            assertThat(uncovered[2]).isNotPositive();

            BitSet second = BitSet.valueOf(new long[] {2});
            assertThat(classLoss(manager, second, 3)).isEqualTo(classLoss(manager, second, -3));
            assertThat(classLoss(manager, new BitSet(), 3)).isGreaterThan(classLoss(manager, new BitSet(), -3));
        }
    }

    @Test
    void thePublishedLossSumsTheMaskTermsOverTheFramesOfAClip() {
        try (NDManager manager = Runtimes.pyTorch().newManager()) {
            var output = new VideoMaskNetwork.NetworkOutput(
                    new NDList(manager.zeros(new Shape(1, 2, 2))), new NDList(manager.zeros(new Shape(1, 3, 2, 8, 8))));
            TrainingClip clip = new TrainingClip(
                    3,
                    8,
                    8,
                    new ClipFrames(new byte[9 * 64], new byte[0]),
                    List.of(new ClipSource.ObjectLabel("any", 1)),
                    new byte[3 * 64],
                    false);
            for (boolean published : List.of(false, true)) {
                MaskLoss.Terms terms = new SetLoss(16, published)
                        .of(new Pass(manager, DataType.FLOAT32), output, List.of(clip), new SplittableRandom(1));

                assertThat((double) terms.layers().getFloat(1, 0))
                        .isCloseTo((published ? 3 : 1) * 5 * Math.log(2), within(1e-4));
            }
        }
    }
}
