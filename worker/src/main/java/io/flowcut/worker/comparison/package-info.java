/** Compares the first labels of a self-training with those of its model, and says for each video which to use. */
package io.flowcut.worker.comparison;
