package io.flowcut.activities.output;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the landmarks that a thumbnail matches without comparing it with all of them: a k-d tree over the cells of their thumbnails. */
final class LandmarkIndex {
    private static final int LEAF = 8;

    /** The cell that divides a node is chosen on so many of its landmarks. */
    private static final int SAMPLE = 32;

    /** A node that is deeper stays a leaf, for the sake of the stack. */
    private static final int DEEPEST = 500;

    /** Only a leaf has landmarks. */
    private List<Landmark> landmarks;

    private int cell;
    private @Nullable LandmarkIndex dark;
    private @Nullable LandmarkIndex bright;

    /** The levels of the cell beyond which a thumbnail matches no landmark of that half. */
    private int darkUpTo;

    private int brightFrom;

    LandmarkIndex(List<Landmark> landmarks) {
        this(landmarks, 0);
    }

    private LandmarkIndex(List<Landmark> all, int depth) {
        landmarks = all;
        if (all.size() <= LEAF || depth == DEEPEST) {
            return;
        }
        int threshold = chooseCell();
        Map<Boolean, List<Landmark>> halves =
                all.stream().collect(Collectors.partitioningBy(one -> one.image[cell] <= threshold));
        List<Landmark> darker = halves.getOrDefault(true, List.of());
        List<Landmark> brighter = halves.getOrDefault(false, List.of());
        if (!brighter.isEmpty()) {
            darkUpTo = darker.stream()
                    .mapToInt(one -> one.image[cell] + one.tolerance)
                    .max()
                    .orElseThrow();
            brightFrom = brighter.stream()
                    .mapToInt(one -> one.image[cell] - one.tolerance)
                    .min()
                    .orElseThrow();
            dark = new LandmarkIndex(darker, depth + 1);
            bright = new LandmarkIndex(brighter, depth + 1);
            landmarks = List.of();
        }
    }

    /** Takes the cell that varies most, and returns the middle of its levels. */
    private int chooseCell() {
        int count = Math.min(SAMPLE, landmarks.size());
        byte[][] sample = new byte[count][];
        Arrays.setAll(sample, i -> landmarks.get(i * landmarks.size() / count).image);
        int middle = 0;
        int largest = -1;
        for (int candidate = 0; candidate < Thumbnails.CELLS; candidate++) {
            int sum = 0;
            int squares = 0;
            int lowest = Byte.MAX_VALUE;
            int highest = Byte.MIN_VALUE;
            for (byte[] image : sample) {
                int level = image[candidate];
                sum += level;
                squares += level * level;
                lowest = Math.min(lowest, level);
                highest = Math.max(highest, level);
            }
            int variance = count * squares - sum * sum;
            if (variance > largest) {
                largest = variance;
                cell = candidate;
                middle = Math.floorDiv(lowest + highest, 2);
            }
        }
        return middle;
    }

    /** Passes on each landmark from which no cell of a thumbnail differs by more than its tolerance. */
    void forEachMatch(byte[] image, Consumer<Landmark> action) {
        for (Landmark one : landmarks) {
            if (Thumbnails.difference(one.image, image, one.tolerance) <= one.tolerance) {
                action.accept(one);
            }
        }
        if (dark != null && image[cell] <= darkUpTo) {
            dark.forEachMatch(image, action);
        }
        if (bright != null && image[cell] >= brightFrom) {
            bright.forEachMatch(image, action);
        }
    }
}
