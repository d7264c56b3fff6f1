/**
 * The workflow that labels a collection of videos. It keeps a window of video workflows running, records their
 * outcomes, and can be paused and resumed.
 */
package io.flowcut.workflows.dataset;
