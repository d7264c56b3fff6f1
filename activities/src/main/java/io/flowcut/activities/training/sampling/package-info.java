/** The parts of a collection that a self-training has labelled, and the videos that are unlike them. */
package io.flowcut.activities.training.sampling;
