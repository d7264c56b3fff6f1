package io.flowcut.activities.models.detector;

import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;

/** A detector's result for one image cannot be used. It costs the video that the image is from. */
public final class FaultyResult extends FlowCutException {
    private final int image;

    public FaultyResult(String message, int image) {
        super(ErrorType.BAD_MODEL, message);
        this.image = image;
    }

    /** The index of the image among those that the detector was given. */
    public int image() {
        return image;
    }
}
