package io.flowcut.activities.models.sam2;

import static com.google.common.base.Preconditions.checkArgument;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDArrays;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.Shape;
import ai.djl.nn.Activation;
import ai.djl.nn.Parameter;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Streams;
import io.flowcut.activities.models.architecture.Architecture;
import io.flowcut.activities.models.layers.ConfiguredLayer;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Layers;
import io.flowcut.activities.models.layers.Layers.Dense;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.runtime.BatchSize;
import io.flowcut.activities.models.sam2.ImageEmbedding.Features;
import io.flowcut.activities.models.sam2.MaskDecoder.Drawn;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.TransformersConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * SAM 2.1 (Ravi et al., SAM 2: Segment Anything in Images and Videos, 2024): draws the outline of what points or a box mean,
 * and finds the same object in other images. Weights have the names that they have on the Hugging Face hub. Thread-safe.
 */
public final class Sam extends ConfiguredLayer implements AutoCloseable {
    /** Two calls at once: its operations are small, and the engine's threads wait for each other nearly half of the time. */
    public static final Architecture<Sam> ARCHITECTURE = new Architecture<>(
            ModelCard.Kind.OUTLINE,
            new Architecture.Hub(List.of("facebook/sam2"), List.of("sam2_video"), List.of()),
            (folder, placement) -> load(placement.newManager(), folder.modelFile(), Pass::fastest),
            SamTrial::run,
            2);

    /** The height and width of the images that all sizes were trained on. */
    public static final int TRAINED_SIDE = 1024;

    /** The recent images whose masks it can remember, and those whose pointers it can. */
    public static final int REMEMBERED_MASKS = 6;

    public static final int MOST_RECENT = 15;

    /** Channels of the first stage of the sizes tiny and small. */
    private static final int SMALL_WIDTH = 96;

    /** Pixels along the side of a token of the coarse image. */
    static final int TOKEN = 16;

    private final NDManager manager;
    private final Function<NDManager, Pass> passes;
    private final int width = size("vision_config/fpn_hidden_size");
    private final int remembered = size("memory_encoder_output_channels");
    private final int oldestPointer = size("max_object_pointers_in_encoder") - 1;

    private final HieraBackbone backbone =
            part("vision_encoder.backbone", new HieraBackbone(config.at("/vision_config/backbone_config")));
    private final FeaturePyramid pyramid = part("vision_encoder.neck", new FeaturePyramid(config.at("/vision_config")));
    private final Parameter noMemory = pretrained("no_memory_embedding", 1, 1, width);
    private final PositionEncoding places = part("shared_image_embedding", new PositionEncoding(width));
    private final PromptEncoder prompts =
            part("prompt_encoder", new PromptEncoder(config.at("/prompt_encoder_config")));
    private final MaskDecoder decoder = part("mask_decoder", new MaskDecoder(config.at("/mask_decoder_config")));
    private final MemoryEncoder memories = part("memory_encoder", new MemoryEncoder(config));
    private final MemoryAttention attention = part("memory_attention", new MemoryAttention(config));
    private final Perceptron pointers = part("object_pointer_proj", new Perceptron(width, width, width, 3));
    private final Dense pointerAges =
            part("temporal_positional_encoding_projection_layer", new Dense(width, remembered));

    /** What tells a memory's age: of the last image first, of the one that the object was shown in last. */
    private final Parameter ages =
            pretrained("memory_temporal_positional_encoding", size("num_maskmem"), 1, 1, remembered);

    /**
     * What the network remembers of an object in one image.
     *
     * @param tokens (tokens, channels): what lies where, and whether it is the object
     * @param pointer what the object is as a whole
     */
    public record Memory(Tensor tokens, float[] pointer) {}

    private Sam(JsonNode config, NDManager manager, Function<NDManager, Pass> passes) {
        super(config);
        this.manager = manager;
        this.passes = passes;
    }

    /**
     * @param manager of the device that it shall run on; closed with it
     * @param weights model.safetensors, with config.json beside it
     * @param passes says in which precision it computes
     * @throws FlowCutException of type BadInput when they do not belong together
     */
    public static Sam load(NDManager manager, Path weights, Function<NDManager, Pass> passes) {
        return Layer.load(manager, weights, () -> new Sam(TransformersConfig.beside(weights), manager, passes));
    }

    /**
     * The height and width of the images that suit this size of the network. All sizes were trained at 1024. Tiny and small lose little at
     * half of that, and the wider ones lose their lead.
     */
    public int side() {
        return size("vision_config/backbone_config/hidden_size") > SMALL_WIDTH ? TRAINED_SIDE : 512;
    }

    /**
     * The same where many answers vote, so that each may be a little worse. At 448 the attention windows of tiny and small, of 14 tokens,
     * need no padding.
     */
    public int fastSide() {
        return side() == 512 ? 448 : side();
    }

    /** The same for a whole frame with small objects. At 672 the windows of tiny and small need no padding either. */
    public int sceneSide() {
        return side() == 512 ? 672 : side();
    }

    /**
     * Looks at an image, which takes far longer than to draw masks in it.
     *
     * @param image (1, 3, S, S) with a multiple of 32 for S, less the mean and divided by the deviation of ImageNet
     */
    public ImageEmbedding see(Tensor image) {
        int length = image.length(image.shape().length - 1);
        boolean fits = length % (2 * TOKEN) == 0 && Arrays.equals(image.shape(), new long[] {1, 3, length, length});
        checkArgument(fits, "an image of the shape %s", image);
        return compute(pass -> {
            List<NDArray> levels = backbone.process(pass, pass.constant(image));
            return new ImageEmbedding(
                    EngineArrays.tensor(pyramid.level(pass, levels, 2).reshape(-1, width)),
                    EngineArrays.tensor(Quarters.once(pyramid.level(pass, levels, 1, decoder.middle))),
                    EngineArrays.tensor(Quarters.twice(pyramid.level(pass, levels, 0, decoder.fine))));
        });
    }

    /** What a prompt may mean in an image. */
    public List<Proposal> propose(ImageEmbedding seen, Prompt prompt) {
        return compute(pass -> draw(pass, withoutMemory(pass, seen), List.of(prompt), false));
    }

    /**
     * The objects of prompts that leave nothing open, as boxes do. The embedding goes to the device once for all of them.
     *
     * @param prompt gives each item the same number of points
     * @param keep takes from the object of an item what is needed of it, so that the logits of a crowd need not be in memory together
     */
    public <I, T> List<T> segment(
            ImageEmbedding seen,
            List<I> items,
            Function<I, Prompt> prompt,
            BatchSize batch,
            BiFunction<I, Proposal, T> keep) {
        return compute(whole -> {
            Features image = withoutMemory(whole, seen);
            return batch.run(items, slice -> {
                List<Prompt> asked = slice.stream().map(prompt).toList();
                List<Proposal> objects = compute(pass -> draw(pass, image, asked, true));
                return Streams.zip(slice.stream(), objects.stream(), keep).toList();
            });
        });
    }

    /** The object of one such prompt. */
    public Proposal segment(ImageEmbedding seen, Prompt prompt) {
        return compute(pass ->
                draw(pass, withoutMemory(pass, seen), List.of(prompt), true).get(0));
    }

    /** Remembers an object as it is in an image. */
    public Memory remember(ImageEmbedding seen, Proposal object) {
        return compute(pass -> {
            long side = 4L * object.side();
            NDArray logits = pass.constant(object.logits(), 1, 1, side / 4, side / 4);
            NDArray mask = Activation.sigmoid(Layers.scale(logits, new Shape(side, side)))
                    .reshape(1, side, side, 1);
            NDArray tokens = memories.process(pass, pass.constant(seen.coarse()), mask);
            return new Memory(EngineArrays.tensor(tokens), object.pointer());
        });
    }

    /**
     * Where an object may be in an image.
     *
     * @param shown of the image that says which object is meant
     * @param recent of the images that it was followed through, the nearest first
     * @param earlier the pointers of the images before these
     */
    public List<Proposal> follow(ImageEmbedding seen, Memory shown, List<Memory> recent, List<float[]> earlier) {
        return compute(pass ->
                draw(pass, withMemory(pass, seen.in(pass), shown, recent, earlier), List.of(Prompt.NONE), false));
    }

    private Features withoutMemory(Pass pass, ImageEmbedding seen) {
        Features image = seen.in(pass);
        return image.withCoarse(image.coarse().add(pass.exact(noMemory).squeeze(0)));
    }

    private Features withMemory(Pass pass, Features image, Memory shown, List<Memory> recent, List<float[]> earlier) {
        NDList values = new NDList();
        NDList marks = new NDList();
        NDArray where = SineEncoding.places(pass, image.side(), remembered);
        List<Memory> images = Stream.concat(Stream.of(shown), recent.stream()).toList();
        for (int age = 0; age < images.size(); age++) {
            values.add(pass.constant(images.get(age).tokens()));
            marks.add(where.add(pass.exact(ages).get(age - 1).squeeze(0)));
        }
        List<float[]> objects = Stream.concat(images.stream().map(Memory::pointer), earlier.stream())
                .toList();
        for (int age = 0; age < objects.size(); age++) {
            NDArray when = pointerAges.apply(pass, SineEncoding.time(pass, age / (double) oldestPointer, width));
            values.add(pass.constant(objects.get(age), width / remembered, remembered));
            marks.add(when.broadcast(width / remembered, remembered));
        }
        NDArray all = NDArrays.concat(values);
        NDArray keys = all.add(NDArrays.concat(marks));
        return image.withCoarse(attention.process(pass, image, keys, all, images.size()));
    }

    /** The proposals of each prompt in turn. The prompts have the same number of points. */
    private List<Proposal> draw(Pass pass, Features image, List<Prompt> asked, boolean single) {
        int side = image.side();
        NDList tokens = new NDList();
        asked.forEach(prompt -> tokens.add(prompts.tokens(pass, prompt, TOKEN * side)));
        Drawn drawn = decoder.process(
                pass, image, places.grid(pass, side), NDArrays.concat(tokens), prompts.noMask(pass), single);
        // Each copy from a GPU waits for it, so there is one for all masks.
        Tensor masks = EngineArrays.tensor(Quarters.undo(drawn.masks(), side));
        Tensor objects =
                EngineArrays.tensor(pointers.apply(pass, drawn.tokens()).reshape(masks.length(0), -1));
        float[] scores = drawn.scores().toFloatArray();
        float[] presence = drawn.objectScores().toFloatArray();
        List<Proposal> proposals = new ArrayList<>();
        for (int i = 0, each = scores.length / asked.size(); i < scores.length; i++) {
            float[] pointer = objects.item(i).values();
            proposals.add(new Proposal(masks.item(i).values(), scores[i], presence[i / each], pointer));
        }
        return proposals;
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
