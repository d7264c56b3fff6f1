package io.flowcut.activities.propose.foreground;

import java.util.Arrays;

/** Finds the points that are nearest to others, by a k-d tree (Bentley, 1975; Arya and Mount, 1993). Thread-safe. */
final class NearestPoints {
    /** Points of a leaf, at most; the JIT compares eight at once. */
    private static final int LEAF = 64;

    /** Factor by which the square of a distance that is found may exceed the true one. Few do, and much of the time is saved. */
    private static final float SLACK = 3;

    private final float[] points;
    private final int length;

    /** The points of the tree, leaf by leaf. */
    private final int[] order;

    private final Node root;

    private sealed interface Node {}

    private record Fork(int axis, float border, Node below, Node above) implements Node {}

    /** @param axes the numbers of its points, axis by axis */
    private record Leaf(int first, float[][] axes) implements Node {}

    /** Each point has {@code length} numbers. Only those {@code among} can be found, of which there is at least one. */
    NearestPoints(float[] points, int length, int[] among) {
        this.points = points;
        this.length = length;
        order = among.clone();
        root = grow(0, order.length);
    }

    private Node grow(int from, int to) {
        float[][] axes = new float[length][to - from];
        int widest = 0;
        double most = -1;
        for (int axis = 0; axis < length; axis++) {
            double sum = 0;
            double squares = 0;
            for (int i = from; i < to; i++) {
                float value = points[order[i] * length + axis];
                axes[axis][i - from] = value;
                sum += value;
                squares += value * value;
            }
            double spread = squares - sum * sum / (to - from);
            if (spread > most) {
                most = spread;
                widest = axis;
            }
        }
        if (to - from <= LEAF) {
            return new Leaf(from, axes);
        }
        sort(from, axes[widest]);
        int middle = (from + to) / 2;
        float border = points[order[middle] * length + widest];
        return new Fork(widest, border, grow(from, middle), grow(middle, to));
    }

    /** Orders some points by their values. */
    private void sort(int from, float[] values) {
        long[] keys = new long[values.length];
        for (int i = 0; i < keys.length; i++) {
            int bits = Float.floatToIntBits(values[i]);
            // The bits of negative numbers count the other way.
            keys[i] = (long) (bits < 0 ? bits ^ Integer.MAX_VALUE : bits) << Integer.SIZE | order[from + i];
        }
        Arrays.sort(keys);
        for (int i = 0; i < keys.length; i++) {
            order[from + i] = (int) keys[i];
        }
    }

    /** One search after the other. Not thread-safe. */
    final class Search {
        /** The squares of the distances of the points that were found, the nearest first, and these points. */
        final float[] nearest;

        final int[] which;
        private final float[] squares = new float[LEAF];

        /** Along each axis, the square of the distance to the part of the tree that is looked at. */
        private final float[] away = new float[length];

        private int at;

        Search(int most) {
            nearest = new float[most];
            which = new int[most];
        }

        /** Looks around a point, within the square of a distance; returns how many are found. */
        int around(int point, float farthest) {
            at = point * length;
            Arrays.fill(nearest, farthest);
            visit(root, 0);
            int found = 0;
            while (found < nearest.length && nearest[found] < farthest) {
                found++;
            }
            return found;
        }

        private void visit(Node node, float least) {
            if (!(node instanceof Fork fork)) {
                compare((Leaf) node);
                return;
            }
            float beyond = points[at + fork.axis()] - fork.border();
            visit(beyond < 0 ? fork.below() : fork.above(), least);
            float before = away[fork.axis()];
            float farther = least - before + beyond * beyond;
            if (SLACK * farther < nearest[nearest.length - 1]) {
                away[fork.axis()] = beyond * beyond;
                visit(beyond < 0 ? fork.above() : fork.below(), farther);
                away[fork.axis()] = before;
            }
        }

        private void compare(Leaf leaf) {
            Arrays.fill(squares, 0);
            for (int axis = 0; axis < length; axis++) {
                addSquares(points[at + axis], leaf.axes()[axis], squares);
            }
            for (int i = 0; i < leaf.axes()[0].length; i++) {
                if (squares[i] < nearest[nearest.length - 1]) {
                    keep(order[leaf.first() + i], squares[i]);
                }
            }
        }

        private void keep(int point, float square) {
            int rank = nearest.length - 1;
            for (; rank > 0 && nearest[rank - 1] > square; rank--) {
                nearest[rank] = nearest[rank - 1];
                which[rank] = which[rank - 1];
            }
            nearest[rank] = square;
            which[rank] = point;
        }
    }

    /** A loop that the JIT vectorises. */
    private static void addSquares(float value, float[] values, float[] squares) {
        for (int i = 0; i < values.length; i++) {
            float difference = value - values[i];
            squares[i] += difference * difference;
        }
    }
}
