/**
 * The Temporal activities of training. The packages below hold the input pipeline, the loss, the optimiser,
 * checkpoints, self-training rounds and experiment tracking.
 */
package io.flowcut.activities.training;
