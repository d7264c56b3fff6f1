package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDManager;
import io.flowcut.activities.models.layers.Pass;

/** An image as the network sees it. */
public final class ImageEmbedding extends DeviceArrays {

    ImageEmbedding(NDManager network, Features image) {
        super(network, image.coarse(), image.middle(), image.fine());
    }

    /**
     * The same within one pass. Pixels are in the order of {@link Quarters}.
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
        return new Features(view(pass, 0), view(pass, 1), view(pass, 2));
    }
}
