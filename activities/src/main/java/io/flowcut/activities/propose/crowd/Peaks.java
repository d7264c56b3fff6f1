package io.flowcut.activities.propose.crowd;

import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.objects.BoxedMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The connected regions of a mask, by the highest value of a plane in each. */
final class Peaks {
    record Peak(Rle region, int height) {}

    private Peaks() {}

    /** At most so many of those that exceed a height, the highest first. */
    static List<Peak> of(Plane values, Plane mask, double lowest, int most) {
        int width = mask.width();
        int[] regions = PlaneFilter.regions(mask.values(), width, mask.height());
        Map<Integer, Integer> heights = new TreeMap<>();
        Map<Integer, Box> boxes = new HashMap<>();
        for (int pixel = 0; pixel < regions.length; pixel++) {
            if (regions[pixel] != 0) {
                heights.merge(regions[pixel], values.at(pixel), Math::max);
                boxes.merge(regions[pixel], new Box(pixel % width, pixel / width, 1, 1), Box::with);
            }
        }
        return heights.entrySet().stream()
                .filter(region -> region.getValue() > lowest)
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .limit(most)
                .map(region -> {
                    int label = region.getKey();
                    BoxedMask own = BoxedMask.where(
                            Objects.requireNonNull(boxes.get(label)), width, pixel -> regions[pixel] == label);
                    return new Peak(own.inFrame(width, mask.height()), region.getValue());
                })
                .toList();
    }
}
