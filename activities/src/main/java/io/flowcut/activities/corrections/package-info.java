/**
 * Reads the corrections that a person made in CVAT. It matches them to the videos and tracks that were exported, so
 * that they replace pseudo-labels.
 */
package io.flowcut.activities.corrections;
