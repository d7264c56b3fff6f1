package io.flowcut.activities.mask;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * A mask of one object in one frame.
 *
 * @param mask the pixels, at the size of the frame
 * @param score quality score in [0, 1]
 * @param colours colours of the pixels, so that matching needs no pictures
 * @param identity null where the matching has to find it
 * @param category the name of its class; null where it has none
 */
public record FrameMask(
        Rle mask,
        double score,
        ColourHistogram colours,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Identity identity,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String category) {
    public FrameMask {
        if (!(score >= 0 && score <= 1)) {
            throw new IllegalArgumentException("score must be in [0, 1]: " + score);
        }
    }

    /** The mask on a frame of another size. */
    public FrameMask resized(int width, int height) {
        return new FrameMask(mask.resized(width, height), score, colours, identity, category);
    }

    /** A mask without a class. */
    public FrameMask(Rle mask, double score, ColourHistogram colours, @Nullable Identity identity) {
        this(mask, score, colours, identity, null);
    }

    /** A mask whose identity is not known. */
    public FrameMask(Rle mask, double score, ColourHistogram colours) {
        this(mask, score, colours, null);
    }

    /** A mask whose colours are not known. */
    public FrameMask(Rle mask, double score) {
        this(mask, score, ColourHistogram.NONE);
    }
}
