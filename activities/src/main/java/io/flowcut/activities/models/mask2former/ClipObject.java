package io.flowcut.activities.models.mask2former;

import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.workflows.video.Box;
import java.util.Arrays;

/**
 * An object that a model sees in a clip.
 *
 * @param score how sure the model is, in [0, 1]: the probability of an object times the mean probability of its pixels
 * @param logits (T, height, width): above 0 inside
 */
record ClipObject(float score, int height, int width, float[] logits) {
    /** Its mask in a frame of the clip, stretched to a size. */
    BinaryMask mask(int frame, int newWidth, int newHeight) {
        int size = height * width;
        float[] small = Arrays.copyOfRange(logits, frame * size, (frame + 1) * size);
        float[] stretched = PlaneFilter.resize(small, width, height, 1, newWidth, newHeight);
        return BinaryMask.where(newWidth, newHeight, new Box(0, 0, newWidth, newHeight), i -> stretched[i] > 0);
    }
}
