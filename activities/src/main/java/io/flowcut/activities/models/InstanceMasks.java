package io.flowcut.activities.models;

import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** The masks that a network gave for an image, to compare with those of another device. Their order does not count. */
public record InstanceMasks(List<Rle> masks) {
    public static final InstanceMasks NONE = new InstanceMasks(List.of());

    /**
     * The masks of the instances whose score exceeds a minimum, without the empty ones.
     *
     * @param scores (1, instances)
     * @param logits for each instance, so many rows and columns
     */
    public static InstanceMasks of(Tensor scores, Tensor logits, int rows, int columns, double minScore) {
        float[] values = logits.values();
        return new InstanceMasks(IntStream.range(0, scores.length(1))
                .filter(instance -> scores.values()[instance] > minScore)
                .map(instance -> instance * rows * columns)
                .mapToObj(first -> Rle.encode(BinaryMask.where(columns, rows, i -> values[first + i] > 0)))
                .filter(mask -> mask.area() > 0)
                .toList());
    }

    /** The mean IoU of each mask of either side with its best match on the other side; 1 where neither has a mask. */
    public double iou(InstanceMasks other) {
        return DoubleStream.concat(bestIous(other), other.bestIous(this))
                .average()
                .orElse(1);
    }

    private DoubleStream bestIous(InstanceMasks other) {
        return masks.stream()
                .mapToDouble(mask ->
                        other.masks.stream().mapToDouble(mask::iou).max().orElse(0));
    }
}
