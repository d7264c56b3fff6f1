package io.flowcut.activities.segment.sam;

import com.google.common.base.Suppliers;
import io.flowcut.activities.flow.BilinearSampler;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.runtime.BatchSize;
import io.flowcut.activities.models.runtime.Model;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.sam2.Prompt;
import io.flowcut.activities.models.sam2.Proposal;
import io.flowcut.activities.models.sam2.Sam;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.BoxedMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Lets SAM 2.1 give boxes their masks. The boxes of one view of an image share a pass of its encoder. Thread-safe. */
public final class BoxSegmenter implements AutoCloseable {

    /** To be raised whenever the same boxes and images give other masks. */
    public static final int VERSION = 1;

    private final Model<Sam> model;
    private final SamQuality quality;
    private final Supplier<BatchSize> batch;

    /** @param name of the model in the cache, or its folder */
    public BoxSegmenter(ModelRuntime runtime, String name, SamQuality quality) {
        this.quality = quality;
        model = SamSegmenter.open(runtime, name);
        batch = Suppliers.memoize(() -> SamSegmenter.promptBatch(model));
    }

    /** @param reach the pixels that its mask may have */
    public record Boxed(Box box, Box reach) {}

    /** The logit of each pixel of a box. */
    private record Logits(Box box, float[] values) {
        int index(int i, int width) {
            return (box.top() + i / box.width()) * width + box.left() + i % box.width();
        }
    }

    /**
     * The mask of each detection on the grid of the image. Masks may be empty, and may overlap, since two detections may be one object.
     *
     * @param views the part of the image in which a box is seen
     */
    public List<Rle> ofDetections(RgbImage image, List<Boxed> boxes, UnaryOperator<Box> views) {
        return logits(image, boxes, views).stream()
                .map(one -> mask(one, i -> one.values()[i] > 0, image))
                .toList();
    }

    /**
     * The masks of boxes that are known to be different objects. A pixel goes to the one that is surest of it: the box
     * of a hidden object also holds a part of the one in front.
     */
    public List<Rle> ofObjects(RgbImage image, List<Boxed> boxes) {
        List<Logits> all = logits(image, boxes, box -> new Box(0, 0, image.width(), image.height()));
        float[] best = new float[image.width() * image.height()];
        for (Logits one : all) {
            for (int i = 0; i < one.values().length; i++) {
                int pixel = one.index(i, image.width());
                best[pixel] = Math.max(best[pixel], one.values()[i]);
            }
        }
        return all.stream()
                .map(one -> mask(
                        one, i -> one.values()[i] > 0 && one.values()[i] == best[one.index(i, image.width())], image))
                .toList();
    }

    private List<Logits> logits(RgbImage image, List<Boxed> boxes, UnaryOperator<Box> views) {
        int side = model.run("loading", quality::sceneSide);
        Logits[] all = new Logits[boxes.size()];
        Map<Box, List<Integer>> byView = IntStream.range(0, boxes.size())
                .boxed()
                .collect(Collectors.groupingBy(i -> views.apply(boxes.get(i).box())));
        byView.forEach((view, members) -> {
            RgbImage input = SamSegmenter.stretched(image.cut(view), side);
            BatchSize size = batch.get();
            Function<Integer, Prompt> prompt = i -> Prompt.box(boxes.get(i).box(), view, side);
            BiFunction<Integer, Proposal, Logits> keep =
                    (i, object) -> inPixels(object, view, boxes.get(i).reach().within(view));
            List<Logits> found = model.run(
                    "an image",
                    sam -> sam.with(
                            input, model.card().input(), seen -> sam.segment(seen, members, prompt, size, keep)));
            for (int i = 0; i < found.size(); i++) {
                all[members.get(i)] = found.get(i);
            }
        });
        return List.of(all);
    }

    private static Logits inPixels(Proposal object, Box view, Box box) {
        int side = object.side();
        float[] values = new float[(int) box.area()];
        BilinearSampler sampler = new BilinearSampler(side, side);
        for (int y = box.top(), i = 0; y < box.bottom(); y++) {
            for (int x = box.left(); x < box.right(); x++, i++) {
                sampler.moveTo(
                        (x - view.left() + 0.5f) * side / view.width() - 0.5f,
                        (y - view.top() + 0.5f) * side / view.height() - 0.5f);
                values[i] = sampler.value(object.logits(), 1, 0);
            }
        }
        return new Logits(box, values);
    }

    private static Rle mask(Logits logits, IntPredicate has, RgbImage image) {
        Box box = logits.box();
        BinaryMask inside = BinaryMask.where(box.width(), box.height(), has);
        Specks.remove(inside);
        Specks.fillPinholes(inside);
        return new BoxedMask(box, inside).inFrame(image.width(), image.height());
    }

    @Override
    public void close() {
        model.close();
    }
}
