package io.flowcut.activities.models.sam2;

import io.flowcut.activities.models.layers.Tensor;

/**
 * What the network remembers of an object in one image.
 *
 * @param tokens (tokens, channels): what lies where, and whether it is the object
 * @param pointer what the object is as a whole
 */
public record Memory(Tensor tokens, float[] pointer) {}
