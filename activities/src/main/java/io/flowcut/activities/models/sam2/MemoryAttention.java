package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.types.Shape;
import ai.djl.nn.Activation;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.models.layers.Attention;
import io.flowcut.activities.models.layers.ConfiguredLayer;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Layers.Dense;
import io.flowcut.activities.models.layers.Layers.LayerNormalization;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.sam2.ImageEmbedding.Features;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Lets the tokens of an image look at what is remembered of an object, so that they show where it is (Ravi et al. 2024). */
final class MemoryAttention extends ConfiguredLayer {
    /** What the places of tokens count beside what they show. */
    private static final double PLACES = 0.1;

    private final int width = size("memory_attention_hidden_size");
    private final int hidden = size("memory_attention_feed_forward_hidden_size");
    private final List<Block> blocks = parts("layers.", size("memory_attention_num_layers"), i -> new Block());
    private final LayerNormalization last = part("layer_norm", new LayerNormalization(width));

    /**
     * Turns each pair of channels by an angle, as a product of complex numbers.
     *
     * @param factors (tokens, pairs), complex
     */
    private record Turn(NDArray factors) {
        /** The real and imaginary parts of the factors for these angles. */
        static NDArray parts(NDArray angles) {
            return angles.cos().stack(angles.sin(), 2);
        }

        /** (N * tokens, C) to (N, 1, tokens, C). */
        NDArray apply(NDArray tokens) {
            long count = factors.size(0);
            long pairs = factors.size(1);
            return tokens.reshape(-1, count, pairs, 2)
                    .complex()
                    .mul(factors)
                    .real()
                    .reshape(-1, 1, count, 2 * pairs);
        }
    }

    private record Seen(NDArray keys, NDArray values, Turn turn) {}

    MemoryAttention(JsonNode config) {
        super(config);
    }

    /** Attention with one head, as all sizes of SAM 2 have it here. */
    private static final class Head extends Layer {
        private final Dense queries;
        private final Dense keys;
        private final Dense values;
        private final Dense output;

        Head(int width, int seen) {
            queries = part("q_proj", new Dense(width, width));
            keys = part("k_proj", new Dense(seen, width));
            values = part("v_proj", new Dense(seen, width));
            output = part("o_proj", new Dense(width, width));
        }

        NDArray apply(Pass pass, NDArray tokens, Turn turn, Seen seen) {
            NDArray asked = turn.apply(queries.applyToMany(pass, tokens));
            NDArray compared = pass.apart(seen.keys(), (part, x) -> seen.turn().apply(keys.applyToMany(part, x)));
            // Shares add up to 1, so values may be mixed before they are widened, for a quarter of the work.
            long channels = seen.values().size(1);
            NDArray mixed =
                    Attention.attend(pass, asked, compared, seen.values().reshape(asked.size(0), 1, -1, channels));
            return output.applyToMany(pass, values.applyToMany(pass, mixed.reshape(-1, channels)));
        }
    }

    private final class Block extends Layer {
        private final LayerNormalization beforeOwn = part("layer_norm1", new LayerNormalization(width));
        private final Head own = part("self_attn", new Head(width, width));
        private final LayerNormalization beforeOthers = part("layer_norm2", new LayerNormalization(width));
        private final Head others = part("cross_attn_image", new Head(width, size("memory_encoder_output_channels")));
        private final LayerNormalization beforeWidening = part("layer_norm3", new LayerNormalization(width));
        private final Dense widening = part("linear1", new Dense(width, hidden));
        private final Dense narrowing = part("linear2", new Dense(hidden, width));

        NDArray apply(Pass pass, NDArray tokens, Turn turn, Seen memory) {
            NDArray normal = beforeOwn.apply(pass, tokens);
            NDArray x = own.apply(pass, normal, turn, new Seen(normal, normal, turn))
                    .add(tokens);
            x = others.apply(pass, beforeOthers.apply(pass, x), turn, memory).add(x);
            NDArray wide = Activation.relu(widening.applyToMany(pass, beforeWidening.apply(pass, x)));
            return narrowing.applyToMany(pass, wide).add(x);
        }
    }

    /**
     * The coarse images, each with its object marked in it: (N, P, C).
     *
     * @param values (N, tokens, channels) that are looked at: those of so many whole images first, then those without a place
     * @param keys the values, and when and where each was seen
     */
    NDArray process(Pass pass, Features image, NDArray keys, NDArray values, int images) {
        int side = image.side();
        NDArray placed = constant(List.of("turns", side), once -> Turn.parts(SineEncoding.turns(once, side, width)));
        long unplaced = keys.size(1) - images * placed.size(0);
        List<NDArray> ofMemory = new ArrayList<>(Collections.nCopies(images, placed));
        ofMemory.add(constant(
                List.of("unturned", unplaced),
                once -> Turn.parts(once.manager().zeros(new Shape(unplaced, width / 2)))));
        Turn turn = new Turn(pass.view(placed).complex());
        Seen seen = new Seen(
                keys.reshape(-1, keys.size(2)),
                values.reshape(-1, values.size(2)),
                new Turn(pass.concat(ofMemory).complex()));
        NDArray x = image.coarse()
                .add(constant(
                        List.of("places", side),
                        once -> EngineArrays.scale(SineEncoding.places(once, side, width), PLACES)))
                .reshape(-1, width);
        for (Block block : blocks) {
            x = pass.apart(x, (part, tokens) -> block.apply(part, tokens, turn, seen));
        }
        return last.apply(pass, x).reshape(image.coarse().getShape());
    }
}
