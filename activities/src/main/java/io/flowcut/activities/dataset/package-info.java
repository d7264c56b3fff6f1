/**
 * The files of a labelling output: palette PNGs, overlays, the run manifest and the outcomes of videos. The packages
 * below read and write the formats of other tools.
 */
package io.flowcut.activities.dataset;
