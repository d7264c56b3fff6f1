package io.flowcut.activities.select;

import io.flowcut.activities.flow.Ramp;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.encoder.ObjectCrop;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.objectness.ObjectnessNetwork.Patches;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/** Describes a scene, or the object that moves in it, by the mean of DINOv2 tokens. The network sees few patches, since its time grows with their number. */
record Appearances(ObjectnessNetwork network) {
    private static final int OBJECT_PATCHES = 6;
    private static final FrameSize SCENE_PATCHES = new FrameSize(6, 4);

    /** The weight of a patch without objectness, to which its objectness is added. */
    private static final float BACKGROUND = 0.1f;

    /** Moving cells form a region where their blurred map is above a level. */
    private static final double BLUR = 1.2;

    private static final double INSIDE = 0.12;

    /** If known objects have more than this share of a region's motion, the rest is taken for their shadows and reflections. */
    private static final double EXPLAINED = 0.5;

    /** The moving cells that give half of the full activity. A moving camera needs more, since its maps have more errors. */
    private static final double HALF_IF_FIXED = 3;

    private static final double HALF_IF_MOVING = 20;

    /** The objectness up to which a region keeps only a share of its activity, as water and leaves do, and that from which it keeps all. */
    private static final double SURFACE = 0.1;

    private static final double OBJECT = 0.5;
    private static final double KEPT_BY_SURFACE = 0.15;

    /** A region of less than this share of a fixed camera's view is more likely an object of an unknown kind than water, and keeps more. */
    private static final double COMPACT = 0.05;

    private static final double KEPT_BY_UNKNOWN_OBJECT = 0.5;

    /** @param activity as in {@link Scan.Sample} */
    record MovingObject(float activity, Signature signature) {}

    /** Objects weigh more than the background, so that a scene is also told by what stands in it. */
    Signature ofScene(RgbImage frame) {
        float[] weights = new float[SCENE_PATCHES.width() * SCENE_PATCHES.height()];
        Arrays.fill(weights, 1);
        return mean(network.encode(List.of(frame), SCENE_PATCHES.height(), SCENE_PATCHES.width()), weights);
    }

    /** The largest region that moves. It is empty, and the network does not run, if that is too small to make a sample active. */
    Optional<MovingObject> ofMotion(RgbImage frame, MotionMap motion) {
        return ofMotion(frame, motion, new BitSet());
    }

    /** @param explained cells that show known objects. A region that has much of its motion there does not count */
    Optional<MovingObject> ofMotion(RgbImage frame, MotionMap motion, BitSet explained) {
        BinaryMask region = largestRegion(motion, explained);
        double cells = 0;
        for (int i = 0; i < motion.values().length; i++) {
            cells += region.pixels()[i] * motion.values()[i];
        }
        double size = cells / (cells + (motion.fixedCamera() ? HALF_IF_FIXED : HALF_IF_MOVING));
        if (size < Scan.Sample.ACTIVE) {
            return Optional.empty();
        }
        Rle mask = Rle.encode(region);
        ObjectCrop crop = ObjectCrop.of(frame, mask);
        Patches patches = network.encode(List.of(crop.faded()), OBJECT_PATCHES, OBJECT_PATCHES);
        float[] coverage = crop.coverage(OBJECT_PATCHES);
        double covered = 0;
        double objectness = 0;
        for (int i = 0; i < coverage.length; i++) {
            covered += coverage[i];
            objectness += coverage[i] * patches.objectness().values()[i];
        }
        boolean compact = motion.fixedCamera() && mask.area() < COMPACT * motion.values().length;
        double least = compact ? KEPT_BY_UNKNOWN_OBJECT : KEPT_BY_SURFACE;
        double kept = least + (1 - least) * Ramp.of(objectness / covered, SURFACE, OBJECT);
        return Optional.of(new MovingObject((float) (size * kept), mean(patches, coverage)));
    }

    private static BinaryMask largestRegion(MotionMap motion, BitSet explained) {
        int width = motion.grid().width();
        int height = motion.grid().height();
        float[] blurred = PlaneFilter.blur(motion.values(), width, height, 1, BLUR);
        BinaryMask mask = BinaryMask.empty(width, height);
        for (int i = 0; i < blurred.length; i++) {
            mask.pixels()[i] = (byte) (blurred[i] > INSIDE ? 1 : 0);
        }
        int[] regions = PlaneFilter.regions(mask.pixels(), width, height);
        float[] sums = new float[regions.length + 1];
        float[] known = new float[sums.length];
        float[] all = new float[sums.length];
        for (int i = 0; !explained.isEmpty() && i < regions.length; i++) {
            all[regions[i]] += motion.values()[i];
            known[regions[i]] += explained.get(i) ? motion.values()[i] : 0;
        }
        int largest = 0;
        for (int i = 0; i < regions.length; i++) {
            if (explained.get(i) || known[regions[i]] > EXPLAINED * all[regions[i]]) {
                mask.pixels()[i] = 0;
            }
            sums[regions[i]] += mask.pixels()[i] * motion.values()[i];
            largest = sums[regions[i]] > sums[largest] ? regions[i] : largest;
        }
        for (int i = 0; i < regions.length; i++) {
            mask.pixels()[i] = regions[i] == largest ? mask.pixels()[i] : 0;
        }
        return mask;
    }

    private static Signature mean(Patches patches, float[] weights) {
        float[] tokens = patches.tokens().values();
        float[] sum = new float[Signature.DIMENSION];
        for (int patch = 0; patch < weights.length; patch++) {
            float weight = weights[patch] * (BACKGROUND + patches.objectness().values()[patch]);
            for (int i = 0; i < sum.length; i++) {
                sum[i] += weight * tokens[patch * sum.length + i];
            }
        }
        return Signature.of(sum);
    }
}
