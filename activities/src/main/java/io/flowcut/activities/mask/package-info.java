/**
 * Masks and their encodings: bitmaps, run lengths, polygons and boxes. The records in which steps store the masks of a
 * frame are here too.
 */
package io.flowcut.activities.mask;
