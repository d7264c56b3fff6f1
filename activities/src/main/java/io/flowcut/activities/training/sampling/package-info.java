/** Chooses the parts of a collection that self-training labels, and tells which videos are unlike them. */
package io.flowcut.activities.training.sampling;
