package io.flowcut.activities.objects;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.List;

/**
 * The objects of one frame: one record of a masks artifact.
 *
 * @param frame index of the frame in its video, from 0
 * @param objects each with a mask of this size; empty when nothing was found
 * @param partial whether only some objects were looked for, so that the others are not missing
 */
public record FrameObjects(
        int frame,
        int width,
        int height,
        @JsonProperty("masks") List<FrameObject> objects,

        @JsonInclude(JsonInclude.Include.NON_DEFAULT) @JsonSetter(nulls = Nulls.AS_EMPTY)
        boolean partial) {
    /** A frame in which all objects were looked for. */
    public FrameObjects(int frame, int width, int height, List<FrameObject> objects) {
        this(frame, width, height, objects, false);
    }

    public FrameObjects {
        objects = List.copyOf(objects);
        if (frame < 0 || width < 1 || height < 1) {
            throw new IllegalArgumentException("not a frame: " + frame + " of " + width + "x" + height);
        }
        for (FrameObject mask : objects) {
            if (mask.mask().width() != width || mask.mask().height() != height) {
                throw new IllegalArgumentException("mask of " + mask.mask().width() + "x"
                        + mask.mask().height() + " in a frame of " + width + "x" + height);
            }
        }
    }

    /** The objects from a score on. */
    public FrameObjects from(double minScore) {
        List<FrameObject> kept =
                objects.stream().filter(mask -> mask.score() >= minScore).toList();
        return new FrameObjects(frame, width, height, kept, partial);
    }
}
