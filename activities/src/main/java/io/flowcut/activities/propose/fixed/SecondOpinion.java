package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.solo.InstanceNetwork;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.FrameRange;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntFunction;

/**
 * Checks a {@link Verdict} by comparing what both methods find in a sample. The weakness of subtraction is that it cuts an object into pieces where
 * parts of it have the colour of the background. The instance network sees such an object whole.
 */
record SecondOpinion(InstanceNetwork network) {
    private static final int FRAMES = 8;

    /** The largest so many blobs of each frame are compared. */
    private static final int BLOBS = 3;

    /** The patches along a crop, and its side in longer sides of the blob. */
    private static final int PATCHES = 10;

    private static final double CROP = 2;

    /** The score that an instance needs, and the IoU of its box with that of a blob, for both to be the same object. */
    private static final double LEAST_SCORE = 0.35;

    private static final double SAME = 0.6;

    /** A blob is a piece if it lies mostly in an instance of this score, and covers less than this share of that instance. */
    private static final double SURE = 0.6;

    private static final double WHOLE = 0.7;

    /** The share of the blobs that may be pieces, and the share that must be instances where the verdict alone does not suffice. */
    private static final double MOST_PIECES = 0.3;

    private static final double AGREEMENT = 0.55;

    /** The share of plain objects that may be pieces. It is high, since the network adds the wings of a fly, which subtraction need not find. */
    private static final double MOST_PLAIN_PIECES = 0.85;

    /** What the network says of a blob. */
    private record Opinion(boolean isInstance, boolean isPiece) {}

    /** @param read gives a frame of the video */
    boolean favoursSubtraction(Scene scene, FrameRange shot, IntFunction<RgbImage> read) {
        Subtraction subtraction = new Subtraction(scene.background(), scene.levels(), scene.examples());
        double all = 0;
        double agreed = 0;
        double pieces = 0;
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
                Opinion opinion = of(one.blob().mask(scene.size(), image.size()), image);
                agreed += opinion.isInstance() ? weight : 0;
                pieces += opinion.isPiece() ? weight : 0;
            }
        }
        // The network does not know many things that a laboratory films, so its silence does not count against a good
        // verdict.
        boolean supported = scene.verdict().suitsByItself() || agreed > AGREEMENT * all;
        return supported && pieces <= (scene.verdict().hasPlainObjects() ? MOST_PLAIN_PIECES : MOST_PIECES) * all;
    }

    private Opinion of(Rle blob, RgbImage image) {
        Box box = blob.box();
        int side = (int) (CROP * Math.max(box.width(), box.height()));
        Box crop = box.grown((side - box.width()) / 2, (side - box.height()) / 2)
                .within(new Box(0, 0, image.width(), image.height()));
        if (crop.area() == 0) {
            return new Opinion(/* isInstance= */ false, /* isPiece= */ false);
        }
        boolean isInstance = false;
        boolean isPiece = false;
        for (FrameObject found : network.detect(image.cut(crop), PATCHES, PATCHES, LEAST_SCORE)) {
            Rle instance = found.mask().placed(crop.left(), crop.top(), image.width(), image.height());
            isInstance |= found.score() >= LEAST_SCORE && instance.box().iou(box) > SAME;
            isPiece |= found.score() > SURE
                    && blob.liesMostlyIn(instance)
                    && Rle.intersection(blob, instance) < WHOLE * instance.area();
        }
        return new Opinion(isInstance, isPiece);
    }
}
