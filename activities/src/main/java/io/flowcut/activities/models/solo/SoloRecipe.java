package io.flowcut.activities.models.solo;

import io.flowcut.activities.models.trained.ModelRecipe;

/**
 * The constants in which the values of {@code training.recipe} differ. The head's layers are the same, so a training can start from a model of either.
 *
 * @param dropout share of the channels of an image's tokens that are set to 0
 */
record SoloRecipe(Loss loss, Suppression suppression, double dropout, EchoedSamples.Order order, boolean muon) {
    /** Trains the shipped instance network, and a head without boxes. */
    static final SoloRecipe FIRST = new SoloRecipe(
            new Loss(10, 5, 10, 4, /* calibrated= */ false),
            new Suppression(0.55, 0.6, 0.6, 1),
            0.15,
            EchoedSamples.Order.BLOCKS,
            /* muon= */ false);

    static final SoloRecipe CURRENT = new SoloRecipe(
            new Loss(4, 3, 8, 0, /* calibrated= */ true),
            new Suppression(0.75, 0.75, 0.4, 4),
            0,
            EchoedSamples.Order.STEADY,
            /* muon= */ true);

    /**
     * @param masks that are compared in each image, whose objects take turns
     * @param byArea those of them that go to the objects by their areas instead
     * @param calibrated whether the loss is lowest for the true probabilities. The dice is then the squared one, so that a pixel learns how much of it is
     *     covered, and the background of a complete frame weighs as much as its corrected objects
     */
    record Loss(double objectnessWeight, double boxWeight, int masks, int byArea, boolean calibrated) {}

    /**
     * @param overlappingBoxes IoU of boxes from which the better one suppresses the other. Objects that hold each other have much the same box
     * @param sameBox IoU of boxes from which they vote together
     * @param covered a mask is suppressed when this share of it lies in a better one
     * @param rounds among masks. From the second one on, what was suppressed itself suppresses no other (Cluster-NMS of Zheng et al. 2021)
     */
    record Suppression(double overlappingBoxes, double sameBox, double covered, int rounds) {}

    /**
     * The recipe for a trained head that goes on with pseudo-labels. What fits true masks closely would also fit their mistakes, such as missing feet and merged
     * neighbours, and the head would forget what it knew better.
     */
    SoloRecipe regularised() {
        // Such a head takes legs and heads for objects. Even a suppressed mask of the whole body should remove them.
        Suppression once =
                new Suppression(suppression.overlappingBoxes(), suppression.sameBox(), suppression.covered(), 1);
        return new SoloRecipe(loss, once, FIRST.dropout, order, /* muon= */ false);
    }

    static SoloRecipe of(ModelRecipe recipe) {
        return recipe.isFirst() ? FIRST : CURRENT;
    }
}
