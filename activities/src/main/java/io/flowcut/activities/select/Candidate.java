package io.flowcut.activities.select;

import io.flowcut.activities.select.ClipChoice.Clip;
import io.flowcut.activities.select.ClipChoice.Reason;
import io.flowcut.workflows.video.FrameRange;
import org.jspecify.annotations.Nullable;

/**
 * A clip that may be chosen. There is one for every few seconds of all footage, so it holds no more than it must.
 *
 * @param object the appearance of what moves in it; null if it is empty
 */
record Candidate(
        int recording,
        double start,
        double end,
        int firstFrame,
        int endFrame,
        int bestFrame,
        float activity,
        @Nullable Signature object,
        Signature scene) {

    double middle() {
        return (start + end) / 2;
    }

    /** @param shown the frame that shows best what it was chosen for */
    Clip chosenFor(Reason reason, int shown) {
        return new Clip(recording, start, end, new FrameRange(firstFrame, endFrame), shown, activity, reason);
    }
}
