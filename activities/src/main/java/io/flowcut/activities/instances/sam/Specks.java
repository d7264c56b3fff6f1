package io.flowcut.activities.instances.sam;

import io.flowcut.activities.mask.BinaryMask;
import io.flowcut.activities.video.PlaneFilter;
import java.util.function.IntConsumer;

/** The small pieces and holes that a mask has where its logits are close to 0. */
final class Specks {
    /** Share of a mask below which a piece of it, or a hole in it, is noise. */
    private static final double SPECK = 0.005;

    private Specks() {}

    static void remove(BinaryMask mask) {
        forSmallRegions(mask, SPECK * mask.area(), pixel -> mask.pixels()[pixel] = 0);
    }

    /** Visits the pixels of small holes. */
    static void forPinholes(BinaryMask mask, IntConsumer visitor) {
        BinaryMask holes =
                new BinaryMask(mask.width(), mask.height(), mask.pixels().clone());
        holes.fillHoles();
        for (int pixel = 0; pixel < holes.pixels().length; pixel++) {
            holes.pixels()[pixel] ^= mask.pixels()[pixel];
        }
        forSmallRegions(holes, SPECK * mask.area(), visitor);
    }

    private static void forSmallRegions(BinaryMask mask, double small, IntConsumer visitor) {
        mask.box().ifPresent(box -> {
            try (PlaneFilter filter = new PlaneFilter()) {
                int[] regions = filter.regions(mask.cut(box).pixels(), box.width(), box.height());
                int[] areas = new int[regions.length + 1];
                for (int region : regions) {
                    areas[region]++;
                }
                for (int i = 0; i < regions.length; i++) {
                    if (regions[i] > 0 && areas[regions[i]] < small) {
                        visitor.accept((box.top() + i / box.width()) * mask.width() + box.left() + i % box.width());
                    }
                }
            }
        });
    }
}
