package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDArray;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.Tensor;

/** An image as the network sees it. */
public record ImageEmbedding(Tensor coarse, Tensor middle, Tensor fine) {

    /**
     * The same in the engine's memory. Pixels are in the order of {@link Quarters}.
     *
     * @param coarse (tokens, channels), one token for 16x16 pixels
     * @param middle (4 tokens, fewer channels)
     * @param fine (16 tokens, still fewer channels)
     */
    record Features(NDArray coarse, NDArray middle, NDArray fine) {
        /** Height and width of the coarse image. */
        int side() {
            return (int) Math.round(Math.sqrt((double) coarse.size(0)));
        }

        Features withCoarse(NDArray other) {
            return new Features(other, middle, fine);
        }
    }

    Features in(Pass pass) {
        return new Features(pass.constant(coarse), pass.constant(middle), pass.constant(fine));
    }
}
