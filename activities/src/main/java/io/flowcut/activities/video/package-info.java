/**
 * Finds, probes and decodes the inputs: video files, folders of frames and manifests. Steps read any frame by its
 * index, whatever the source is.
 */
package io.flowcut.activities.video;
