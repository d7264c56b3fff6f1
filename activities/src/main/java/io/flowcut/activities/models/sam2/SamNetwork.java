package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDArrays;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.types.Shape;
import ai.djl.nn.Activation;
import ai.djl.nn.Parameter;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.models.layers.ConfiguredLayer;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.layers.Layers;
import io.flowcut.activities.models.layers.Layers.Dense;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.sam2.ImageEmbedding.Features;
import io.flowcut.activities.models.sam2.MaskDecoder.Drawn;
import java.util.ArrayList;
import java.util.List;

/** The parts of SAM 2. Weights have the names that they have on the Hugging Face hub. */
final class SamNetwork extends ConfiguredLayer {
    /** Pixels along the side of a token of the coarse image. */
    static final int TOKEN = 16;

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

    SamNetwork(JsonNode config) {
        super(config);
    }

    /** @param image (1, 3, H, W), normalised */
    Features see(Pass pass, NDArray image) {
        List<NDArray> levels = backbone.process(pass, image);
        NDArray coarse = pyramid.level(pass, levels, 2);
        NDArray fine = pyramid.level(pass, levels, 0, decoder.fine);
        NDArray middle = pyramid.level(pass, levels, 1, decoder.middle);
        return new Features(coarse.reshape(-1, width), Quarters.once(middle), Quarters.twice(fine));
    }

    /** An image of which nothing is known before it is prompted. */
    Features unknown(Pass pass, Features image) {
        return image.withCoarse(image.coarse().add(pass.exact(noMemory).squeeze(0)));
    }

    /** An image in which an object is looked for; see {@link Sam#follow}. */
    Features knowing(Pass pass, Features image, Memory shown, List<Memory> recent) {
        NDList values = new NDList();
        NDList marks = new NDList();
        NDArray where = SineEncoding.places(pass, image.side(), remembered);
        for (int age = 0; age <= recent.size(); age++) {
            Memory memory = age == 0 ? shown : recent.get(age - 1);
            // The tokens of all images stand before all pointers.
            values.add(age, pass.constant(memory.tokens()));
            marks.add(age, where.add(pass.exact(ages).get(age - 1).squeeze(0)));
            NDArray when = pointerAges.apply(pass, SineEncoding.time(pass, age / (double) oldestPointer, width));
            values.add(pass.constant(memory.pointer(), width / remembered, remembered));
            marks.add(when.broadcast(width / remembered, remembered));
        }
        NDArray all = NDArrays.concat(values);
        NDArray keys = all.add(NDArrays.concat(marks));
        return image.withCoarse(attention.process(pass, image, keys, all, 1 + recent.size()));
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
}
