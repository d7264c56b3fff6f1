/**
 * The paper's proposer: normalised cuts of each frame, on the features of a network.
 */
package io.flowcut.activities.propose.cuts;
