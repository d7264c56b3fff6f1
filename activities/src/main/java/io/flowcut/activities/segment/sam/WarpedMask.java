package io.flowcut.activities.segment.sam;

import io.flowcut.activities.flow.BilinearSampler;
import io.flowcut.activities.flow.Correspondence;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;

/**
 * What a mask says of another frame. It counts as far as the flow between them is trusted. Not thread-safe.
 *
 * @param logits of each pixel of that frame; above 0 on the object
 */
record WarpedMask(SamMask predicted, SamMask.Logits logits) {
    /** What a mask counts where the flow is not trusted at all: enough to keep out what SAM surely refused, such as smoke. */
    private static final float LEAST_TRUST = 0.1f;

    /** @param correspondence from the frame that it speaks of to that of the mask, at any size */
    static WarpedMask of(SamMask predicted, Correspondence correspondence, float weight) {
        SamMask.Logits own = SamMask.logits(predicted.crop().box(), predicted.proposal());
        int width = predicted.mask().width();
        int height = predicted.mask().height();
        FlowField flow = correspondence.flow();
        float across = (float) flow.width() / width;
        float down = (float) flow.height() / height;
        BilinearSampler place = new BilinearSampler(flow.width(), flow.height());
        return new WarpedMask(predicted, (column, row) -> {
            place.moveTo((column + 0.5f) * across - 0.5f, (row + 0.5f) * down - 0.5f);
            float x = Math.max(0, Math.min(width - 1, column + place.value(flow.vectors(), 2, 0) / across));
            float y = Math.max(0, Math.min(height - 1, row + place.value(flow.vectors(), 2, 1) / down));
            float logit = own.at(x, y);
            return weight * logit * Math.max(logit < 0 ? LEAST_TRUST : 0, place.value(correspondence.trust(), 1, 0));
        });
    }

    /** Where it may see the object. */
    Box box() {
        return predicted.crop().box();
    }

    /** The object by this mask alone. */
    Rle mask() {
        return Rle.encode(
                logits.positive(predicted.mask().width(), predicted.mask().height(), box()));
    }
}
