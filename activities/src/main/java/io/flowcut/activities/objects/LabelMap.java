package io.flowcut.activities.objects;

import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Which object each pixel of a frame belongs to.
 *
 * @param labels one unsigned byte a pixel, rows from the top: 0 background, 1 to 254 objects, 255 void (not judged)
 * @param high of a map with 16 bits the upper byte of each label, and then 65535 is void; null for one with 8
 */
public record LabelMap(int width, int height, byte[] labels, byte @Nullable [] high) {
    /** Label of pixels that are not judged. */
    public static final int VOID = 255;

    /** The label of pixels that are not judged, in an image of 16 bits. */
    public static final int DEEP_VOID = 65535;

    public LabelMap(int width, int height, byte[] labels, byte @Nullable [] high) {
        if (width < 1 || height < 1 || labels.length != (long) width * height) {
            throw new IllegalArgumentException(
                    "not labels of " + width + "x" + height + ": " + labels.length + " bytes");
        }
        this.width = width;
        this.height = height;
        this.labels = labels;
        this.high = high;
    }

    /** A map with 8 bits. */
    public LabelMap(int width, int height, byte[] labels) {
        this(width, height, labels, null);
    }

    /** A map with 16 bits, of the label of each pixel. */
    public static LabelMap deep(int width, int height, IntUnaryOperator labelAt) {
        return of(width, height, /* deep= */ true, labelAt);
    }

    public static LabelMap of(int width, int height, boolean deep, IntUnaryOperator labelAt) {
        byte[] low = new byte[width * height];
        byte[] upper = deep ? new byte[low.length] : null;
        for (int i = 0; i < low.length; i++) {
            int label = labelAt.applyAsInt(i);
            low[i] = (byte) label;
            if (upper != null) {
                upper[i] = (byte) (label >> 8);
            }
        }
        return new LabelMap(width, height, low, upper);
    }

    public LabelMap copy() {
        return new LabelMap(width, height, labels.clone(), high == null ? null : high.clone());
    }

    public int label(int pixel) {
        return (labels[pixel] & 0xff) | (high == null ? 0 : (high[pixel] & 0xff) << 8);
    }

    public boolean isDeep() {
        return high != null;
    }

    public int voidLabel() {
        return isDeep() ? DEEP_VOID : VOID;
    }

    /** The mask of each object that is there, by its label. One pass finds all, which may be thousands. */
    public SortedMap<Integer, Rle> objects() {
        return masks(label -> label != 0 && label != voidLabel());
    }

    public Rle mask(int label) {
        return masks(one -> one == label).getOrDefault(label, Rle.empty(width, height));
    }

    private SortedMap<Integer, Rle> masks(IntPredicate wanted) {
        BitSet starts = new BitSet(labels.length);
        markRuns(labels, starts);
        if (high != null) {
            markRuns(high, starts);
        }
        Map<Integer, IntStream.Builder> edges = new HashMap<>();
        IntStream.Builder open = null;
        for (int at = 0; at >= 0; at = starts.nextSetBit(at + 1)) {
            if (open != null) {
                open.add(at);
            }
            int label = label(at % height * width + at / height);
            open = wanted.test(label)
                    ? edges.computeIfAbsent(label, none -> IntStream.builder()).add(at)
                    : null;
        }
        SortedMap<Integer, Rle> masks = new TreeMap<>();
        edges.forEach((label, own) -> {
            int[] ends = own.add(labels.length).build().toArray();
            int[] counts = new int[ends.length];
            Arrays.setAll(counts, i -> ends[i] - (i == 0 ? 0 : ends[i - 1]));
            masks.put(label, Rle.ofCounts(width, height, counts));
        });
        return masks;
    }

    /**
     * Marks the pixels that differ from the one before them, counted down the columns as in {@link Rle}. Comparing whole rows is many times as fast
     * as walking down the columns.
     */
    private void markRuns(byte[] values, BitSet starts) {
        for (int x = 1; x < width; x++) {
            if (values[x] != values[values.length - width + x - 1]) {
                starts.set(x * height);
            }
        }
        forEachDifference(values, width, values.length, -width, i -> starts.set(i % width * height + i / width));
    }

    /** Visits the indices of a range whose label differs from the label at an offset. Equal labels are skipped by vector instructions. */
    public static void forEachDifference(byte[] labels, int from, int to, int offset, IntConsumer visitor) {
        int i = from;
        while (i < to) {
            if (labels[i] != labels[i + offset]) {
                visitor.accept(i++);
            } else {
                int equal = Arrays.mismatch(labels, i, to, labels, i + offset, to + offset);
                i = equal < 0 ? to : i + equal;
            }
        }
    }

    /** The number of pixels of each label. */
    public int[] areas() {
        int[] areas = new int[voidLabel() + 1];
        for (int i = 0; i < labels.length; i++) {
            areas[label(i)]++;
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
        return of(width, height, isDeep(), i -> replacement.applyAsInt(label(i)));
    }

    /** All that has a label, as the object 1. */
    public LabelMap asOneObject() {
        return of(width, height, /* deep= */ false, i -> Integer.signum(label(i)));
    }

    /** The labels at another size, each pixel that of the nearest one here. */
    public LabelMap resized(int newWidth, int newHeight) {
        if (newWidth == width && newHeight == height) {
            return this;
        }
        return of(newWidth, newHeight, isDeep(), i -> {
            int y = i / newWidth;
            int row = (int) ((y + 0.5) / newHeight * height);
            return label(row * width + (int) ((i % newWidth + 0.5) / newWidth * width));
        });
    }
}
