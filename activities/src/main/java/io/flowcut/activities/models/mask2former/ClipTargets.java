package io.flowcut.activities.models.mask2former;

import io.flowcut.activities.models.trained.ClipSource.TrainingClip;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * The truth of a batch of clips.
 *
 * @param instances objects of each clip
 * @param complete the clips in which no object lacks its mask
 * @param masks (sum of the objects, T, H, W): 1 inside, 0 outside, clip by clip
 */
record ClipTargets(int frames, int height, int width, int[] instances, BitSet complete, float[] masks) {

    /** The truth of clips of one size. */
    static ClipTargets of(List<TrainingClip> clips) {
        TrainingClip first = clips.get(0);
        int[] instances = new int[clips.size()];
        BitSet complete = new BitSet();
        int size = 0;
        for (int i = 0; i < instances.length; i++) {
            instances[i] = clips.get(i).instances();
            complete.set(i, clips.get(i).complete());
            size += clips.get(i).masks().length;
        }
        float[] masks = new float[size];
        int at = 0;
        for (TrainingClip clip : clips) {
            for (byte pixel : clip.masks()) {
                masks[at++] = pixel;
            }
        }
        return new ClipTargets(first.frames(), first.height(), first.width(), instances, complete, masks);
    }

    int clips() {
        return instances.length;
    }

    /** Objects before those of a clip. */
    int before(int clip) {
        return Arrays.stream(instances, 0, clip).sum();
    }

    /** Where the mask of an object, counted over all clips, begins in a frame. */
    long offset(int instance, int frame) {
        return ((long) instance * frames + frame) * height * width;
    }
}
