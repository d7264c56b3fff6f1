package io.flowcut.activities.models.solo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import ai.djl.Device;
import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.Shape;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.solo.EncodedSample.Target;
import io.flowcut.activities.models.trained.ClipSource.TrainingClip;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SoloLossTest {
    /** One image of two patches, whose masks have 4x8 pixels. */
    private static float[] terms(float objectness, Target... targets) {
        return terms(objectness, false, Optional.empty(), targets);
    }

    private static float[] terms(float objectness, boolean complete, Optional<Float> boxSide, Target... targets) {
        return terms(objectness, complete, new byte[0], boxSide, targets);
    }

    private static float[] terms(
            float objectness, boolean complete, byte[] marks, Optional<Float> boxSide, Target... targets) {
        return terms(SoloRecipe.CURRENT, objectness, complete, marks, boxSide, targets);
    }

    private static float[] terms(
            SoloRecipe recipe,
            float objectness,
            boolean complete,
            byte[] marks,
            Optional<Float> boxSide,
            Target... targets) {
        try (NDManager manager = new Engines(1).load(Engines.PYTORCH).newBaseManager(Device.cpu())) {
            SoloHead.Output<NDArray> output = new SoloHead.Output<>(
                    manager.create(new float[] {objectness, -30}, new Shape(1, 2, 1)),
                    manager.zeros(new Shape(1, 2, 1)),
                    manager.zeros(new Shape(1, 2, 2)),
                    boxSide.map(side -> new SoloHead.Boxes<>(
                            manager.zeros(new Shape(1, 2, 2)), manager.full(new Shape(1, 2, 2), side))),
                    manager.zeros(new Shape(1, 2, 3)),
                    manager.ones(new Shape(1, 3, 4, 8)));
            EncodedSample sample = new EncodedSample(new byte[0], new float[0], List.of(targets), complete, marks);
            return SoloLoss.of(recipe.loss(), output, List.of(sample), true, new SplittableRandom(0))
                    .layers()
                    .toFloatArray();
        }
    }

    private static Target inFirstPatch(int covered, boolean corrected) {
        byte[] coverage = new byte[32];
        coverage[0] = (byte) covered;
        return new Target(1, corrected ? 1 : 0.9, coverage);
    }

    @Test
    void aCorrectedObjectWeighsFourPseudoLabelsInEveryTerm() {
        float[] pseudo = terms(0, inFirstPatch(16, false));
        float[] corrected = terms(0, inFirstPatch(16, true));
        for (int i = 0; i < pseudo.length; i++) {
            assertThat(corrected[i] / pseudo[i]).isCloseTo(4, within(1e-4f));
        }
    }

    @Test
    void anObjectThatFillsNoPatchIsLearnedByThePatchThatHoldsMostOfIt() {
        assertThat(terms(5, inFirstPatch(1, false))[0]).isLessThan(terms(-5, inFirstPatch(1, false))[0]);
    }

    @Test
    void anImageWithoutObjectsTeachesBackgroundAlone() {
        float[] terms = terms(0);
        assertThat(terms[0]).isPositive();
        assertThat(terms[1] + terms[2]).isZero();
    }

    @Test
    void aConfidentPatchWithoutALabelIsPenalisedOnlyInACompleteFrame() {
        assertThat(terms(3, false, Optional.empty())[0]).isCloseTo(0, within(1e-6f));
        assertThat(terms(3, true, Optional.empty())[0]).isGreaterThan(5);
    }

    @Test
    void theFirstRecipeHasAHigherPenaltyForFalseObjects() {
        byte[] refuted = {TrainingClip.REFUTED, 0};

        assertThat(terms(SoloRecipe.FIRST, 3, true, new byte[0], Optional.empty())[0])
                .isGreaterThan(10);
        assertThat(terms(SoloRecipe.FIRST, 3, false, refuted, Optional.empty())[0])
                .isGreaterThan(10);
    }

    @Test
    void theBoxOfTheLabelCostsLeast() {
        Target target = inFirstPatch(16, false);
        assertThat(terms(5, false, Optional.of(0.25f), target)[0])
                .isLessThan(terms(5, false, Optional.of(0.1f), target)[0])
                .isLessThan(terms(5, false, Optional.of(1f), target)[0]);
    }

    @Test
    void aDoubtfulPatchIsNeverPenalisedAndARefutedOneAlways() {
        assertThat(terms(3, true, new byte[] {TrainingClip.DOUBTFUL, 0}, Optional.empty())[0])
                .isCloseTo(0, within(1e-6f));
        assertThat(terms(3, false, new byte[] {TrainingClip.REFUTED, 0}, Optional.empty())[0])
                .isGreaterThan(5);
    }

    @Test
    void theBackgroundOfACompleteFrameWeighsAsMuchAsItsCorrectedObjects() {
        byte[] inSecondPatch = new byte[32];
        inSecondPatch[7] = 16;
        float pseudo = terms(3, true, Optional.empty(), new Target(1, 0.9, inSecondPatch))[0];

        assertThat(terms(3, true, Optional.empty(), new Target(1, 1, inSecondPatch))[0] / pseudo)
                .isCloseTo(4, within(1e-4f));
    }
}
