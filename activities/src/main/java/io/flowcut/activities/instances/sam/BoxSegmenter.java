package io.flowcut.activities.instances.sam;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.mask.BinaryMask;
import io.flowcut.activities.mask.Box;
import io.flowcut.activities.mask.BoxedMask;
import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.runtime.ImageTensor;
import io.flowcut.activities.models.runtime.Model;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.sam2.ImageEmbedding;
import io.flowcut.activities.models.sam2.Prompt;
import io.flowcut.activities.models.sam2.Sam;
import io.flowcut.activities.motion.BilinearSampler;
import java.util.ArrayList;
import java.util.List;

/** Lets SAM 2.1 give boxes their masks. All boxes of an image share one pass of its encoder. Thread-safe. */
public final class BoxSegmenter implements AutoCloseable {

    private final Model<Sam> model;
    private final ImageTensor tensors;

    /** @param name of the model in the cache, or its folder */
    public BoxSegmenter(ModelRuntime runtime, String name) {
        model = SamSegmenter.open(runtime, name);
        tensors = new ImageTensor(model.card().input());
    }

    public Model<?> model() {
        return model;
    }

    /**
     * The mask of each box on the grid of the image; it may be empty.
     *
     * @param margin share of a box by which its mask may reach beyond it
     */
    public List<Rle> process(RgbImage image, List<Box> boxes, double margin) {
        int side = model.run("loading", Sam::sceneSide);
        Tensor stretched = tensors.of(List.of(image), side, side);
        ImageEmbedding seen = model.run("an image", sam -> sam.see(stretched));
        float across = (float) side / image.width();
        float down = (float) side / image.height();
        List<Rle> masks = new ArrayList<>();
        for (Box box : boxes) {
            Prompt prompt =
                    Prompt.box(box.left() * across, box.top() * down, box.right() * across, box.bottom() * down);
            float[] logits =
                    model.run("an image", sam -> sam.segment(seen, prompt)).logits();
            masks.add(mask(logits, side / 4, box.grown(margin), image));
        }
        return masks;
    }

    private static Rle mask(float[] logits, int side, Box reach, RgbImage image) {
        Box box = reach.within(new Box(0, 0, image.width(), image.height()));
        BinaryMask inside = BinaryMask.empty(box.width(), box.height());
        BilinearSampler sampler = new BilinearSampler(side, side);
        for (int y = box.top(), i = 0; y < box.bottom(); y++) {
            for (int x = box.left(); x < box.right(); x++, i++) {
                sampler.moveTo((x + 0.5f) * side / image.width() - 0.5f, (y + 0.5f) * side / image.height() - 0.5f);
                inside.pixels()[i] = (byte) (sampler.value(logits, 1, 0) > 0 ? 1 : 0);
            }
        }
        Specks.remove(inside);
        Specks.forPinholes(inside, pixel -> inside.pixels()[pixel] = 1);
        return new BoxedMask(box, inside).inFrame(image.width(), image.height());
    }

    @Override
    public void close() {
        model.close();
    }
}
