/**
 * The workflow that labels one video. It takes the chunks through two passes, keeps the steps of a chunk on one host,
 * and starts a chunk again when its host is lost.
 */
package io.flowcut.workflows.video;
