package io.flowcut.activities.segment.sam;

import io.flowcut.activities.flow.BilinearSampler;
import io.flowcut.activities.flow.Correspondence;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;

/** What a mask says of another frame. It counts as far as the flow between them is trusted. Not thread-safe. */
final class WarpedMask {
    /** What a mask counts where the flow is not trusted at all: enough to keep out what SAM surely refused, such as smoke. */
    private static final float LEAST_TRUST = 0.1f;

    /** Where it may see the object. */
    final Box box;

    private final SamMask.Logits logits;
    private final Correspondence correspondence;
    private final float weight;
    private final int width;
    private final int height;
    private final float across;
    private final float down;
    private final BilinearSampler place;

    /** @param correspondence from the frame that it speaks of to that of the mask, at any size */
    WarpedMask(SamMask predicted, Correspondence correspondence, float weight) {
        box = predicted.crop().box();
        logits = SamMask.logits(box, predicted.proposal());
        this.correspondence = correspondence;
        this.weight = weight;
        width = predicted.mask().width();
        height = predicted.mask().height();
        FlowField flow = correspondence.flow();
        across = (float) flow.width() / width;
        down = (float) flow.height() / height;
        place = new BilinearSampler(flow.width(), flow.height());
    }

    /** Above 0 on the object. */
    float at(int column, int row) {
        place.moveTo((column + 0.5f) * across - 0.5f, (row + 0.5f) * down - 0.5f);
        float[] vectors = correspondence.flow().vectors();
        float x = Math.max(0, Math.min(width - 1, column + place.value(vectors, 2, 0) / across));
        float y = Math.max(0, Math.min(height - 1, row + place.value(vectors, 2, 1) / down));
        float logit = logits.at(x, y);
        return weight * logit * Math.max(logit < 0 ? LEAST_TRUST : 0, place.value(correspondence.trust(), 1, 0));
    }

    /** The object by this mask alone. */
    Rle mask() {
        return Rle.encode(BinaryMask.where(width, height, box, pixel -> at(pixel % width, pixel / width) > 0));
    }
}
