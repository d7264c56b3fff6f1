package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDManager;
import io.flowcut.activities.models.layers.Pass;
import java.util.List;
import java.util.stream.IntStream;

/** An image as the network sees it. */
public final class ImageEmbedding extends DeviceArrays {

    private ImageEmbedding(NDManager network, NDArray coarse, NDArray middle, NDArray fine) {
        super(network, coarse, middle, fine);
    }

    /**
     * One or more such images within one pass. Pixels are in the order of {@link Quarters}.
     *
     * @param coarse (N, tokens, channels), one token for 16x16 pixels
     * @param middle (N, 4 tokens, fewer channels)
     * @param fine (N, 16 tokens, still fewer channels)
     */
    record Features(NDArray coarse, NDArray middle, NDArray fine) {
        /** Height and width of a coarse image. */
        int side() {
            return (int) Math.round(Math.sqrt((double) coarse.size(1)));
        }

        Features withCoarse(NDArray other) {
            return new Features(other, middle, fine);
        }
    }

    /** The images of a batch, each on its own. */
    static List<ImageEmbedding> each(NDManager network, Features batch) {
        List<NDArray> coarse = items(batch.coarse());
        List<NDArray> middle = items(batch.middle());
        List<NDArray> fine = items(batch.fine());
        return IntStream.range(0, coarse.size())
                .mapToObj(i -> new ImageEmbedding(network, coarse.get(i), middle.get(i), fine.get(i)))
                .toList();
    }

    /** Images of one size as a batch. */
    static Features batch(Pass pass, List<ImageEmbedding> images) {
        return new Features(batch(pass, images, 0), batch(pass, images, 1), batch(pass, images, 2));
    }

    /** Only their coarse level. */
    static NDArray coarse(Pass pass, List<ImageEmbedding> images) {
        return batch(pass, images, 0);
    }
}
