package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDArray;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.models.layers.Attention;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Layers.Dense;
import io.flowcut.activities.models.layers.Layers.LayerNormalization;
import io.flowcut.activities.models.layers.Pass;
import java.util.ArrayList;
import java.util.List;

/** Lets a prompt and the image learn of each other, in turns (Kirillov et al. 2023, appendix A). */
final class TwoWayTransformer extends Layer {
    private final List<Block> blocks = new ArrayList<>();
    private final ImageAttention lastLook;
    private final LayerNormalization last;

    /**
     * What the prompts and the image know.
     *
     * @param tokens (N, T, C)
     * @param image (N, P, C), or (1, P, C) as long as it is the same for all prompts
     */
    record Both(NDArray tokens, NDArray image) {}

    /** @param config the part of config.json that is about the decoder of masks */
    TwoWayTransformer(JsonNode config) {
        int width = config.path("hidden_size").asInt();
        int heads = config.path("num_attention_heads").asInt();
        int inner = width / config.path("attention_downsample_rate").asInt();
        int count = config.path("num_hidden_layers").asInt();
        for (int i = 0; i < count; i++) {
            Block block = new Block(width, inner, heads, config.path("mlp_dim").asInt(), i == 0);
            blocks.add(part("layers." + i, block));
        }
        lastLook = part("final_attn_token_to_image", new ImageAttention(width, inner, heads));
        last = part("layer_norm_final_attn", new LayerNormalization(width));
    }

    /** The prompt's tokens look at each other, then at the image; then the image looks at them. */
    private static final class Block extends Layer {
        private final TokenAttention among;
        private final LayerNormalization afterAmong;
        private final ImageAttention look;
        private final LayerNormalization afterLook;
        private final Perceptron mlp;
        private final LayerNormalization afterThought;
        private final ImageAttention spread;
        private final LayerNormalization afterSpread;
        private final boolean first;

        Block(int width, int inner, int heads, int hidden, boolean first) {
            this.first = first;
            among = part("self_attn", new TokenAttention(width, heads));
            afterAmong = part("layer_norm1", new LayerNormalization(width));
            look = part("cross_attn_token_to_image", new ImageAttention(width, inner, heads));
            afterLook = part("layer_norm2", new LayerNormalization(width));
            mlp = part("mlp", new Perceptron(width, hidden, width, 2));
            afterThought = part("layer_norm3", new LayerNormalization(width));
            spread = part("cross_attn_image_to_token", new ImageAttention(width, inner, heads));
            afterSpread = part("layer_norm4", new LayerNormalization(width));
        }

        /** @param start the tokens as they were at first, which stand for their places */
        Both apply(Pass pass, Both both, NDArray start, NDArray places) {
            NDArray x = both.tokens;
            // The first block has nothing but the start.
            x = first ? among.apply(pass, x, x) : x.add(among.apply(pass, x.add(start), x));
            x = afterAmong.apply(pass, x);
            NDArray placed = both.image.add(places);
            x = afterLook.apply(pass, x.add(look.look(pass, x.add(start), placed, both.image)));
            x = afterThought.apply(pass, x.add(mlp.apply(pass, x)));
            NDArray told = spread.spread(pass, x.add(start), x, placed);
            return new Both(x, afterSpread.apply(pass, told.addi(both.image)));
        }
    }

    /** Attention among the tokens of each prompt. */
    private static final class TokenAttention extends Layer {
        private final Dense queries;
        private final Dense keys;
        private final Dense values;
        private final Dense mixed;
        private final int heads;

        TokenAttention(int width, int heads) {
            this.heads = heads;
            queries = part("q_proj", new Dense(width, width));
            keys = part("k_proj", new Dense(width, width));
            values = part("v_proj", new Dense(width, width));
            mixed = part("o_proj", new Dense(width, width));
        }

        NDArray apply(Pass pass, NDArray placed, NDArray plain) {
            return mixed.apply(
                    pass,
                    Attention.multiHead(
                            heads, queries.apply(pass, placed), keys.apply(pass, placed), values.apply(pass, plain)));
        }
    }

    /** @param places (P, C), where each part of the image lies */
    Both process(Pass pass, Both start, NDArray places) {
        Both both = start;
        for (Block block : blocks) {
            both = block.apply(pass, both, start.tokens, places);
        }
        NDArray x = both.tokens;
        NDArray seen = lastLook.look(pass, x.add(start.tokens), both.image.add(places), both.image);
        return new Both(last.apply(pass, x.add(seen)), both.image);
    }
}
