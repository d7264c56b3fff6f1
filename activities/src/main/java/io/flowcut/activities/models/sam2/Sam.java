package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDManager;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Streams;
import io.flowcut.activities.models.architecture.Architecture;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.runtime.BatchSize;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.TransformersConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * SAM 2.1 (Ravi et al., SAM 2: Segment Anything in Images and Videos, 2024): draws the outline of what points or a box mean,
 * and finds the same object in other images. Computed from the weights that its authors published. Thread-safe.
 */
public final class Sam implements AutoCloseable {
    /** Two calls at once: its operations are small, and the engine's threads wait for each other nearly half of the time. */
    public static final Architecture<Sam> ARCHITECTURE = new Architecture<>(
            ModelCard.Kind.OUTLINE,
            new Architecture.Hub(List.of("facebook/sam2"), List.of("sam2_video"), List.of()),
            (folder, placement) -> new Sam(placement.newManager(), folder.modelFile(), Pass::fastest),
            SamTrial::run,
            2);

    /** Channels of the first stage of the sizes tiny and small. */
    private static final int SMALL_WIDTH = 96;

    private final NDManager manager;
    private final SamNetwork network;
    private final int side;
    private final Function<NDManager, Pass> passes;

    /**
     * @param manager of the device that it shall run on; closed with it
     * @param weights model.safetensors, with config.json beside it
     * @param passes says in which precision it computes
     * @throws FlowCutException of type BadInput when they do not belong together
     */
    public Sam(NDManager manager, Path weights, Function<NDManager, Pass> passes) {
        this.manager = manager;
        this.passes = passes;
        network = Layer.load(manager, weights, () -> new SamNetwork(TransformersConfig.beside(weights)));
        JsonNode width = TransformersConfig.beside(weights).at("/vision_config/backbone_config/hidden_size");
        // All sizes were trained at 1024. Tiny and small lose little at half of that; the wider ones lose their lead.
        side = width.asInt() > SMALL_WIDTH ? 1024 : 512;
    }

    /** The height and width of the images that suit this size of the network. */
    public int side() {
        return side;
    }

    /**
     * The same where many answers vote, so that each may be a little worse. At 448 the attention windows of tiny and small, of 14 tokens,
     * need no padding.
     */
    public int fastSide() {
        return side == 512 ? 448 : side;
    }

    /** The same for a whole frame with small objects. At 672 the windows of tiny and small need no padding either. */
    public int sceneSide() {
        return side == 512 ? 672 : side;
    }

    /**
     * Looks at an image, which takes far longer than to draw masks in it.
     *
     * @param image (1, 3, S, S) with a multiple of 32 for S, less the mean and divided by the deviation of ImageNet
     */
    public ImageEmbedding see(Tensor image) {
        int length = image.length(image.shape().length - 1);
        if (length % (2 * SamNetwork.TOKEN) != 0 || !Arrays.equals(image.shape(), new long[] {1, 3, length, length})) {
            throw new IllegalArgumentException("an image of the shape " + image);
        }
        return compute(pass -> network.see(pass, pass.constant(image)).copy());
    }

    /** What a prompt may mean in an image. */
    public List<Proposal> propose(ImageEmbedding seen, Prompt prompt) {
        return compute(pass -> network.draw(pass, network.unknown(pass, seen.in(pass)), List.of(prompt), false));
    }

    /**
     * The objects of prompts that leave nothing open, as boxes do. The embedding goes to the device once for all of them.
     *
     * @param prompts of the same number of points
     * @param keep takes from the object of an item what is needed of it, so that the logits of a crowd need not be in memory together
     */
    public <I, T> List<T> segment(
            ImageEmbedding seen,
            List<I> items,
            Function<I, Prompt> prompts,
            BatchSize batch,
            BiFunction<I, Proposal, T> keep) {
        return compute(whole -> {
            ImageEmbedding.Features image = network.unknown(whole, seen.in(whole));
            return batch.run(items, slice -> {
                List<Prompt> asked = slice.stream().map(prompts).toList();
                List<Proposal> objects = compute(pass -> network.draw(pass, image, asked, true));
                return Streams.zip(slice.stream(), objects.stream(), keep).toList();
            });
        });
    }

    /** The object of one such prompt. */
    public Proposal segment(ImageEmbedding seen, Prompt prompt) {
        return segment(seen, List.of(prompt), one -> one, new BatchSize("prompts", 1), (one, object) -> object)
                .get(0);
    }

    /** Remembers an object as it is in an image. */
    public Memory remember(ImageEmbedding seen, Proposal object) {
        return compute(pass -> new Memory(
                EngineArrays.tensor(network.remember(pass, seen.in(pass), object.logits())), object.pointer()));
    }

    /**
     * Where an object may be in an image.
     *
     * @param shown of the image that says which object is meant
     * @param recent of up to six images that it was followed through, the nearest first
     */
    public List<Proposal> follow(ImageEmbedding seen, Memory shown, List<Memory> recent) {
        return compute(pass ->
                network.draw(pass, network.knowing(pass, seen.in(pass), shown, recent), List.of(Prompt.NONE), false));
    }

    private <T> T compute(Function<Pass, T> work) {
        try (NDManager scope = manager.newSubManager()) {
            return Pass.withoutGradients(() -> work.apply(passes.apply(scope)));
        }
    }

    @Override
    public void close() {
        manager.close();
    }
}
