package io.flowcut.activities.flow;

/**
 * Values of planes of one size at places between their pixels, by bilinear interpolation; beyond the border as at the border.
 * Several planes are read at a place that was worked out once. Not thread-safe.
 */
public final class BilinearSampler {
    private final int width;
    private final int height;
    private int topLeft;
    private int topRight;
    private int bottomLeft;
    private int bottomRight;
    private float right;
    private float down;

    public BilinearSampler(int width, int height) {
        this.width = width;
        this.height = height;
    }

    /** Chooses the place that values are read at, in pixels; centres of pixels are at whole numbers. */
    public void moveTo(float x, float y) {
        // Math.min and Math.max of floats take longer, since they order zeros by their signs.
        float u = x < 0 ? 0 : x > width - 1 ? width - 1 : x;
        float v = y < 0 ? 0 : y > height - 1 ? height - 1 : y;
        int column = (int) u;
        int row = (int) v;
        int nextColumn = Math.min(column + 1, width - 1);
        int nextRow = Math.min(row + 1, height - 1);
        topLeft = row * width + column;
        topRight = row * width + nextColumn;
        bottomLeft = nextRow * width + column;
        bottomRight = nextRow * width + nextColumn;
        right = u - column;
        down = v - row;
    }

    /** The value there of one of the channels, which are interleaved. */
    public float value(float[] plane, int channels, int channel) {
        float above = (1 - right) * plane[topLeft * channels + channel] + right * plane[topRight * channels + channel];
        float below =
                (1 - right) * plane[bottomLeft * channels + channel] + right * plane[bottomRight * channels + channel];
        return (1 - down) * above + down * below;
    }
}
