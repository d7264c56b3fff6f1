package io.flowcut.activities.select;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Neighbouring cells of a {@link MotionMap} that move.
 *
 * @param cells their indices
 * @param motion the sum of their values
 */
record MotionRegion(MotionMap map, int[] cells, double motion) {
    /** Moving cells form a region where their blurred map is above a level. */
    private static final double BLUR = 1.2;

    private static final double INSIDE = 0.12;

    /** The moving cells that give half of the full activity. A moving camera needs more, since its maps have more errors. */
    private static final double HALF_IF_FIXED = 3;

    private static final double HALF_IF_MOVING = 20;

    /** All regions of a map, the one with most motion first. */
    static List<MotionRegion> of(MotionMap map) {
        int width = map.grid().width();
        int height = map.grid().height();
        float[] blurred = PlaneFilter.blur(map.values(), width, height, 1, BLUR);
        byte[] inside = new byte[blurred.length];
        for (int i = 0; i < blurred.length; i++) {
            inside[i] = (byte) (blurred[i] > INSIDE ? 1 : 0);
        }
        int[] numbers = PlaneFilter.regions(inside, width, height);
        IntStream.Builder[] members =
                new IntStream.Builder[Arrays.stream(numbers).max().orElse(0)];
        Arrays.setAll(members, any -> IntStream.builder());
        for (int i = 0; i < numbers.length; i++) {
            if (numbers[i] > 0) {
                members[numbers[i] - 1].add(i);
            }
        }
        return Arrays.stream(members)
                .map(cells -> of(map, cells.build()))
                .sorted(Comparator.comparingDouble(MotionRegion::motion).reversed())
                .toList();
    }

    private static MotionRegion of(MotionMap map, IntStream members) {
        int[] cells = members.toArray();
        return new MotionRegion(
                map,
                cells,
                Arrays.stream(cells).mapToDouble(i -> map.values()[i]).sum());
    }

    MotionRegion where(IntPredicate kept) {
        return of(map, Arrays.stream(cells).filter(kept));
    }

    /** The activity that it has if it is an object, from 0 to 1. */
    double size() {
        return motion / (motion + (map.fixedCamera() ? HALF_IF_FIXED : HALF_IF_MOVING));
    }

    /** The mean of a value of its cells, weighted by their motion. */
    double mean(IntToDoubleFunction value) {
        double sum = 0;
        for (int cell : cells) {
            sum += map.values()[cell] * value.applyAsDouble(cell);
        }
        return sum / motion;
    }

    /** At the size of the grid. */
    Rle mask() {
        FrameSize grid = map.grid();
        BinaryMask mask = BinaryMask.empty(grid.width(), grid.height());
        Arrays.stream(cells).forEach(cell -> mask.pixels()[cell] = 1);
        return Rle.encode(mask);
    }
}
