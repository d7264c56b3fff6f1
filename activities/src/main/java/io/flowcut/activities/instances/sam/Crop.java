package io.flowcut.activities.instances.sam;

import io.flowcut.activities.mask.Box;

/** A part of a frame that SAM looks at. Every crop is stretched to the same size, so small things get a closer look. */
record Crop(int frame, Box box) {}
