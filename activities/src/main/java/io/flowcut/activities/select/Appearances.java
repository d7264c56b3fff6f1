package io.flowcut.activities.select;

import io.flowcut.activities.flow.Ramp;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.encoder.ObjectCrop;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.objectness.ObjectnessNetwork.Patches;
import io.flowcut.activities.select.Scan.MovingObject;
import io.flowcut.activities.select.UsualMotion.Weighted;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Describes a scene, or the objects that move in it, by the mean of DINOv2 tokens. The network sees few patches, since its time grows with their number. */
record Appearances(ObjectnessNetwork network) {
    private static final int OBJECT_PATCHES = 6;
    private static final FrameSize SCENE_PATCHES = new FrameSize(6, 4);

    /** The weight of a patch without objectness, to which its objectness is added. */
    private static final float BACKGROUND = 0.1f;

    /** If known objects have more than this share of a region's motion, the rest is taken for their shadows and reflections. */
    private static final double EXPLAINED = 0.5;

    /** The objectness up to which a region keeps only a share of its activity, as water and leaves do, and that from which it keeps all. */
    private static final double SURFACE = 0.1;

    private static final double OBJECT = 0.5;
    private static final double KEPT_BY_SURFACE = 0.15;

    /** A region of less than this share of a fixed camera's view is more likely an object of an unknown kind than water, and keeps more. */
    private static final double COMPACT = 0.05;

    private static final double KEPT_BY_UNKNOWN_OBJECT = 0.5;

    /** Between these values of objectness, a region is so surely an object that it counts although its camera shows such motion all the time. */
    private static final double LIKELY = 0.55;

    private static final double SURE = 0.75;

    /** The regions of a frame that the network sees at most. */
    private static final int MOST_OBJECTS = 3;

    /** A region is taken for a part of an object if it meets that object's box, grown by this share. */
    private static final double PARTS = 0.15;

    /** Objects weigh more than the background, so that a scene is also told by what stands in it. */
    Signature ofScene(RgbImage frame) {
        float[] weights = new float[SCENE_PATCHES.width() * SCENE_PATCHES.height()];
        Arrays.fill(weights, 1);
        return mean(network.encode(List.of(frame), SCENE_PATCHES.height(), SCENE_PATCHES.width()), weights);
    }

    /**
     * The objects that move in a frame, the most active one first. The network does not run if there is no region.
     *
     * @param regions as {@link UsualMotion#regions} has them
     */
    List<MovingObject> ofMotion(RgbImage frame, List<Weighted> regions) {
        List<MovingObject> objects = new ArrayList<>();
        List<Box> boxes = new ArrayList<>();
        for (Weighted one : regions) {
            if (objects.size() == MOST_OBJECTS || (!objects.isEmpty() && one.activity() < Scan.Sample.ACTIVE)) {
                break;
            }
            Box box = one.region().mask().box();
            if (boxes.stream().noneMatch(box::meets)) {
                objects.add(describe(frame, one));
                boxes.add(box.grown(PARTS));
            }
        }
        objects.sort(Comparator.comparingDouble(MovingObject::activity).reversed());
        return List.copyOf(objects);
    }

    /**
     * The largest region that moves and is not known. It is empty, and the network does not run, if that is too small to make a sample active.
     *
     * @param explained cells that show known objects. A region that has much of its motion there does not count
     */
    Optional<MovingObject> ofMotion(RgbImage frame, MotionMap motion, BitSet explained) {
        return MotionRegion.of(motion).stream()
                .filter(region -> region.where(explained::get).motion() <= EXPLAINED * region.motion())
                .map(region -> region.where(cell -> !explained.get(cell)))
                .max(Comparator.comparingDouble(MotionRegion::motion))
                .filter(region -> region.size() >= Scan.Sample.ACTIVE)
                .map(region -> describe(frame, new Weighted(region, 1, 1)));
    }

    private MovingObject describe(RgbImage frame, Weighted weighted) {
        MotionRegion region = weighted.region();
        ObjectCrop crop = ObjectCrop.of(frame, region.mask());
        Patches patches = network.encode(List.of(crop.faded()), OBJECT_PATCHES, OBJECT_PATCHES);
        float[] coverage = crop.coverage(OBJECT_PATCHES);
        double covered = 0;
        double sum = 0;
        for (int i = 0; i < coverage.length; i++) {
            covered += coverage[i];
            sum += coverage[i] * patches.objectness().values()[i];
        }
        double objectness = sum / covered;
        MotionMap map = region.map();
        boolean compact = map.fixedCamera() && region.cells().length < COMPACT * map.values().length;
        double least = compact ? KEPT_BY_UNKNOWN_OBJECT : KEPT_BY_SURFACE;
        double kept = least + (1 - least) * Ramp.of(objectness, SURFACE, OBJECT);
        double counted = weighted.unusual() + (1 - weighted.unusual()) * Ramp.of(objectness, LIKELY, SURE);
        return new MovingObject((float) (region.size() * weighted.solid() * kept * counted), mean(patches, coverage));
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
