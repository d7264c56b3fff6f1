/**
 * Divides a video into shots, by its optical flow and by the tokens of its frames: colours, objectness and embeddings.
 */
package io.flowcut.activities.shots;
