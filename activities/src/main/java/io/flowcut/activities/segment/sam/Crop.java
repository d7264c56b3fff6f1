package io.flowcut.activities.segment.sam;

import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;

/** A part of a frame that SAM looks at. Every crop is stretched to the same size, so small objects are enlarged. */
record Crop(int frame, Box box) {

    /** The part of a mask of the frame that lies in it, stretched to a square. */
    Rle cut(Rle mask, int side) {
        return Rle.encode(mask.decode().cut(box)).resized(side, side);
    }
}
