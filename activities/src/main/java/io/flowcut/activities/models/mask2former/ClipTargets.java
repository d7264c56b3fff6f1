package io.flowcut.activities.models.mask2former;

import com.google.common.primitives.Bytes;
import io.flowcut.activities.models.trained.ClipSource.TrainingClip;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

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
        int[] instances = clips.stream().mapToInt(TrainingClip::instances).toArray();
        BitSet complete = new BitSet();
        IntStream.range(0, clips.size())
                .forEach(i -> complete.set(i, clips.get(i).complete()));
        byte[] pixels = Bytes.concat(clips.stream().map(TrainingClip::masks).toArray(byte[][]::new));
        float[] masks = new float[pixels.length];
        for (int i = 0; i < masks.length; i++) {
            masks[i] = pixels[i];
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
