package io.flowcut.activities.models.tokens;

import io.flowcut.activities.image.RgbImage;

/**
 * The grid of tokens that covers an image.
 *
 * @param fixedRows rows for every image; 0 when the grid follows the image's aspect
 * @param fixedColumns columns for every image; 0 likewise
 * @param shorterSide tokens along the shorter side where the grid follows the aspect; fewer on images that are more than
 *     16 times as long as wide, so that no grid has more than 16 times the square of it
 */
public record TokenGrid(int fixedRows, int fixedColumns, double shorterSide) {
    private static final String FIT = "fit";
    /** The graph over the tokens grows with their square: an image of 4096x16 would ask for half a million of them. */
    private static final double LARGEST_ASPECT = 16;

    /** The grid of tokens of {@code patch} pixels on an image of a size such as 480x848 or fit480. */
    static TokenGrid of(String size, int patch) {
        if (size.startsWith(FIT)) {
            return new TokenGrid(0, 0, Double.parseDouble(size.substring(FIT.length())) / patch);
        }
        String[] sides = size.split("x");
        int rows = Math.max(1, Integer.parseInt(sides[0]) / patch);
        return new TokenGrid(rows, Math.max(1, Integer.parseInt(sides[1]) / patch), 0);
    }

    public int rows(RgbImage image) {
        return length(fixedRows, image.height(), image.width());
    }

    public int columns(RgbImage image) {
        return length(fixedColumns, image.width(), image.height());
    }

    /** For an image of this size in pixels. */
    long tokens(int width, int height) {
        return (long) length(fixedRows, height, width) * length(fixedColumns, width, height);
    }

    private int length(int fixed, int side, int otherSide) {
        double shorter = Math.min(side, otherSide);
        double aspect = Math.max(side, otherSide) / shorter;
        double tokens = aspect > LARGEST_ASPECT ? shorterSide * Math.sqrt(LARGEST_ASPECT / aspect) : shorterSide;
        return fixed > 0 ? fixed : Math.max(1, (int) Math.rint(side * tokens / shorter));
    }
}
