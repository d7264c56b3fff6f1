package io.flowcut.activities.objects;

import io.flowcut.workflows.video.Box;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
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
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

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

    /** The pixels that pass a test, which gets their index. */
    public static BinaryMask where(int width, int height, IntPredicate inside) {
        return where(width, height, new Box(0, 0, width, height), inside);
    }

    /** The pixels within a box that pass a test, which gets their index. */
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
        return above(probability, 0.5f, width, height);
    }

    /** The pixels whose value, row-major, is above a threshold. */
    public static BinaryMask above(float[] values, float threshold, int width, int height) {
        byte[] pixels = new byte[values.length];
        for (int i = 0; i < pixels.length; i++) {
            // The sign of the difference, for a branch would be mispredicted at every boundary.
            pixels[i] = (byte) (Float.floatToRawIntBits(threshold - values[i]) >>> 31);
        }
        return new BinaryMask(width, height, pixels);
    }

    public int area() {
        int area = 0;
        int i = 0;
        for (; i + Long.BYTES <= pixels.length; i += Long.BYTES) {
            area += Long.bitCount(eight(pixels, i));
        }
        for (; i < pixels.length; i++) {
            area += pixels[i];
        }
        return area;
    }

    /** Eight pixels in a row, to be counted at once. */
    static long eight(byte[] pixels, int first) {
        return (long) LONGS.get(pixels, first);
    }

    /** Fills holes in place: 4-connected regions outside the mask that do not touch the border of the image. */
    public void fillHoles() {
        box().ifPresent(this::fillHoles);
    }

    /** Floods the background from a margin around the mask's box. A step beyond the end of a row only leads into the margin again. */
    private void fillHoles(Box box) {
        Box inner = new Box(1, 1, box.width(), box.height());
        int stride = box.width() + 2;
        byte[] padded = new byte[stride * (box.height() + 2)];
        inner.paste(box.cut(pixels, width, 1), padded, stride);
        int[] steps = {-1, 1, -stride, stride};
        int[] stack = new int[padded.length];
        padded[0] = OPEN;
        for (int depth = 1; depth > 0; ) {
            int pixel = stack[--depth];
            for (int step : steps) {
                int next = pixel + step;
                if (next >= 0 && next < padded.length && padded[next] == 0) {
                    padded[next] = OPEN;
                    stack[depth++] = next;
                }
            }
        }
        for (int i = 0; i < padded.length; i++) {
            padded[i] = (byte) (padded[i] == OPEN ? 0 : 1);
        }
        box.paste(inner.cut(padded, stride, 1), pixels, width);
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
}
