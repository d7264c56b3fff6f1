package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.solo.InstanceNetwork;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.FrameRange;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntFunction;

/**
 * Decides a close {@link Verdict} by comparing what both methods find in a sample. The weakness of subtraction is that it finds pieces of objects, groups
 * and clutter. Where its blobs are the very objects that the instance network finds, it has none of these faults, and is far cheaper than motion.
 */
record SecondOpinion(InstanceNetwork network) {
    private static final int FRAMES = 8;

    /** The largest so many blobs of each frame are compared. */
    private static final int BLOBS = 3;

    /** The patches along a crop, and its side in longer sides of the blob. */
    private static final int PATCHES = 10;

    private static final double CROP = 2;

    /** The score that an instance needs, and the IoU of its box with that of a blob. */
    private static final double LEAST_SCORE = 0.35;

    private static final double SAME = 0.6;

    /** The share of the blobs on which both must agree. */
    private static final double AGREEMENT = 0.55;

    /** @param read gives a frame of the video */
    boolean favoursSubtraction(Scene scene, FrameRange shot, IntFunction<RgbImage> read) {
        Subtraction subtraction = new Subtraction(scene.background(), scene.levels(), scene.examples());
        double all = 0;
        double agreed = 0;
        for (int i = 0; i < FRAMES; i++) {
            RgbImage image = read.apply(shot.first() + (int) ((2L * i + 1) * shot.size() / (2 * FRAMES)));
            PlanarImage frame = PlanarImage.of(
                    image, scene.size(), scene.background().image().channels() == 1);
            List<Candidate> largest = subtraction.candidates(subtraction.compare(frame)).stream()
                    .sorted(Comparator.comparingDouble(Candidate::volume).reversed())
                    .limit(BLOBS)
                    .toList();
            for (Candidate one : largest) {
                // Before a restless background, one large object must not outweigh the clutter around it.
                double weight = scene.verdict().isSteady() ? one.volume() : 1;
                all += weight;
                agreed += isInstance(one.blob().mask(scene.size(), image.size()).box(), image) ? weight : 0;
            }
        }

        return agreed > AGREEMENT * all;
    }

    private boolean isInstance(Box blob, RgbImage image) {
        int side = (int) (CROP * Math.max(blob.width(), blob.height()));
        Box crop = blob.grown((side - blob.width()) / 2, (side - blob.height()) / 2)
                .within(new Box(0, 0, image.width(), image.height()));
        return crop.area() > 0
                && network.detect(image.cut(crop), PATCHES, PATCHES, LEAST_SCORE).stream()
                        .anyMatch(instance -> instance.score() >= LEAST_SCORE
                                && instance.mask()
                                                .box()
                                                .moved(crop.left(), crop.top())
                                                .iou(blob)
                                        > SAME);
    }
}
