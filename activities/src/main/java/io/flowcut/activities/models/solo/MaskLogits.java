package io.flowcut.activities.models.solo;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.BoxedMask;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Scores;
import io.flowcut.workflows.video.Box;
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
        return disjoint(
                frame,
                minScore,
                width,
                height,
                /* margin= */ 0,
                (instance, box) -> {
                    float score = scores.values()[instance];
                    float[] values = enlarged(instance, box, width, height);
                    for (int i = 0; i < values.length; i++) {
                        values[i] = values[i] > 0 ? score / (1 + (float) Math.exp(-values[i])) : 0;
                    }
                    return values;
                });
    }

    /** The masks of a frame at the size of its image, with borders that follow the image's edges. */
    Map<Integer, FrameObject> masks(int frame, double minScore, RgbImage image) {
        int width = image.width();
        int height = image.height();
        GuidedUpsampling upsampling = GuidedUpsampling.ofCells(Math.sqrt((double) width * height / (rows * columns)));
        int margin = upsampling.radius() / 2;
        return disjoint(frame, minScore, width, height, margin, (instance, box) -> {
            float score = scores.values()[instance];
            float[] values = upsampling.probabilities(image.cut(box), enlarged(instance, box, width, height));
            for (int i = 0; i < values.length; i++) {
                values[i] = values[i] > 0.5 ? score * values[i] : 0;
            }
            return values;
        });
    }

    /** The instance with the highest claim to each pixel of a region. */
    private record Owners(Box region, int[] instances, float[] best) {
        Owners(Box region) {
            this(region, new int[(int) region.area()], new float[(int) region.area()]);
        }

        void claim(int instance, Box box, float[] claims) {
            for (int y = box.top(), i = 0; y < box.bottom(); y++) {
                for (int pixel = index(box.left(), y), end = pixel + box.width(); pixel < end; pixel++, i++) {
                    if (claims[i] > best[pixel]) {
                        best[pixel] = claims[i];
                        instances[pixel] = instance + 1;
                    }
                }
            }
        }

        BoxedMask of(int instance, Box box) {
            byte[] inside = new byte[(int) box.area()];
            for (int y = box.top(), i = 0; y < box.bottom(); y++) {
                for (int pixel = index(box.left(), y), end = pixel + box.width(); pixel < end; pixel++, i++) {
                    inside[i] = (byte) (instances[pixel] == instance + 1 ? 1 : 0);
                }
            }
            return new BoxedMask(box, new BinaryMask(box.width(), box.height(), inside));
        }

        private int index(int x, int y) {
            return (y - region.top()) * region.width() + x - region.left();
        }
    }

    /**
     * @param margin is added to each side of an instance's {@link #reach}
     * @param claimsOf for each pixel of that box, the product of the instance's score and probability, or 0 outside its mask
     */
    private Map<Integer, FrameObject> disjoint(
            int frame, double minScore, int width, int height, int margin, BiFunction<Integer, Box, float[]> claimsOf) {
        int count = scores.length(1);
        Map<Integer, Box> boxes = new TreeMap<>();
        for (int instance = frame * count; instance < (frame + 1) * count; instance++) {
            float score = scores.values()[instance];
            Optional<Box> reach = score > 0 && score >= minScore ? reach(instance, width, height) : Optional.empty();
            if (reach.isPresent()) {
                boxes.put(instance, reach.get().grown(margin, margin).within(new Box(0, 0, width, height)));
            }
        }
        Map<Integer, FrameObject> masks = new TreeMap<>();
        Owners owners = new Owners(boxes.values().stream().reduce(Box::with).orElse(new Box(0, 0, 0, 0)));
        boxes.forEach((instance, box) -> owners.claim(instance, box, claimsOf.apply(instance, box)));
        boxes.forEach((instance, box) -> {
            Rle mask = owners.of(instance, box).inFrame(width, height);
            if (mask.area() > 0) {
                masks.put(instance, new FrameObject(mask, Scores.unchecked(scores.values()[instance])));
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
        float[] above = new float[box.width()];
        float[] below = new float[box.width()];
        for (int y = box.top(), known = -1; y < box.bottom(); y++) {
            float place = (y + 0.5f) * rows / height - 0.5f;
            int top = Math.max(0, (int) place);
            if (top != known) {
                enlargeRow(instance * rows + top, box, width, above);
                enlargeRow(instance * rows + Math.min(rows - 1, top + 1), box, width, below);
                known = top;
            }
            float down = Math.max(0, place - top);
            for (int x = 0, first = (y - box.top()) * above.length; x < above.length; x++) {
                values[first + x] = above[x] + down * (below[x] - above[x]);
            }
        }
        return values;
    }

    /** Linear, with the border repeated. */
    private void enlargeRow(int row, Box box, int width, float[] target) {
        for (int x = box.left(); x < box.right(); x++) {
            float place = (x + 0.5f) * columns / width - 0.5f;
            int left = Math.max(0, (int) place);
            float own = logits[row * columns + left];
            target[x - box.left()] =
                    own + Math.max(0, place - left) * (logits[row * columns + Math.min(columns - 1, left + 1)] - own);
        }
    }
}
