package io.flowcut.activities.models.mask2former;

import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import java.util.Arrays;
import java.util.Optional;

/**
 * What a query of the model sees in a clip: one object through all T frames.
 *
 * @param score in [0, 1]. The model gives the probability of an object, and the filter multiplies it by the mean probability of its pixels
 * @param logits (T, height, width): above 0 inside
 */
public record ClipObject(float score, int height, int width, float[] logits) {

    ClipObject scored(double newScore) {
        return new ClipObject((float) newScore, height, width, logits);
    }

    /** The object in a frame of the clip, stretched to a size; empty where it is not seen. */
    Optional<FrameObject> inFrame(int frame, int newWidth, int newHeight) {
        int size = height * width;
        float[] small = Arrays.copyOfRange(logits, frame * size, (frame + 1) * size);
        float[] stretched = PlaneFilter.resize(small, width, height, 1, newWidth, newHeight);
        Rle mask = Rle.encode(BinaryMask.where(newWidth, newHeight, i -> stretched[i] > 0));
        return mask.area() > 0 ? Optional.of(new FrameObject(mask, score)) : Optional.empty();
    }
}
