/**
 * Runs a step over the frames of a chunk: it reads ahead, computes on all cores and writes records in order.
 * Heartbeats, cancellation and the translation of errors for Temporal are here too.
 */
package io.flowcut.activities.base.step;
