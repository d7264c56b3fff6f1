/**
 * Runs a training in intervals that survive the loss of a worker. It keeps checkpoints and the loss curve, and publishes the
 * finished model.
 */
package io.flowcut.activities.training.run;
