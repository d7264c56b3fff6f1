/**
 * Token features of a frame and of its optical flow, which the normalised cut divides. They come from the network that
 * {@code features.model} names.
 */
package io.flowcut.activities.propose.cuts.features;
