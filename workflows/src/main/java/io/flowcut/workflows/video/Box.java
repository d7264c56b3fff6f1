package io.flowcut.workflows.video;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;

/** A rectangle of pixels, counted from the top left corner of an image. Stored JSON names its corner in either way. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonPropertyOrder({"x", "y", "width", "height"})
public record Box(
        @JsonProperty("x") @JsonAlias("left") int left,
        @JsonProperty("y") @JsonAlias("top") int top,
        int width,
        int height) {
    /** The box with these edges; without area where they cross. */
    public static Box between(int left, int top, int right, int bottom) {
        return new Box(left, top, Math.max(0, right - left), Math.max(0, bottom - top));
    }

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
        int right = Math.max(right(), other.right());
        int bottom = Math.max(bottom(), other.bottom());
        return between(Math.min(left, other.left), Math.min(top, other.top), right, bottom);
    }

    /** What it shares with another one; without area where that is nothing. */
    public Box within(Box other) {
        int right = Math.min(right(), other.right());
        int bottom = Math.min(bottom(), other.bottom());
        return between(Math.max(left, other.left), Math.max(top, other.top), right, bottom);
    }

    /** Whether it shares a pixel with another one. */
    public boolean meets(Box other) {
        return Math.max(left, other.left) < Math.min(right(), other.right())
                && Math.max(top, other.top) < Math.min(bottom(), other.bottom());
    }

    public Box moved(int x, int y) {
        return new Box(left + x, top + y, width, height);
    }

    /** This box in an image whose sides are longer by these factors. */
    public Box scaled(double across, double down) {
        int x = (int) Math.round(left * across);
        int y = (int) Math.round(top * down);
        return between(x, y, (int) Math.round(right() * across), (int) Math.round(bottom() * down));
    }

    /** @param share of the way from this box to the other */
    public Box towards(Box other, double share) {
        int x = mix(left, other.left, share);
        int y = mix(top, other.top, share);
        return new Box(x, y, mix(right(), other.right(), share) - x, mix(bottom(), other.bottom(), share) - y);
    }

    private static int mix(int first, int second, double share) {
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

    /** Its pixels of an image that has {@code channels} bytes a pixel. */
    public byte[] cut(byte[] image, int imageWidth, int channels) {
        byte[] part = new byte[channels * width * height];
        for (int y = 0; y < height; y++) {
            System.arraycopy(
                    image, channels * ((top + y) * imageWidth + left), part, channels * y * width, channels * width);
        }
        return part;
    }

    /** Puts its pixels, a byte each, in their place in an image. */
    public void paste(byte[] part, byte[] image, int imageWidth) {
        for (int y = 0; y < height; y++) {
            System.arraycopy(part, y * width, image, (top + y) * imageWidth + left, width);
        }
    }
}
