package io.flowcut.activities.models.store;

import com.fasterxml.jackson.annotation.JsonFormat;

/** Size of an image in pixels, each way at least 1; [height, width] in JSON. */
@JsonFormat(shape = JsonFormat.Shape.ARRAY)
public record ImageSize(int height, int width) {
    public ImageSize {
        if (height < 1 || width < 1) {
            throw new IllegalArgumentException("an image of " + height + "x" + width + " pixels");
        }
    }

    @Override
    public String toString() {
        return height + "x" + width;
    }
}
