/**
 * Matches the masks of single frames over time. The results are the paper's short segments, and tracks through the
 * whole video that survive occlusion. Proposers find objects, and only this package gives them identities.
 */
package io.flowcut.activities.track;
