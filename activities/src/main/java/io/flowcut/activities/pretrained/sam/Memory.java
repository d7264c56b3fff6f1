package io.flowcut.activities.pretrained.sam;

import io.flowcut.activities.layers.Tensor;

/**
 * What the network remembers of an object in one picture.
 *
 * @param tokens (tokens, channels): what lies where, and whether it is the object
 * @param pointer what the object is as a whole
 */
public record Memory(Tensor tokens, float[] pointer) {}
