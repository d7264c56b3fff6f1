package io.flowcut.activities.models.trained;

import io.flowcut.workflows.config.AugmentationConfig;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.TrainingConfig;

/**
 * What follows from a model's variant and from {@code training.recipe}, for its data, its training and its inference.
 *
 * @param version 0 for the shipped instance network, for a head without boxes, and for the models on other backbones
 */
public record ModelRecipe(NetworkConfig network, int version) {
    public static ModelRecipe of(TrainingConfig config) {
        return new ModelRecipe(config.network(), config.loop().recipe());
    }

    public boolean isFirst() {
        return version == 0;
    }

    /** Whether the input grows for small objects, which takes a head that works at any size. */
    public boolean sizesInputForObjects() {
        return network.predictsBoxes();
    }

    /** Whether it sees most frames of a small dataset, so that these are decoded in advance. */
    public boolean readsMostFrames() {
        return network.predictsBoxes();
    }

    /** Whether groups of objects are pasted in, and not those of one other clip. */
    public boolean pastesCrowds() {
        return network.predictsBoxes();
    }

    /** Whether the share of the images with pasted crowds follows from how crowded the dataset is. */
    public boolean pastesByDensity() {
        return pastesCrowds() && !isFirst();
    }

    /** Whether annotated datasets count as complete. In the first recipe, a false object costs nothing there. */
    public boolean trustsAnnotation() {
        return !isFirst();
    }

    /**
     * The default model fits checked labels without dropout, and would overfit the few poses that they show. Images that must not be mirrored keep their
     * orientation.
     */
    public boolean rotates(boolean pseudoLabelled, AugmentationConfig augmentation) {
        return network.predictsBoxes() && !isFirst() && !pseudoLabelled && augmentation.flip() > 0;
    }

    /** Whether its masks are good enough to be tracked from key frames. */
    public boolean hasFinalMasks() {
        return network.predictsBoxes();
    }

    /** Whether its head may see every frame, with the tokens of key frames. */
    public boolean predictsInStages() {
        return hasFinalMasks() && !isFirst();
    }
}
