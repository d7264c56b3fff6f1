package io.flowcut.activities.propose.fixed;

/**
 * An object in one frame.
 *
 * @param body what was known of it afterwards
 * @param blob the number of the frame's blob that its pixels are from
 * @param alone whether they are all of that blob
 */
record Sighting(int frame, Blob pixels, Body body, int blob, boolean alone) {}
