package io.flowcut.activities.segment.sam;

import io.flowcut.workflows.video.Box;

/** A part of a frame that SAM looks at. Every crop is stretched to the same size, so small things get a closer look. */
record Crop(int frame, Box box) {}
