package io.flowcut.activities.objects;

import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * Which object each pixel of a frame belongs to.
 *
 * @param labels one unsigned byte a pixel, rows from the top: 0 background, 1 to 254 objects, 255 void (not judged)
 */
public record LabelMap(int width, int height, byte[] labels) {
    /** Label of pixels that are not judged. */
    public static final int VOID = 255;

    public LabelMap {
        if (width < 1 || height < 1 || labels.length != (long) width * height) {
            throw new IllegalArgumentException(
                    "not labels of " + width + "x" + height + ": " + labels.length + " bytes");
        }
    }

    /** The mask of each object that is there, by its label. */
    public SortedMap<Integer, Rle> objects() {
        int[] areas = areas();
        SortedMap<Integer, Rle> objects = new TreeMap<>();
        for (int label = 1; label < VOID; label++) {
            if (areas[label] > 0) {
                objects.put(label, mask(label));
            }
        }
        return objects;
    }

    /** The pixels of one label. */
    public Rle mask(int label) {
        byte[] pixels = new byte[labels.length];
        for (int i = 0; i < pixels.length; i++) {
            pixels[i] = (byte) ((labels[i] & 0xff) == label ? 1 : 0);
        }
        return Rle.encode(new BinaryMask(width, height, pixels));
    }

    /** The number of pixels of each label. */
    public int[] areas() {
        int[] areas = new int[VOID + 1];
        for (byte label : labels) {
            areas[label & 0xff]++;
        }
        return areas;
    }

    /** The highest label that is there, up to a limit. */
    public int highest(int most) {
        int[] areas = areas();
        return IntStream.rangeClosed(0, most)
                .filter(label -> areas[label] > 0)
                .max()
                .orElse(0);
    }

    /** The map in which each label is replaced by what a function makes of it. */
    public LabelMap relabelled(IntUnaryOperator replacement) {
        int[] table = IntStream.rangeClosed(0, VOID).map(replacement).toArray();
        byte[] replaced = new byte[labels.length];
        for (int i = 0; i < replaced.length; i++) {
            replaced[i] = (byte) table[labels[i] & 0xff];
        }
        return new LabelMap(width, height, replaced);
    }

    /** All that has a label, as the object 1. */
    public LabelMap asOneObject() {
        return relabelled(Integer::signum);
    }

    /** The labels at another size, each pixel that of the nearest one here. */
    public LabelMap resized(int newWidth, int newHeight) {
        byte[] nearest = new byte[newWidth * newHeight];
        for (int y = 0; y < newHeight; y++) {
            int sourceRow = (int) ((y + 0.5) / newHeight * height);
            for (int x = 0; x < newWidth; x++) {
                nearest[y * newWidth + x] = labels[sourceRow * width + (int) ((x + 0.5) / newWidth * width)];
            }
        }
        return new LabelMap(newWidth, newHeight, nearest);
    }
}
