package io.flowcut.activities.select;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;
import java.util.Arrays;
import java.util.List;

/**
 * How a moving region differs from the frames before and after it. It is cheap enough to describe every drop of a shower.
 *
 * @param core the cells of its largest part without a gap. Flakes that happen to be near each other form a large region, but no large core
 * @param sharpness the steepness of the edges that it adds, as a share of its change. Most objects have more than 0.5. Mist, shadows and drops before the lens
 *     have less than 0.35, because they are blurred and let the background through
 * @param tint its mean change in red, green and blue, as a share of the same
 */
record MotionTexture(int core, double sharpness, double[] tint) {
    /** Another region looks alike if its core has at least this share of the cells, and its sharpness and tint differ by no more than a factor and a distance. */
    private static final double SMALLER = 0.33;

    private static final double SHARPER = 1.5;
    private static final double TINTED = 0.45;

    /** Regions that are less sharp have no texture to tell them apart, and their tint depends on what the other frames show. */
    private static final double FEATURELESS = 0.4;

    /** A core of at most so many cells is too small to have a texture, and may be a piece of any other region. */
    private static final int TINY = 4;

    /** What the textures of a frame's regions are computed from: the size of the core that each cell is in, its steepest new edge, its largest change, and its mean change in colour. */
    record Changes(int[] cores, float[] edges, float[] changes, float[] colours) {
        /** @param pairs the frame with one or two others */
        static Changes of(MotionMap map, List<FramePair> pairs) {
            FrameSize grid = map.grid();
            int cells = map.values().length;
            Changes all = new Changes(cores(map), new float[cells], new float[cells], new float[3 * cells]);
            for (int cell = 0; cell < cells; cell++) {
                if (map.values()[cell] > 0) {
                    all.measure(cell, cell % grid.width(), cell / grid.width(), grid, pairs);
                }
            }
            return all;
        }

        private static int[] cores(MotionMap map) {
            byte[] moving = new byte[map.values().length];
            for (int cell = 0; cell < moving.length; cell++) {
                moving[cell] = (byte) Math.round(map.values()[cell]);
            }
            int[] numbers =
                    PlaneFilter.regions(moving, map.grid().width(), map.grid().height());
            int[] sizes = new int[moving.length + 1];
            Arrays.stream(numbers).filter(number -> number > 0).forEach(number -> sizes[number]++);
            return Arrays.stream(numbers).map(number -> sizes[number]).toArray();
        }

        private void measure(int cell, int column, int row, FrameSize grid, List<FramePair> pairs) {
            RgbImage frame = pairs.getFirst().frame();
            int left = column * frame.width() / grid.width();
            int top = row * frame.height() / grid.height();
            changes[cell] = Float.MAX_VALUE;
            for (FramePair pair : pairs) {
                float largest = 0;
                for (int y = top; y < Math.min(top + FramePair.CELL, frame.height() - 1); y++) {
                    for (int x = left; x < Math.min(left + FramePair.CELL, frame.width() - 1); x++) {
                        int at = 3 * (y * frame.width() + x);
                        edges[cell] = Math.max(edges[cell], edge(frame, at) - edge(pair.other(), at));
                        largest = Math.max(largest, distance(frame, at, pair.other(), at));
                        for (int k = 0; k < 3; k++) {
                            float change = level(frame, at + k) - level(pair.other(), at + k);
                            colours[3 * cell + k] += change / (pairs.size() * FramePair.CELL * FramePair.CELL);
                        }
                    }
                }
                changes[cell] = Math.min(changes[cell], largest);
            }
        }

        private static float edge(RgbImage image, int at) {
            return Math.max(distance(image, at, image, at + 3), distance(image, at, image, at + 3 * image.width()));
        }

        private static float distance(RgbImage one, int at, RgbImage other, int otherAt) {
            int sum = 0;
            for (int k = 0; k < 3; k++) {
                sum += Math.abs(level(one, at + k) - level(other, otherAt + k));
            }
            return sum / 3f;
        }

        private static int level(RgbImage image, int index) {
            return image.pixels()[index] & 0xff;
        }

        MotionTexture of(MotionRegion region) {
            double squaredEdges = region.mean(cell -> edges[cell] * edges[cell]);
            double squaredChanges = 1 + region.mean(cell -> changes[cell] * changes[cell]);
            double change = 1 + region.mean(cell -> changes[cell]);
            double[] tint = new double[3];
            Arrays.setAll(tint, k -> region.mean(cell -> colours[3 * cell + k]) / change);
            int core =
                    Arrays.stream(region.cells()).map(cell -> cores[cell]).max().orElse(0);
            return new MotionTexture(core, Math.sqrt(squaredEdges / squaredChanges), tint);
        }
    }

    boolean isDark() {
        return core > TINY && Arrays.stream(tint).sum() < 0;
    }

    /** A much smaller region never looks alike, so snow does not hide a white animal. */
    boolean isRepeatedBy(MotionTexture other) {
        double squares = 0;
        for (int k = 0; k < tint.length; k++) {
            squares += Math.pow(tint[k] - other.tint[k], 2);
        }
        double sharper = Math.max(sharpness, other.sharpness);
        boolean alike = sharper <= SHARPER * Math.min(sharpness, other.sharpness) && squares <= TINTED * TINTED;
        return other.core >= SMALLER * core && (alike || sharper < FEATURELESS || core <= TINY);
    }
}
