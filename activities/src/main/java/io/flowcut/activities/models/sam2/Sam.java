package io.flowcut.activities.models.sam2;

import static com.google.common.base.Preconditions.checkArgument;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDArrays;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.DataType;
import ai.djl.ndarray.types.Shape;
import ai.djl.nn.Activation;
import ai.djl.nn.Parameter;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import com.google.common.primitives.Floats;
import io.flowcut.activities.image.RgbImage;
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
import java.nio.ByteBuffer;
import java.nio.FloatBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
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

    /** What the network remembers of an object in one image. */
    public static final class Memory extends DeviceArrays {
        private Memory(NDManager network, NDArray tokens, NDArray pointer) {
            super(network, tokens, pointer);
        }

        /** (1, tokens, channels): what lies where, and whether it is the object. */
        private NDArray tokens(Pass pass) {
            return view(pass, 0);
        }

        /** What the object is as a whole, cut into tokens of the same channels. */
        private NDArray pointer(Pass pass) {
            return view(pass, 1);
        }
    }

    /**
     * An object that is looked for in an image.
     *
     * @param shown of the image that says which object is meant
     * @param recent of the images that it was followed through, the nearest first
     * @param earlier the pointers of the images before these
     */
    public record Query(ImageEmbedding seen, Memory shown, List<Memory> recent, List<float[]> earlier) {
        private List<Memory> memories() {
            return Stream.concat(Stream.of(shown), recent.stream()).toList();
        }
    }

    /** Which masks of a prompt are read back. */
    private enum Masks {
        /** The one for a prompt that leaves nothing open. */
        SINGLE,
        /** The three for any other prompt. */
        ALL,
        /** That of these three with the highest predicted IoU. */
        BEST
    }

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
     * The side of the images where many answers vote, so that each may be a little worse. At 448 the attention windows of tiny and small, of 14 tokens,
     * need no padding.
     */
    public int fastSide() {
        return side() == 512 ? 448 : side();
    }

    /** The side of the image of a whole frame with small objects. At 672 the windows of tiny and small need no padding either. */
    public int sceneSide() {
        return side() == 512 ? 672 : side();
    }

    /** @param image (1, 3, S, S), normalised already */
    ImageEmbedding see(Tensor image) {
        return encode(pass -> pass.constant(image)).get(0);
    }

    /**
     * Encodes an image, which takes far longer than to find masks in it. The caller closes the result.
     *
     * @param image a square whose side is a multiple of 32
     * @param input how the device is to normalise it
     */
    public ImageEmbedding see(RgbImage image, ModelCard.Input input) {
        return see(List.of(image), input).get(0);
    }

    /** Encodes a batch of images of one size. */
    public List<ImageEmbedding> see(List<RgbImage> images, ModelCard.Input input) {
        Shape shape =
                new Shape(images.size(), images.get(0).height(), images.get(0).width(), 3);
        return encode(pass -> {
            NDArray mean = constant(input.mean(), once -> once.constant(Floats.toArray(input.mean()), 3));
            NDArray deviation = constant(input.std(), once -> once.constant(Floats.toArray(input.std()), 3));
            ByteBuffer pixels = pass.manager().allocateDirect(Math.toIntExact(shape.size()));
            images.forEach(image -> pixels.put(image.pixels()));
            NDArray levels = pass.manager().create(pixels.rewind(), shape, DataType.UINT8);
            return levels.div(EngineArrays.number(pass.manager(), 255))
                    .subi(mean)
                    .divi(deviation)
                    .transpose(0, 3, 1, 2);
        });
    }

    private List<ImageEmbedding> encode(Function<Pass, NDArray> upload) {
        return compute(pass -> {
            NDArray images = upload.apply(pass);
            long count = images.size(0);
            long side = images.getShape().tail();
            checkArgument(
                    side % (2 * TOKEN) == 0 && images.getShape().equals(new Shape(count, 3, side, side)),
                    "images of the shape %s",
                    images.getShape());
            List<NDArray> levels = backbone.process(pass, images);
            return ImageEmbedding.each(
                    manager,
                    new Features(
                            pyramid.level(pass, levels, 2).reshape(count, -1, width),
                            Quarters.once(pyramid.level(pass, levels, 1, decoder.middle), count),
                            Quarters.twice(pyramid.level(pass, levels, 0, decoder.fine), count)));
        });
    }

    /** Works with an image that no later call needs. */
    public <T> T with(RgbImage image, ModelCard.Input input, Function<ImageEmbedding, T> work) {
        try (ImageEmbedding seen = see(image, input)) {
            return work.apply(seen);
        }
    }

    /** What a prompt may mean in an image. */
    public List<Proposal> propose(ImageEmbedding seen, Prompt prompt) {
        return propose(seen, List.of(prompt)).get(0);
    }

    /** What each of a batch of prompts may mean. They must have the same number of points. */
    public List<List<Proposal>> propose(ImageEmbedding seen, List<Prompt> batch) {
        List<Proposal> all = compute(pass -> draw(pass, withoutMemory(pass, seen), batch, Masks.ALL));
        return Lists.partition(all, all.size() / batch.size());
    }

    /**
     * The objects of prompts that leave nothing open, as boxes do.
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
                List<Proposal> objects = compute(pass -> draw(pass, image, asked, Masks.SINGLE));
                return Streams.zip(slice.stream(), objects.stream(), keep).toList();
            });
        });
    }

    /** The object of one such prompt. */
    public Proposal segment(ImageEmbedding seen, Prompt prompt) {
        return compute(pass -> draw(pass, withoutMemory(pass, seen), List.of(prompt), Masks.SINGLE)
                .get(0));
    }

    /** Remembers an object as it is in an image. The caller closes the result. */
    public Memory remember(ImageEmbedding seen, Proposal object) {
        return remember(List.of(seen), List.of(object)).get(0);
    }

    /** Remembers an object in each of a batch of images of one size. */
    public List<Memory> remember(List<ImageEmbedding> seen, List<Proposal> objects) {
        return compute(pass -> {
            long count = objects.size();
            long side = 4L * objects.get(0).side();
            NDList given = EngineArrays.createAll(
                    pass.manager(),
                    List.of(
                            new Tensor(
                                    new long[] {count, 1, side / 4, side / 4},
                                    joined(objects.stream().map(Proposal::logits))),
                            new Tensor(
                                    new long[] {count, width / remembered, remembered},
                                    joined(objects.stream().map(Proposal::pointer)))));
            NDArray masks = Activation.sigmoid(Layers.scale(given.get(0), new Shape(side, side)))
                    .reshape(count, side, side, 1);
            NDArray tokens = memories.process(pass, ImageEmbedding.coarse(pass, seen), masks);
            return Streams.zip(
                            DeviceArrays.items(tokens).stream(),
                            DeviceArrays.items(given.get(1).duplicate()).stream(),
                            (own, pointer) -> new Memory(manager, own, pointer))
                    .toList();
        });
    }

    /** Where an object most likely is in an image. The parameters are those of a {@link Query}. */
    public Proposal follow(ImageEmbedding seen, Memory shown, List<Memory> recent, List<float[]> earlier) {
        return follow(List.of(new Query(seen, shown, recent, earlier))).get(0);
    }

    /** Follows the objects of a batch of queries. Their images must have one size, and they must have equal numbers of memories and pointers. */
    public List<Proposal> follow(List<Query> batch) {
        return compute(pass ->
                draw(pass, withMemory(pass, batch), Collections.nCopies(batch.size(), Prompt.NONE), Masks.BEST));
    }

    private Features withoutMemory(Pass pass, ImageEmbedding seen) {
        Features image = ImageEmbedding.batch(pass, List.of(seen));
        return image.withCoarse(image.coarse().add(noMemory.getArray()));
    }

    private Features withMemory(Pass pass, List<Query> batch) {
        Features images =
                ImageEmbedding.batch(pass, batch.stream().map(Query::seen).toList());
        int masks = batch.get(0).memories().size();
        int earlier = batch.get(0).earlier().size();
        NDList rows = new NDList();
        for (Query query : batch) {
            query.memories().forEach(memory -> rows.add(memory.tokens(pass)));
            query.memories().forEach(memory -> rows.add(memory.pointer(pass)));
        }
        NDArray values = NDArrays.concat(rows, 1).reshape(batch.size(), -1, remembered);
        if (earlier > 0) {
            float[] all = joined(batch.stream().flatMap(query -> query.earlier().stream()));
            values =
                    values.concat(pass.constant(all, batch.size(), (long) earlier * width / remembered, remembered), 1);
        }
        NDList marks = new NDList();
        for (int age = 0; age < masks; age++) {
            marks.add(placesAndAge(images.side(), age));
        }
        for (int age = 0; age < masks + earlier; age++) {
            marks.add(pointerAge(age));
        }
        return images.withCoarse(attention.process(pass, images, values.add(pass.concat(marks)), values, masks));
    }

    private static float[] joined(Stream<float[]> rows) {
        return Floats.concat(rows.toArray(float[][]::new));
    }

    private NDArray placesAndAge(int side, int age) {
        return constant(
                List.of("memory", side, age),
                pass -> SineEncoding.places(pass, side, remembered)
                        .add(pass.exact(ages).get(age - 1).squeeze(0)));
    }

    private NDArray pointerAge(int age) {
        return constant(
                List.of("pointer", age),
                pass -> pointerAges
                        .apply(pass, SineEncoding.time(pass, age / (double) oldestPointer, width))
                        .broadcast(width / remembered, remembered));
    }

    /** The proposals of each prompt in turn. The prompts have the same number of points, and share one image or have one each. */
    private List<Proposal> draw(Pass pass, Features image, List<Prompt> asked, Masks wanted) {
        int side = image.side();
        Drawn drawn = decoder.process(
                pass,
                image,
                places.grid(side),
                prompts.tokens(pass, asked, TOKEN * side),
                prompts.noMask(pass),
                wanted == Masks.SINGLE);
        // Each copy from a GPU waits for it, so all that is known of a mask goes into one row.
        NDArray scores = drawn.scores().expandDims(2);
        NDArray rows = NDArrays.concat(
                new NDList(
                        Quarters.undo(drawn.masks(), side),
                        pointers.apply(pass, drawn.tokens()),
                        scores,
                        drawn.objectScores().expandDims(2).broadcast(scores.getShape())),
                2);
        int length = (int) rows.size(2);
        if (wanted == Masks.BEST) {
            rows = rows.gather(scores.argMax(1).expandDims(1).broadcast(asked.size(), 1, length), 1);
        }
        FloatBuffer values = rows.toByteBuffer(/* tryDirect= */ true).asFloatBuffer();
        List<Proposal> proposals = new ArrayList<>();
        while (values.hasRemaining()) {
            float[] logits = new float[length - width - 2];
            float[] pointer = new float[width];
            values.get(logits).get(pointer);
            proposals.add(new Proposal(logits, /* score= */ values.get(), /* presence= */ values.get(), pointer));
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
