/** Finds the predicted video and frame that belong to each of a ground truth, for all evaluators. */
package io.flowcut.activities.formats.pairing;
