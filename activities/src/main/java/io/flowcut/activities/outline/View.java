package io.flowcut.activities.outline;

import io.flowcut.activities.mask.Box;

/** A part of a frame that SAM looks at. Every view is stretched to the same size, so small things get a closer look. */
record View(int frame, Box box) {}
