package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.workflows.video.Box;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;

/** The 8-connected regions of a mask, numbered from 1. */
final class Regions {
    private static final int STATS = 5;

    private final int width;
    private final int[] labels;
    private final int[] stats;

    Regions(Plane mask) {
        width = mask.width();
        try (Mat in = mask.mat();
                Mat numbers = new Mat();
                Mat boxes = new Mat();
                Mat centres = new Mat()) {
            opencv_imgproc.connectedComponentsWithStats(in, numbers, boxes, centres);
            labels = PlaneFilter.ints(numbers);
            stats = PlaneFilter.ints(boxes);
        }
    }

    /** The number after the last one. */
    int end() {
        return stats.length / STATS;
    }

    /** The region of a pixel; 0 outside the mask. */
    int at(int pixel) {
        return labels[pixel];
    }

    Box box(int region) {
        int at = STATS * region;
        return new Box(stats[at], stats[at + 1], stats[at + 2], stats[at + 3]);
    }

    int area(int region) {
        return stats[STATS * region + 4];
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
