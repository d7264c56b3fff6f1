package io.flowcut.activities.matching;

import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.Median;
import io.flowcut.activities.mask.BinaryMask;
import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.video.PlaneFilter;
import java.util.Arrays;
import java.util.Optional;

/** A mask that moves as most of its cells do, and keeps its shape: what passes behind it would smear it. Not thread-safe. */
final class CarriedShape {
    /** Factor by which the flow may shrink or stretch the mask before it is lost, as when it goes behind something. */
    private static final double MOST_CHANGE = 2;

    /** Cells by which it is blurred, and the value from which a pixel is in it then: a little more than the shape, which is not exact. */
    private static final double AROUND = 1;

    private static final double INSIDE = 0.25;

    private final GridMask shape;
    private GridMask stretched;
    private GridMask shifted;

    /** The way back to where it began, in cells. */
    private final float[] way = new float[2];

    CarriedShape(GridMask shape) {
        this.shape = shape;
        stretched = shape;
        shifted = shape;
    }

    /**
     * Moves it to another frame.
     *
     * @param back flow from that frame to this one
     * @return false when it is lost
     */
    boolean carry(Optional<FlowField> back) {
        stretched = stretched.carry(back);
        int[] cells = shifted.carry(back).cells();
        if (back.isEmpty() || cells.length == 0) {
            return false;
        }
        float[] vectors = back.get().vectors();
        way[0] += (float)
                Median.of(Arrays.stream(cells).mapToDouble(i -> vectors[2 * i]).toArray());
        way[1] += (float) Median.of(
                Arrays.stream(cells).mapToDouble(i -> vectors[2 * i + 1]).toArray());
        float[] same = new float[vectors.length];
        for (int i = 0; i < same.length; i++) {
            same[i] = way[i % 2];
        }
        shifted = shape.carry(Optional.of(new FlowField(shape.width(), shape.height(), same)));
        return stretched.area() <= MOST_CHANGE * shape.area() && shape.area() <= MOST_CHANGE * stretched.area();
    }

    /** The pixels of a mask that it covers. */
    Rle in(Rle mask) {
        try (PlaneFilter filter = new PlaneFilter()) {
            float[] blurred = filter.blur(shifted.values(), shape.width(), shape.height(), 1, AROUND);
            float[] fine = filter.resize(blurred, shape.width(), shape.height(), 1, mask.width(), mask.height());
            BinaryMask covered = BinaryMask.empty(mask.width(), mask.height());
            mask.forEachPixel(pixel -> covered.pixels()[pixel] = (byte) (fine[pixel] > INSIDE ? 1 : 0));
            return Rle.encode(covered);
        }
    }
}
