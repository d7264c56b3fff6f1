package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDArray;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.models.layers.Attention;
import io.flowcut.activities.models.layers.ConfiguredLayer;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Layers.Dense;
import io.flowcut.activities.models.layers.Layers.LayerNormalization;
import io.flowcut.activities.models.layers.Pass;
import java.util.List;
import java.util.function.UnaryOperator;

/** Lets a prompt and the image learn of each other, in turns (Kirillov et al. 2023, appendix A). */
final class TwoWayTransformer extends ConfiguredLayer {
    private final int width = size("hidden_size");
    private final List<Block> blocks = parts("layers.", size("num_hidden_layers"), i -> new Block());
    private final ImageAttention lastLook = part("final_attn_token_to_image", new ImageAttention(config));
    private final LayerNormalization last = part("layer_norm_final_attn", new LayerNormalization(width));

    /**
     * What the prompts and the image know.
     *
     * @param tokens (N, T, C); between the blocks (N * T, C), for which a linear layer is one kernel
     * @param image (N, P, C), or (1, P, C) as long as it is the same for all prompts
     */
    record Both(NDArray tokens, NDArray image) {}

    /** @param config the part of config.json that is about the decoder of masks */
    TwoWayTransformer(JsonNode config) {
        super(config);
    }

    /** The prompt's tokens look at each other, then at the image; then the image looks at them. */
    private final class Block extends Layer {
        private final Dense queries = part("self_attn.q_proj", new Dense(width, width));
        private final Dense keys = part("self_attn.k_proj", new Dense(width, width));
        private final Dense values = part("self_attn.v_proj", new Dense(width, width));
        private final Dense mixed = part("self_attn.o_proj", new Dense(width, width));
        private final LayerNormalization afterAmong = part("layer_norm1", new LayerNormalization(width));
        private final ImageAttention look = part("cross_attn_token_to_image", new ImageAttention(config));
        private final LayerNormalization afterLook = part("layer_norm2", new LayerNormalization(width));
        private final Perceptron mlp = part("mlp", new Perceptron(width, size("mlp_dim"), width, 2));
        private final LayerNormalization afterThought = part("layer_norm3", new LayerNormalization(width));
        private final ImageAttention spread = part("cross_attn_image_to_token", new ImageAttention(config));
        private final LayerNormalization afterSpread = part("layer_norm4", new LayerNormalization(width));

        /** @param start the tokens as they were at first, which stand for their places */
        Both apply(Pass pass, long prompts, Both both, NDArray start, NDArray places, boolean first) {
            NDArray x = both.tokens;
            // The first block has nothing but the start.
            x = afterAmong.apply(
                    pass, first ? among(pass, prompts, x, x) : x.add(among(pass, prompts, x.add(start), x)));
            NDArray placed = both.image.add(places).swapAxes(1, 2);
            x = afterLook.apply(pass, x.add(look.look(x.add(start), placed, both.image)));
            x = afterThought.apply(pass, x.add(mlp.apply(pass, x)));
            NDArray told = spread.spread(prompts, x.add(start), x, placed);
            return new Both(x, afterSpread.apply(pass, told.addi(both.image)));
        }

        /** Attention among the tokens of each prompt. */
        private NDArray among(Pass pass, long prompts, NDArray placed, NDArray plain) {
            int heads = size("num_attention_heads");
            UnaryOperator<NDArray> split =
                    tokens -> tokens.reshape(prompts, -1, heads, width / heads).swapAxes(1, 2);
            NDArray mixture = Attention.attend(
                    split.apply(queries.apply(pass, placed)),
                    split.apply(keys.apply(pass, placed)),
                    split.apply(values.apply(pass, plain)));
            return mixed.apply(pass, mixture.swapAxes(1, 2).reshape(-1, width));
        }
    }

    /** @param places (P, C), where each part of the image lies */
    Both process(Pass pass, Both start, NDArray places) {
        long prompts = start.tokens.size(0);
        NDArray given = start.tokens.reshape(-1, width);
        Both both = new Both(given, start.image);
        for (int i = 0; i < blocks.size(); i++) {
            both = blocks.get(i).apply(pass, prompts, both, given, places, i == 0);
        }
        NDArray x = both.tokens;
        NDArray seen = lastLook.look(x.add(given), both.image.add(places).swapAxes(1, 2), both.image);
        return new Both(last.apply(pass, x.add(seen)).reshape(prompts, -1, width), both.image);
    }
}
