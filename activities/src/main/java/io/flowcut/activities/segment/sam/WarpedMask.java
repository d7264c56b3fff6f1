package io.flowcut.activities.segment.sam;

import io.flowcut.activities.flow.BilinearSampler;
import io.flowcut.activities.flow.Correspondence;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;

/** What a mask says of another frame. It counts as far as the flow between them is trusted. Not thread-safe. */
final class WarpedMask {
    /** What a mask counts where the flow is not trusted at all: enough to keep out what SAM surely refused, such as smoke. */
    private static final float LEAST_TRUST = 0.1f;

    private final SamMask predicted;
    private final Correspondence correspondence;
    private final float weight;
    private final int width;
    private final int height;
    private final float across;
    private final float down;
    private final BilinearSampler place;
    private final BilinearSampler inLogits;

    /** @param correspondence from the frame that it speaks of to that of the mask, at any size */
    WarpedMask(SamMask predicted, Correspondence correspondence, float weight) {
        this.predicted = predicted;
        inLogits = predicted.sampler();
        this.correspondence = correspondence;
        this.weight = weight;
        width = predicted.mask().width();
        height = predicted.mask().height();
        across = (float) correspondence.flow().width() / width;
        down = (float) correspondence.flow().height() / height;
        place = new BilinearSampler(
                correspondence.flow().width(), correspondence.flow().height());
    }

    /** Where it may see the object. */
    Box box() {
        return predicted.crop().box();
    }

    /** Above 0 on the object. */
    float at(int column, int row) {
        place.moveTo((column + 0.5f) * across - 0.5f, (row + 0.5f) * down - 0.5f);
        float[] vectors = correspondence.flow().vectors();
        float logit = predicted.at(
                inLogits,
                Math.max(0, Math.min(width - 1, column + place.value(vectors, 2, 0) / across)),
                Math.max(0, Math.min(height - 1, row + place.value(vectors, 2, 1) / down)));
        return weight * logit * Math.max(logit < 0 ? LEAST_TRUST : 0, place.value(correspondence.trust(), 1, 0));
    }

    /** The object by this mask alone. */
    Rle mask() {
        return Rle.encode(BinaryMask.where(width, height, box(), pixel -> at(pixel % width, pixel / width) > 0));
    }
}
