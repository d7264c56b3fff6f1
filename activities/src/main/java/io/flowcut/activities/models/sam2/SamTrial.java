package io.flowcut.activities.models.sam2;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.architecture.Architecture;
import io.flowcut.activities.models.architecture.Finding;
import io.flowcut.activities.models.architecture.Texture;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.IntPredicate;

/** Whether a network gives masks: that of a disc on a textured image, of which it is shown the centre. */
final class SamTrial {
    private static final double LEAST_IOU = 0.9;

    private SamTrial() {}

    static Finding run(Architecture.Trial<Sam> trial) {
        int side = trial.model().run("loading", Sam::side);
        RgbImage image = new Texture(side, side).part(0, 0, side, side, false);
        byte[] disc = disc(side).pixels();
        for (int i = 0; i < disc.length; i++) {
            if (disc[i] != 0) {
                Arrays.fill(image.pixels(), 3 * i, 3 * i + 3, (byte) (i % 3 == 0 ? 250 : 240));
            }
        }

        Prompt centre = Prompt.point(side / 2f, side / 2f);
        Rle expected = Rle.encode(disc(side / 4));
        double iou = 0;
        for (Proposal proposal : trial.model()
                .run(
                        "an image",
                        sam -> sam.with(image, trial.model().card().input(), seen -> sam.propose(seen, centre)))) {
            iou = Math.max(iou, proposal.above(0).iou(expected));
        }
        String text = String.format(Locale.ROOT, "an IoU of %.2f with a disc of which it is shown the centre", iou);
        return iou >= LEAST_IOU ? Finding.right(text) : Finding.wrong(text);
    }

    private static BinaryMask disc(int side) {
        double centre = (side - 1) / 2.0;
        IntPredicate inside = i -> Math.hypot(i % side - centre, Math.floorDiv(i, side) - centre) < side / 5.0;
        return BinaryMask.where(side, side, inside);
    }
}
