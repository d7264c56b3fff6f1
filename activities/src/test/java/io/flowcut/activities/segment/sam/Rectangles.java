package io.flowcut.activities.segment.sam;

import io.flowcut.activities.models.sam2.Proposal;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.util.Arrays;

/** Masks, and proposals of SAM, in frames that are as large as its logits. */
final class Rectangles {
    static final int SIDE = 112;

    private Rectangles() {}

    static Rle rectangle(int left, int top, int right, int bottom) {
        return Rle.encode(BinaryMask.where(SIDE, SIDE, new Box(left, top, right - left, bottom - top), pixel -> true));
    }

    static Proposal proposal(Rle mask, float score) {
        float[] logits = new float[SIDE * SIDE];
        Arrays.fill(logits, -5);
        mask.forEachPixel(pixel -> logits[pixel] = 5);
        return new Proposal(logits, score, 1, new float[0]);
    }

    static SamMask drawn(int frame, Rle mask) {
        return SamMask.of(new Crop(frame, new Box(0, 0, SIDE, SIDE)), proposal(mask, 1), SIDE, SIDE);
    }
}
