package io.flowcut.workflows.video;

import java.util.stream.IntStream;

/**
 * The frames of a video that are labelled: {@code first + floor(i * step)} for i = 0, 1, 2 and so on. Of the others nothing is known.
 *
 * @param end index after the last frame of the range
 * @param step at least 1; it is no whole number where the rate of the video is no multiple of the one that was asked for
 */
public record LabelledFrames(int first, int end, double step) {

    public static LabelledFrames all(int frames) {
        return new LabelledFrames(0, frames, 1);
    }

    public int count() {
        return before(end);
    }

    /** The number of labelled frames before a frame of the range. */
    public int before(int frame) {
        int count = (int) ((frame - first) / step);
        while (frame(count) < frame) {
            count++;
        }
        return count;
    }

    /** The index in the video of the i-th labelled frame. */
    public int frame(int i) {
        return (int) Math.min(Integer.MAX_VALUE, first + i * step);
    }

    public boolean contains(int frame) {
        return first <= frame && frame < end && frame(before(frame)) == frame;
    }

    /** The indices in the video, ascending. */
    public IntStream frames() {
        return IntStream.range(0, count()).map(this::frame);
    }
}
