package io.flowcut.activities.output;

import io.flowcut.workflows.video.FrameRange;
import java.util.Optional;

/**
 * Which frames of a video are in which split. The frames between the two limits are in neither.
 *
 * @param trainingEnd the frames before it are trained on
 * @param validationStart the frames from it on are kept for validation
 */
public record Placement(int trainingEnd, int validationStart) {
    public static final Placement TRAINING = new Placement(Integer.MAX_VALUE, Integer.MAX_VALUE);
    public static final Placement VALIDATION = new Placement(0, 0);
    public static final Placement LEFT_OUT = new Placement(0, Integer.MAX_VALUE);

    /** {@link Split#TRAIN} or {@link Split#VAL}; empty for a frame that is left out. */
    public Optional<String> of(int frame) {
        if (frame < trainingEnd) {
            return Optional.of(Split.TRAIN);
        }
        return frame < validationStart ? Optional.empty() : Optional.of(Split.VAL);
    }

    /** The frames that a split gets of a video of this length; empty where it gets none. */
    public Optional<FrameRange> range(String split, int frames) {
        boolean training = split.equals(Split.TRAIN);
        int first = training ? 0 : validationStart;
        int end = training ? Math.min(trainingEnd, frames) : frames;
        return first < end ? Optional.of(new FrameRange(first, end)) : Optional.empty();
    }
}
