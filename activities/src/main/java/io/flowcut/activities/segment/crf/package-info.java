/**
 * Refines coarse masks to the resolution of the frame with a dense conditional random field. Its Gaussian filtering
 * runs on a permutohedral lattice.
 */
package io.flowcut.activities.segment.crf;
