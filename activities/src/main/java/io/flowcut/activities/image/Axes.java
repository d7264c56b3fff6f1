package io.flowcut.activities.image;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/** The channels (C), slices (Z) and times (T) of a stack, and the order in which its pages run through them. */
final class Axes {
    /** The lengths of the axes, first that of the one which changes from page to page. */
    private final Map<Character, Integer> lengths = new LinkedHashMap<>();

    /** @param order some of the letters C, Z and T; the others follow them */
    Axes(String order, Function<Character, Integer> length) {
        (order + "CZT").chars().forEach(axis -> lengths.computeIfAbsent((char) axis, length));
    }

    int length(char axis) {
        return lengths.getOrDefault(axis, 1);
    }

    long planes() {
        return (long) length('C') * length('Z') * length('T');
    }

    /** ImageJ calls the pages of any stack slices, until it is told otherwise. */
    private boolean slicesAreFrames() {
        return length('T') == 1 && length('Z') > 1;
    }

    int frames() {
        return length(slicesAreFrames() ? 'Z' : 'T');
    }

    int slices() {
        return slicesAreFrames() ? 1 : length('Z');
    }

    /** The place of a plane in this order, from 0. */
    long index(long channel, long slice, long time) {
        long index = 0;
        long stride = 1;
        for (char axis : lengths.keySet()) {
            index += stride * (axis == 'C' ? channel : axis == 'Z' ? slice : time);
            stride *= length(axis);
        }
        return index;
    }

    /** What the plane at an index shows. Those after the last that the axes have are further frames. */
    TiffStack.Position at(long index) {
        int[] along = new int[3];
        long rest = index;
        for (char axis : lengths.keySet()) {
            along["CZT".indexOf(axis)] = (int) (rest % length(axis));
            rest /= length(axis);
        }
        long frame = along[slicesAreFrames() ? 1 : 2] + rest * frames();
        return new TiffStack.Position(along[0], slicesAreFrames() ? 0 : along[1], frame);
    }
}
