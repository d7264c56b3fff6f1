package io.flowcut.activities.objects;

import io.flowcut.workflows.video.Box;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * A mask in memory.
 *
 * @param pixels one byte a pixel, 1 inside and 0 outside, rows from the top
 */
public record BinaryMask(int width, int height, byte[] pixels) {
    private static final byte OPEN = 2;

    public BinaryMask {
        if (width < 1 || height < 1 || pixels.length != (long) width * height) {
            throw new IllegalArgumentException(
                    "not a mask of " + width + "x" + height + ": " + pixels.length + " bytes");
        }
    }

    /** An empty mask of at most 2^31 - 1 pixels. */
    public static BinaryMask empty(int width, int height) {
        return new BinaryMask(width, height, new byte[Math.multiplyExact(width, height)]);
    }

    /** The pixels of a box that pass a test, which gets their index. */
    public static BinaryMask where(int width, int height, Box box, IntPredicate inside) {
        byte[] pixels = new byte[width * height];
        for (int y = box.top(); y < box.bottom(); y++) {
            for (int pixel = y * width + box.left(); pixel < y * width + box.right(); pixel++) {
                pixels[pixel] = (byte) (inside.test(pixel) ? 1 : 0);
            }
        }
        return new BinaryMask(width, height, pixels);
    }

    /** The pixels whose probability, row-major, is above one half. */
    public static BinaryMask likely(float[] probability, int width, int height) {
        byte[] pixels = new byte[probability.length];
        for (int i = 0; i < pixels.length; i++) {
            // The sign of the difference, for a branch would be mispredicted at every boundary.
            pixels[i] = (byte) (Float.floatToRawIntBits(0.5f - probability[i]) >>> 31);
        }
        return new BinaryMask(width, height, pixels);
    }

    /** Number of pixels inside. */
    public int area() {
        int area = 0;
        for (byte pixel : pixels) {
            area += pixel;
        }
        return area;
    }

    /** Fills holes in place: 4-connected regions outside the mask that do not touch the border of the image. */
    public void fillHoles() {
        // What touches the border of the mask's box is open to that of the image.
        box().ifPresent(box -> {
            BinaryMask part = cut(box);
            part.fillFromBorder();
            box.paste(part.pixels, pixels, width);
        });
    }

    /** A copy of what lies in a box. */
    public BinaryMask cut(Box box) {
        return new BinaryMask(box.width(), box.height(), box.cut(pixels, width, 1));
    }

    /** The smallest box around the mask; none when it is empty. */
    public Optional<Box> box() {
        byte[] nothing = new byte[width];
        int left = width;
        int right = 0;
        int top = height;
        int bottom = 0;
        for (int y = 0; y < height; y++) {
            int first = Arrays.mismatch(pixels, y * width, (y + 1) * width, nothing, 0, width);
            if (first >= 0) {
                int end = width;
                while (end > right && pixels[y * width + end - 1] == 0) {
                    end--;
                }
                left = Math.min(left, first);
                right = end;
                top = Math.min(top, y);
                bottom = y + 1;
            }
        }
        return bottom == 0 ? Optional.empty() : Optional.of(new Box(left, top, right - left, bottom - top));
    }

    private void fillFromBorder() {
        int[] stack = new int[pixels.length];
        int depth = 0;
        for (int x = 0; x < width; x++) {
            depth = open(x, stack, depth);
            depth = open(pixels.length - 1 - x, stack, depth);
        }
        for (int y = 0; y < height; y++) {
            depth = open(y * width, stack, depth);
            depth = open(y * width + width - 1, stack, depth);
        }
        while (depth > 0) {
            int pixel = stack[--depth];
            int x = pixel % width;
            depth = x > 0 ? open(pixel - 1, stack, depth) : depth;
            depth = x < width - 1 ? open(pixel + 1, stack, depth) : depth;
            depth = pixel >= width ? open(pixel - width, stack, depth) : depth;
            depth = pixel < pixels.length - width ? open(pixel + width, stack, depth) : depth;
        }
        for (int i = 0; i < pixels.length; i++) {
            pixels[i] = (byte) (pixels[i] == OPEN ? 0 : 1);
        }
    }

    /** Marks a pixel outside the mask as open to the border and puts it on the stack, once. */
    private int open(int pixel, int[] stack, int depth) {
        if (pixels[pixel] != 0) {
            return depth;
        }
        pixels[pixel] = OPEN;
        stack[depth] = pixel;
        return depth + 1;
    }
}
