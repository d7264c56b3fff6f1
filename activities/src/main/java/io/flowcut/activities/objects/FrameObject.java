package io.flowcut.activities.objects;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.flowcut.workflows.video.Box;
import org.jspecify.annotations.Nullable;

/**
 * An object in one frame. Every proposer yields these, and refinement and tracking take them.
 *
 * @param mask its pixels, on a grid that covers the whole frame. A proposer chooses the grid; after refinement it is the frame's own
 * @param boxOnly whether only a box is known, which the mask then fills
 * @param score quality score in [0, 1]
 * @param colours colours of the pixels, so that matching needs no images
 * @param identity null where the matching has to find it
 * @param category the name of its class; null where it has none
 * @param embedding its appearance; null where the proposer gives none
 * @param activity how plainly its pixels have changed over the last frames, in [0, 1]; 0 where the proposer does not measure that
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record FrameObject(
        Rle mask,

        @JsonInclude(JsonInclude.Include.NON_DEFAULT) @JsonSetter(nulls = Nulls.AS_EMPTY)
        boolean boxOnly,

        double score,
        ColourHistogram colours,
        @Nullable Identity identity,
        @Nullable String category,
        @Nullable Embedding embedding,

        @JsonInclude(JsonInclude.Include.NON_DEFAULT) @JsonSetter(nulls = Nulls.AS_EMPTY) @JsonProperty("stirring")
        float activity) {

    public FrameObject {
        if (!(score >= 0 && score <= 1)) {
            throw new IllegalArgumentException("score must be in [0, 1]: " + score);
        }
    }

    public FrameObject(
            Rle mask,
            boolean boxOnly,
            double score,
            ColourHistogram colours,
            @Nullable Identity identity,
            @Nullable String category,
            @Nullable Embedding embedding) {
        this(mask, boxOnly, score, colours, identity, category, embedding, 0);
    }

    public FrameObject(Rle mask, double score) {
        this(mask, score, ColourHistogram.NONE);
    }

    public FrameObject(Rle mask, double score, ColourHistogram colours) {
        this(mask, false, score, colours, null, null, null);
    }

    /** An object of which only the box is known, on a grid of this size. The box is not empty and lies inside the grid. */
    public static FrameObject ofBox(Box box, int width, int height, double score) {
        Rle filled = Rle.ofBox(box, width, height);
        return new FrameObject(filled, true, score, ColourHistogram.NONE, null, null, null);
    }

    /** This object with its identity, class and embedding. */
    public FrameObject with(@Nullable Identity identity, @Nullable String category, @Nullable Embedding embedding) {
        return new FrameObject(mask, boxOnly, score, colours, identity, category, embedding, activity);
    }

    public FrameObject with(Rle other) {
        return new FrameObject(other, boxOnly, score, colours, identity, category, embedding, activity);
    }

    public FrameObject withActivity(double measured) {
        return new FrameObject(mask, boxOnly, score, colours, identity, category, embedding, (float) measured);
    }

    public FrameObject resized(int width, int height) {
        return with(mask.resized(width, height));
    }
}
