package io.flowcut.activities.select;

import io.flowcut.activities.select.ClipChoice.Clip;
import io.flowcut.activities.select.ClipChoice.Reason;
import io.flowcut.activities.select.Scan.MovingObject;
import io.flowcut.workflows.video.FrameRange;
import java.util.List;

/**
 * A clip that may be chosen. There is one for every few seconds of all footage, so it holds no more than it must.
 *
 * @param objects what moves in it, each with its mean activity
 */
record Candidate(
        int recording,
        double start,
        double end,
        int firstFrame,
        int endFrame,
        int bestFrame,
        float activity,
        List<MovingObject> objects,
        Signature scene) {

    double middle() {
        return (start + end) / 2;
    }

    /** @param shown the frame that shows best what it was chosen for */
    Clip chosenFor(Reason reason, int shown) {
        return new Clip(recording, start, end, new FrameRange(firstFrame, endFrame), shown, activity, reason);
    }
}
