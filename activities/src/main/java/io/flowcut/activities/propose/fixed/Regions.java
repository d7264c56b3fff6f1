package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.workflows.video.Box;
import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;

/** The 8-connected regions of a mask, numbered from 1. */
final class Regions {
    private final int width;
    private final int[] labels;
    private final int[] areas;
    private final int[] lefts;
    private final int[] tops;
    private final int[] rights;
    private final int[] bottoms;

    Regions(Plane mask) {
        width = mask.width();
        try (Mat in = mask.mat();
                Mat numbers = new Mat()) {
            areas = new int[opencv_imgproc.connectedComponents(in, numbers)];
            labels = PlaneFilter.ints(numbers);
        }
        lefts = new int[end()];
        tops = new int[end()];
        rights = new int[end()];
        bottoms = new int[end()];
        for (int y = 0; y < mask.height(); y++) {
            measureRow(y);
        }
    }

    /** Adds each run of a row to its region. OpenCV's statistics visit every pixel, which takes several times as long as the labelling. */
    private void measureRow(int y) {
        int row = y * width;
        int left = 0;
        while (left < width) {
            int change = Arrays.mismatch(labels, row + left, row + width - 1, labels, row + left + 1, row + width);
            int right = change < 0 ? width : left + change + 1;
            int region = labels[row + left];
            if (areas[region] == 0) {
                lefts[region] = left;
                tops[region] = y;
            }
            lefts[region] = Math.min(lefts[region], left);
            rights[region] = Math.max(rights[region], right);
            bottoms[region] = y + 1;
            areas[region] += right - left;
            left = right;
        }
    }

    /** The number after the last one. */
    int end() {
        return areas.length;
    }

    /** The region of a pixel; 0 outside the mask. */
    int at(int pixel) {
        return labels[pixel];
    }

    Box box(int region) {
        return Box.between(lefts[region], tops[region], rights[region], bottoms[region]);
    }

    int area(int region) {
        return areas[region];
    }

    /** The mask of the regions, by their numbers, that pass a test; 0 stands for what lies outside them all. */
    Plane where(IntPredicate wanted) {
        byte[] taken = new byte[end()];
        IntStream.range(0, end()).filter(wanted).forEach(region -> taken[region] = 1);
        Plane mask = Plane.empty(width, labels.length / width);
        for (int i = 0; i < labels.length; i++) {
            mask.values()[i] = taken[labels[i]];
        }
        return mask;
    }

    /** The mask of a region in a box around it, which may reach beyond the image. */
    Plane mask(int region, Box around) {
        Plane mask = Plane.empty(around.width(), around.height());
        Box box = box(region);
        for (int y = box.top(); y < box.bottom(); y++) {
            for (int x = box.left(); x < box.right(); x++) {
                int at = (y - around.top()) * around.width() + x - around.left();
                mask.values()[at] = (byte) (labels[y * width + x] == region ? 1 : 0);
            }
        }
        return mask;
    }
}
