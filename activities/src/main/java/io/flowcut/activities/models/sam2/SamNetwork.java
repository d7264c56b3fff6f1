package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDArrays;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.types.Shape;
import ai.djl.nn.Activation;
import ai.djl.nn.Parameter;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Layers;
import io.flowcut.activities.models.layers.Layers.Dense;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.sam2.ImageEmbedding.Features;
import io.flowcut.activities.models.sam2.MaskDecoder.Drawn;
import java.util.List;
import java.util.stream.IntStream;

/** The parts of SAM 2. Weights have the names that they have on the Hugging Face hub. */
final class SamNetwork extends Layer {
    /** Pixels along the side of a token of the coarse image. */
    static final int TOKEN = 16;

    private final HieraBackbone backbone;
    private final FeaturePyramid pyramid;
    private final Parameter noMemory;
    private final PositionEncoding places;
    private final PromptEncoder prompts;
    private final MaskDecoder decoder;
    private final MemoryEncoder memories;
    private final MemoryAttention attention;
    private final Perceptron pointers;

    /** What tells a memory's age: of the last image first, of the one that the object was shown in last. */
    private final Parameter ages;

    private final Dense pointerAges;
    private final int oldestPointer;

    /** @param config its config.json */
    SamNetwork(JsonNode config) {
        JsonNode vision = config.path("vision_config");
        int width = vision.path("fpn_hidden_size").asInt();
        backbone = part("vision_encoder.backbone", new HieraBackbone(vision.path("backbone_config")));
        pyramid = part("vision_encoder.neck", new FeaturePyramid(vision));
        noMemory = pretrained("no_memory_embedding", 1, 1, width);
        places = part("shared_image_embedding", new PositionEncoding(width));
        prompts = part("prompt_encoder", new PromptEncoder(config.path("prompt_encoder_config")));
        decoder = part("mask_decoder", new MaskDecoder(config.path("mask_decoder_config")));
        int remembered = config.path("memory_encoder_output_channels").asInt();
        memories = part("memory_encoder", new MemoryEncoder(config));
        attention = part("memory_attention", new MemoryAttention(config));
        pointers = part("object_pointer_proj", new Perceptron(width, width, width, 3));
        int count = config.path("num_maskmem").asInt();
        ages = pretrained("memory_temporal_positional_encoding", count, 1, 1, remembered);
        pointerAges = part("temporal_positional_encoding_projection_layer", new Dense(width, remembered));
        oldestPointer = config.path("max_object_pointers_in_encoder").asInt() - 1;
    }

    /** @param image (1, 3, H, W), normalised */
    Features see(Pass pass, NDArray image) {
        List<NDArray> levels = backbone.process(pass, image);
        NDArray coarse = pyramid.level(pass, levels, 2);
        int side = Math.toIntExact(coarse.getShape().get(0));
        NDArray fine = pyramid.level(pass, levels, 0, decoder.fine()).expandDims(0);
        return new Features(
                coarse.reshape(side * side, -1),
                Quarters.once(pyramid.level(pass, levels, 1, decoder.middle())),
                Quarters.twice(fine).squeeze(0));
    }

    /** An image of which nothing is known before it is prompted. */
    Features unknown(Pass pass, Features image) {
        return image.withCoarse(image.coarse().add(pass.exact(noMemory).squeeze(0)));
    }

    /** An image in which an object is looked for; see {@link Sam#follow}. */
    Features knowing(Pass pass, Features image, Memory shown, List<Memory> recent) {
        NDList values = new NDList();
        NDList marks = new NDList();
        int channels = shown.tokens().length(1);
        NDArray where = SineEncoding.places(pass, image.side(), channels);
        for (int age = 0; age <= recent.size(); age++) {
            Memory memory = age == 0 ? shown : recent.get(age - 1);
            // The tokens of all images stand before all pointers.
            values.add(age, pass.constant(memory.tokens()));
            marks.add(age, where.add(pass.exact(ages).get(age - 1).squeeze(0)));
            int width = memory.pointer().length;
            NDArray when = pointerAges.apply(pass, SineEncoding.time(pass, age / (double) oldestPointer, width));
            values.add(pass.constant(memory.pointer(), width / channels, channels));
            marks.add(when.broadcast(width / channels, channels));
        }
        NDArray all = NDArrays.concat(values);
        return image.withCoarse(attention.process(
                pass, image, new MemoryAttention.Remembered(all.add(NDArrays.concat(marks)), all, 1 + recent.size())));
    }

    /** The tokens of a {@link Memory} of a mask. */
    NDArray remember(Pass pass, Features image, float[] logits) {
        long side = (long) TOKEN * image.side();
        NDArray mask = Layers.scale(pass.constant(logits, 1, 1, side / 4, side / 4), new Shape(side, side));
        return memories.process(pass, image.coarse(), Activation.sigmoid(mask).reshape(1, side, side, 1));
    }

    /** The proposals of each prompt in turn. The prompts have the same number of points. */
    List<Proposal> draw(Pass pass, Features image, List<Prompt> asked, boolean single) {
        int side = image.side();
        Drawn drawn = decoder.process(
                pass,
                image,
                places.grid(pass, side),
                NDArrays.concat(new NDList(asked.stream()
                        .map(one -> prompts.tokens(pass, one, TOKEN * side))
                        .toList())),
                prompts.noMask(pass),
                single);
        // Each copy from a GPU waits for it, so there is one for all masks.
        Tensor masks = EngineArrays.tensor(Quarters.undo(drawn.masks(), side).reshape(-1, 16L * side * side));
        Tensor objects =
                EngineArrays.tensor(pointers.apply(pass, drawn.tokens()).reshape(masks.length(0), -1));
        float[] scores = drawn.scores().toFloatArray();
        float[] presence = drawn.objectScores().toFloatArray();
        int each = scores.length / asked.size();
        return IntStream.range(0, scores.length)
                .mapToObj(i -> new Proposal(
                        masks.item(i).values(),
                        scores[i],
                        presence[i / each],
                        objects.item(i).values()))
                .toList();
    }
}
