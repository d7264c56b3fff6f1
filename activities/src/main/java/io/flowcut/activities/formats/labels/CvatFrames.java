package io.flowcut.activities.formats.labels;

/**
 * The frames of a video that a task of CVAT shows: all, one in so many, or a part, as a job does.
 *
 * @param first the first that it shows
 * @param step from one to the next
 * @param count how many it shows
 */
public record CvatFrames(int first, int step, int count) {
    public long last() {
        return first + (count - 1L) * step;
    }

    public boolean shows(int frame) {
        return frame >= first && frame <= last() && (frame - first) % step == 0;
    }

    /** Whether a frame is left out between two that are shown, so that what a person saw around it holds for it, too. */
    public boolean stepsOver(int frame) {
        return frame > first && frame < last() + step && !shows(frame);
    }

    /** The last shown frame before one that is stepped over. */
    public int before(int frame) {
        return frame - (frame - first) % step;
    }
}
