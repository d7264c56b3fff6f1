package io.flowcut.activities.segment.sam;

import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** The masks of the objects of a frame, from all evidence of them. A pixel belongs to the surest. */
final class MaskVote {
    /** What the mask of an object's track adds to the logits inside, and what is taken away elsewhere. */
    private static final float INSIDE = 0.75f;

    private static final float OUTSIDE = 0.05f;

    /** IoU of two masks from which SAM took one object for the other. */
    private static final double ONE_OBJECT = 0.7;

    /** @param track the object's mask by FlowCut alone, which decides where the flow is not trusted */
    record Claim(List<WarpedMask> warped, Optional<Rle> track) {}

    private MaskVote() {}

    /** The mask of each claim, perhaps an empty one. Of two claims to the same object, the first gets all. */
    static List<Rle> on(List<Claim> claims, int width, int height) {
        // By pixel the number of a claim, from 1.
        int[] owners = new int[width * height];
        float[] surest = new float[owners.length];
        List<Rle> alone = new ArrayList<>();
        for (Claim claim : claims) {
            float[] sums = new float[owners.length];
            claim.track().ifPresent(mask -> mask.forEachPixel(pixel -> sums[pixel] = INSIDE));
            Box box = claim.warped().stream()
                    .map(WarpedMask::box)
                    .reduce(Box::with)
                    .orElse(new Box(0, 0, 0, 0));
            Rle own = Rle.encode(BinaryMask.where(width, height, box, pixel -> {
                for (WarpedMask warped : claim.warped()) {
                    sums[pixel] += warped.logits().at(pixel % width, Math.floorDiv(pixel, width));
                }
                return sums[pixel] > OUTSIDE;
            }));
            if (alone.stream().allMatch(other -> other.iou(own) < ONE_OBJECT)) {
                own.forEachPixel(pixel -> {
                    if (sums[pixel] > surest[pixel]) {
                        surest[pixel] = sums[pixel];
                        owners[pixel] = alone.size() + 1;
                    }
                });
            }
            alone.add(own);
        }
        return IntStream.range(0, claims.size())
                .mapToObj(i -> won(owners, i + 1, alone.get(i)))
                .toList();
    }

    /** @param alone all that the claim would have without the others */
    private static Rle won(int[] owners, int owner, Rle alone) {
        BinaryMask mask = BinaryMask.where(alone.width(), alone.height(), alone.box(), pixel -> owners[pixel] == owner);
        Specks.forPinholes(mask, pixel -> {
            if (owners[pixel] == 0) {
                owners[pixel] = owner;
                mask.pixels()[pixel] = 1;
            }
        });
        Specks.remove(mask);
        return Rle.encode(mask);
    }
}
