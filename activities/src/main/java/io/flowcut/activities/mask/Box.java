package io.flowcut.activities.mask;

/** A rectangle of pixels inside a picture. */
public record Box(int left, int top, int width, int height) {
    /** The column after its last one. */
    public int right() {
        return left + width;
    }

    /** The row after its last one. */
    public int bottom() {
        return top + height;
    }

    public long area() {
        return (long) width * height;
    }

    /** The smallest box around both. */
    public Box with(Box other) {
        int x = Math.min(left, other.left);
        int y = Math.min(top, other.top);
        return new Box(x, y, Math.max(right(), other.right()) - x, Math.max(bottom(), other.bottom()) - y);
    }

    /** Its pixels of a picture that has {@code channels} bytes a pixel. */
    public byte[] cut(byte[] picture, int pictureWidth, int channels) {
        byte[] part = new byte[channels * width * height];
        for (int y = 0; y < height; y++) {
            System.arraycopy(
                    picture,
                    channels * ((top + y) * pictureWidth + left),
                    part,
                    channels * y * width,
                    channels * width);
        }
        return part;
    }

    /** Puts its pixels, a byte each, in their place in a picture. */
    public void paste(byte[] part, byte[] picture, int pictureWidth) {
        for (int y = 0; y < height; y++) {
            System.arraycopy(part, y * width, picture, (top + y) * pictureWidth + left, width);
        }
    }
}
