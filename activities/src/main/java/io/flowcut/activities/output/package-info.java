/**
 * FlowCut's own output folder: palette PNGs, overlays, the run manifest and the outcomes of videos.
 */
package io.flowcut.activities.output;
