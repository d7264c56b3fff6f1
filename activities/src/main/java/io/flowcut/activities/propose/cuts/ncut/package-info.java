/**
 * The paper's normalised cut on token features. It builds the affinity graph of a frame, finds the second eigenvector
 * and scores the masks that result.
 */
package io.flowcut.activities.propose.cuts.ncut;
