/**
 * The default proposer. It finds the foreground of each shot, and divides it into instances by point trajectories and
 * instance embeddings.
 */
package io.flowcut.activities.propose.motion;
