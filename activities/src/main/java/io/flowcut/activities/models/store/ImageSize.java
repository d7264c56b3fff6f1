package io.flowcut.activities.models.store;

import static com.google.common.base.Preconditions.checkArgument;

import com.fasterxml.jackson.annotation.JsonFormat;

/** Size of an image in pixels, each way at least 1; [height, width] in JSON. */
@JsonFormat(shape = JsonFormat.Shape.ARRAY)
public record ImageSize(int height, int width) {
    public ImageSize {
        checkArgument(height >= 1 && width >= 1, "an image of %sx%s pixels", height, width);
    }

    @Override
    public String toString() {
        return height + "x" + width;
    }
}
