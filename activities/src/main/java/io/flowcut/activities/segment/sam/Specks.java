package io.flowcut.activities.segment.sam;

import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.BoxedMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.util.Arrays;
import java.util.function.IntUnaryOperator;

/** The small pieces and holes that a mask has where its logits are close to 0. */
final class Specks {
    /** Share of a mask below which a piece of it, or a hole in it, is noise. */
    private static final double SPECK = 0.005;

    /** Share of an opened mask below which a piece of it would only widen its box. */
    private static final double PIECE = 0.2;

    private Specks() {}

    static void remove(BinaryMask mask) {
        PlaneFilter.forSmallRegions(mask, SPECK * mask.area(), pixel -> mask.pixels()[pixel] = 0);
    }

    /** A mask without the parts that are thinner than twice the radius, and without pieces that are small beside the rest. */
    static Rle opened(Rle whole, double radius) {
        if (whole.area() == 0) {
            return whole;
        }
        Box box = whole.box();
        BinaryMask mask = whole.decode();
        byte[] inside = mask.cut(box).pixels();
        float[] depth = PlaneFilter.depth(inside, box.width(), box.height());
        int margin = (int) radius + 2;
        int width = box.width() + 2 * margin;
        // The margin keeps the border of the plane from counting as a part of the core.
        byte[] outsideCore = new byte[width * (box.height() + 2 * margin)];
        Arrays.fill(outsideCore, (byte) 1);
        IntUnaryOperator place = i -> (i / box.width() + margin) * width + i % box.width() + margin;
        for (int i = 0; i < inside.length; i++) {
            outsideCore[place.applyAsInt(i)] = (byte) (depth[i] > radius ? 0 : 1);
        }
        float[] away = PlaneFilter.depth(outsideCore, width, box.height() + 2 * margin);
        for (int i = 0; i < inside.length; i++) {
            inside[i] = away[place.applyAsInt(i)] <= radius + 1 ? inside[i] : 0;
        }
        box.paste(inside, mask.pixels(), mask.width());
        PlaneFilter.forSmallRegions(mask, PIECE * mask.area(), pixel -> mask.pixels()[pixel] = 0);
        return Rle.encode(mask);
    }

    static Rle withoutPinholes(Rle mask) {
        BoxedMask boxed = BoxedMask.of(mask);
        fillPinholes(boxed.inside());
        return boxed.inFrame(mask.width(), mask.height());
    }

    static void fillPinholes(BinaryMask mask) {
        BinaryMask holes =
                new BinaryMask(mask.width(), mask.height(), mask.pixels().clone());
        holes.fillHoles();
        for (int pixel = 0; pixel < holes.pixels().length; pixel++) {
            holes.pixels()[pixel] ^= mask.pixels()[pixel];
        }
        PlaneFilter.forSmallRegions(holes, SPECK * mask.area(), pixel -> mask.pixels()[pixel] = 1);
    }
}
