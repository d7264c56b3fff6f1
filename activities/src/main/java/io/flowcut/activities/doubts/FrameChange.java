package io.flowcut.activities.doubts;

import com.google.common.math.Quantiles;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Finds the pixels that differ between two frames of a still camera by more than the light and the noise explain. */
final class FrameChange {
    /** Side of the squares in which the light and the noise are taken to be even, in pixels. */
    private static final int TILE = 32;

    /** Levels of a colour channel that compression may change even where there is no noise. */
    private static final int LEAST_CHANGE = 16;

    /** A change is so many times the median difference, which is about five standard deviations of the noise. */
    private static final int ABOVE_NOISE = 7;

    /** Added to levels before they are divided, so that black has a ratio. */
    private static final float BLACK = 4;

    /** Shares of the pixels and of the tiles with a change, above which the camera or the background moves. */
    private static final double MOST_PIXELS = 0.05;

    private static final double MOST_TILES = 0.4;

    /** The light is estimated from one pixel in so many. */
    private static final int SPACING = 13;

    private FrameChange() {}

    /** A mask of the changed pixels; empty if so much changes that it tells nothing about objects. */
    static Optional<Plane> between(RgbImage before, RgbImage after) {
        Plane difference = Plane.empty(before.width(), before.height());
        List<Box> tiles = tiles(before.size());
        for (Box tile : tiles) {
            tile.paste(
                    differenceInEqualLight(
                            before.cut(tile).pixels(), after.cut(tile).pixels()),
                    difference.values(),
                    difference.width());
        }
        // Noise is everywhere, while a moving camera leaves the plain parts of the image as they are.
        double noise = Quantiles.quartiles()
                .index(1)
                .compute(tiles.stream()
                        .mapToInt(tile -> difference.cut(tile).quantile(0.5))
                        .toArray());
        Plane changed = difference.above(Math.max(LEAST_CHANGE, ABOVE_NOISE * noise));
        long changedTiles =
                tiles.stream().filter(tile -> area(changed.cut(tile)) > 0).count();
        boolean still =
                area(changed) <= MOST_PIXELS * changed.values().length && changedTiles <= MOST_TILES * tiles.size();
        return still ? Optional.of(changed) : Optional.empty();
    }

    private static List<Box> tiles(FrameSize size) {
        int columns = Math.max(1, size.width() / TILE);
        int rows = Math.max(1, size.height() / TILE);
        List<Box> tiles = new ArrayList<>();
        for (int row = 0; row < rows; row++) {
            for (int column = 0; column < columns; column++) {
                tiles.add(Box.between(
                        column * size.width() / columns,
                        row * size.height() / rows,
                        (column + 1) * size.width() / columns,
                        (row + 1) * size.height() / rows));
            }
        }
        return tiles;
    }

    /** For each pixel of a tile, the largest difference of any colour channel. */
    private static byte[] differenceInEqualLight(byte[] before, byte[] after) {
        byte[] largest = new byte[before.length / 3];
        for (int channel = 0; channel < 3; channel++) {
            double gain = gain(before, after, channel);
            for (int i = channel; i < before.length; i += 3) {
                // The darker frame is brightened, and clipped as the camera has clipped the brighter one.
                double first = Math.min(255 + BLACK, level(before[i]) * Math.max(1, gain));
                double second = Math.min(255 + BLACK, level(after[i]) / Math.min(1, gain));
                largest[i / 3] = (byte) Math.max(largest[i / 3] & 0xff, (int) Math.abs(first - second));
            }
        }
        return largest;
    }

    /** The factor by which the light of a tile has changed. It is a median, which objects do not shift. */
    private static double gain(byte[] before, byte[] after, int channel) {
        double[] ratios = new double[(before.length / 3 + SPACING - 1) / SPACING];
        for (int i = 0; i < ratios.length; i++) {
            int place = 3 * SPACING * i + channel;
            ratios[i] = level(after[place]) / level(before[place]);
        }
        Arrays.sort(ratios);
        return ratios[ratios.length / 2];
    }

    private static float level(byte value) {
        return (value & 0xff) + BLACK;
    }

    static int area(Plane mask) {
        int area = 0;
        for (byte value : mask.values()) {
            area += value;
        }
        return area;
    }
}
