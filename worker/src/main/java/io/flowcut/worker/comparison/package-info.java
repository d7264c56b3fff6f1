/** Compares models with a ground truth for {@code flowcut compare}, and the first labels of a self-training with those of its model. */
package io.flowcut.worker.comparison;
