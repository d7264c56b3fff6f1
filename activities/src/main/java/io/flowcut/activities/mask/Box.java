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

    /** What it shares with another one; without area where that is nothing. */
    public Box within(Box other) {
        int x = Math.max(left, other.left);
        int y = Math.max(top, other.top);
        return new Box(
                x,
                y,
                Math.max(0, Math.min(right(), other.right()) - x),
                Math.max(0, Math.min(bottom(), other.bottom()) - y));
    }

    /** Whether it shares a pixel with another one. */
    public boolean meets(Box other) {
        return Math.max(left, other.left) < Math.min(right(), other.right())
                && Math.max(top, other.top) < Math.min(bottom(), other.bottom());
    }

    public Box moved(int x, int y) {
        return new Box(left + x, top + y, width, height);
    }

    /** @param share of the way from this box to the other */
    public Box towards(Box other, double share) {
        int x = between(left, other.left, share);
        int y = between(top, other.top, share);
        return new Box(x, y, between(right(), other.right(), share) - x, between(bottom(), other.bottom(), share) - y);
    }

    private static int between(int first, int second, double share) {
        return (int) Math.round(first + share * (second - first));
    }

    public double iou(Box other) {
        long shared = within(other).area();
        return shared == 0 ? 0 : (double) shared / (area() + other.area() - shared);
    }

    /** The box with a margin on each side, which is a share of its size and at least a pixel. */
    public Box grown(double share) {
        return grown((int) Math.ceil(share * width), (int) Math.ceil(share * height));
    }

    /** The box with so many more pixels on each side. */
    public Box grown(int x, int y) {
        return new Box(left - x, top - y, width + 2 * x, height + 2 * y);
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
