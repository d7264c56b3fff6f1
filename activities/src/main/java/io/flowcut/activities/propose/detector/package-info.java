/**
 * The proposer that runs a detector in the key frames of a video.
 */
package io.flowcut.activities.propose.detector;
