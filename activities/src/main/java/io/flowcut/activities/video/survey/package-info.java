/**
 * Detects what misleads the search for objects in ordinary footage: bars, overlays and slow motion. Each detector takes the frames
 * one by one, and keeps a few of them at most.
 */
package io.flowcut.activities.video.survey;
