/**
 * The workflow that labels one video. It runs the video's plan in up to two passes over the chunks, keeps the steps of a chunk on one host,
 * and starts a chunk again when its host is lost.
 */
package io.flowcut.workflows.video;
