package io.flowcut.activities.models.solo;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.BoxedMask;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.workflows.video.Box;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * The instances of a batch of frames, as the head gives them.
 *
 * @param scores (frames, instances)
 * @param logits (frames, instances, rows, columns)
 */
record MaskLogits(Tensor scores, float[] logits, int rows, int columns) {
    /** A score of 1 would say that a person checked the mask. */
    private static final double HIGHEST_SCORE = 0.999;

    /**
     * @param withBoxes whether the graph multiplies objectness by a box's IoU. Thresholds expect the scale of either (as in FCOS, Tian et al. 2019)
     */
    static MaskLogits of(List<Tensor> outputs, boolean withBoxes) {
        float[] scores = outputs.get(0).values().clone();
        for (int i = 0; withBoxes && i < scores.length; i++) {
            scores[i] = (float) Math.sqrt(scores[i]);
        }
        Tensor masks = outputs.get(1);
        return new MaskLogits(
                new Tensor(outputs.get(0).shape(), scores), masks.values(), masks.length(2), masks.length(3));
    }

    /**
     * The disjoint masks of a frame at a size, by the indices of their instances in the batch. Where masks overlap, a pixel goes to the
     * instance with the highest product of score and probability.
     */
    Map<Integer, FrameObject> masks(int frame, double minScore, int width, int height) {
        return disjoint(frame, minScore, width, height, (instance, box) -> {
            float score = scores.values()[instance];
            float[] values = enlarged(instance, box, width, height);
            for (int i = 0; i < values.length; i++) {
                values[i] = values[i] > 0 ? score / (1 + (float) Math.exp(-values[i])) : 0;
            }
            return new Claims(box, values);
        });
    }

    /** The same at the size of the frame's image, with outlines that follow its edges. */
    Map<Integer, FrameObject> masks(int frame, double minScore, RgbImage image) {
        int width = image.width();
        int height = image.height();
        GuidedUpsampling upsampling = GuidedUpsampling.ofCells(Math.sqrt((double) width * height / (rows * columns)));
        int margin = upsampling.radius() / 2;
        return disjoint(frame, minScore, width, height, (instance, reach) -> {
            Box box = reach.grown(margin, margin).within(new Box(0, 0, width, height));
            float score = scores.values()[instance];
            float[] values = upsampling.probabilities(image.cut(box), enlarged(instance, box, width, height));
            for (int i = 0; i < values.length; i++) {
                values[i] = values[i] > 0.5 ? score * values[i] : 0;
            }
            return new Claims(box, values);
        });
    }

    /** @param values for each pixel of the box, the product of an instance's score and probability, or 0 outside its mask */
    private record Claims(Box box, float[] values) {}

    /** @param claimsOf is given an instance and its {@link #reach} */
    private Map<Integer, FrameObject> disjoint(
            int frame, double minScore, int width, int height, BiFunction<Integer, Box, Claims> claimsOf) {
        int count = scores.length(1);
        int[] owner = new int[width * height];
        Arrays.fill(owner, -1);
        float[] best = new float[owner.length];
        Map<Integer, Box> boxes = new TreeMap<>();
        for (int instance = frame * count; instance < (frame + 1) * count; instance++) {
            float score = scores.values()[instance];
            Optional<Box> reach = score > 0 && score >= minScore ? reach(instance, width, height) : Optional.empty();
            if (reach.isEmpty()) {
                continue;
            }
            Claims claims = claimsOf.apply(instance, reach.get());
            Box box = claims.box();
            boxes.put(instance, box);
            for (int y = box.top(); y < box.bottom(); y++) {
                for (int x = box.left(); x < box.right(); x++) {
                    float claim = claims.values()[(y - box.top()) * box.width() + x - box.left()];
                    if (claim > best[y * width + x]) {
                        best[y * width + x] = claim;
                        owner[y * width + x] = instance;
                    }
                }
            }
        }
        Map<Integer, FrameObject> masks = new TreeMap<>();
        boxes.forEach((instance, box) -> {
            BoxedMask mask = BoxedMask.where(box, width, pixel -> owner[pixel] == instance);
            if (mask.inside().area() > 0) {
                double score = Math.min(HIGHEST_SCORE, scores.values()[instance]);
                masks.put(instance, new FrameObject(mask.inFrame(width, height), score));
            }
        });
        return masks;
    }

    /** The pixels that a positive logit of an instance can reach, so that work on a small object does not grow with the frame. */
    private Optional<Box> reach(int instance, int width, int height) {
        int first = instance * rows * columns;
        BinaryMask positive = BinaryMask.where(columns, rows, i -> logits[first + i] > 0);
        return positive.box().map(cells -> {
            int right = (cells.right() + 1) * width / columns + 1;
            int bottom = (cells.bottom() + 1) * height / rows + 1;
            return Box.between((cells.left() - 1) * width / columns, (cells.top() - 1) * height / rows, right, bottom)
                    .within(new Box(0, 0, width, height));
        });
    }

    /** The logits of an instance in a box of a frame of this size. */
    private float[] enlarged(int instance, Box box, int width, int height) {
        float[] values = new float[box.width() * box.height()];
        int pixel = 0;
        for (int y = box.top(); y < box.bottom(); y++) {
            for (int x = box.left(); x < box.right(); x++) {
                values[pixel++] = at(instance, (x + 0.5f) * columns / width - 0.5f, (y + 0.5f) * rows / height - 0.5f);
            }
        }
        return values;
    }

    /** Bilinear, with the border repeated. */
    private float at(int instance, float x, float y) {
        int left = Math.max(0, (int) x);
        int top = Math.max(0, (int) y);
        int upper = (instance * rows + top) * columns + left;
        int lower = top + 1 < rows ? upper + columns : upper;
        int right = left + 1 < columns ? 1 : 0;
        float across = Math.max(0, x - left);
        float above = logits[upper] + across * (logits[upper + right] - logits[upper]);
        float below = logits[lower] + across * (logits[lower + right] - logits[lower]);
        return above + Math.max(0, y - top) * (below - above);
    }
}
