/**
 * Turns an assembled dataset into augmented training clips. A clip depends only on the seed and its index, so that a
 * resumed training sees the same data.
 */
package io.flowcut.activities.training.input;
