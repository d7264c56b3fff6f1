package io.flowcut.activities.propose.crowd;

import java.util.List;

/**
 * Decides by the instances in a sample of frames whether these show a crowd, on which tiled inference is worth its time.
 *
 * @param frames at least one
 * @param independent how many frames they are worth. Those of a short shot lie close together, and repeat each other's mistakes
 */
record CrowdCount(List<Frame> frames, int independent) {
    /** A frame with so many instances is no sign of a crowd: they may be a pair, or the halves of one object. */
    private static final int FEW = 2;

    /** The instances beyond these that the frames must have together. A single one is often a mistake. */
    private static final int SURPLUS = 2;

    /** The surplus that one frame adds at most, so that it cannot decide for a short shot. */
    private static final int MOST_OF_A_FRAME = 3;

    /** The number of frames from which several objects in each of them are no coincidence. */
    private static final int LASTING = 3;

    /**
     * @param alike the instances that resemble what moves
     * @param unlike the other ones, such as lamps, but also people who are half hidden
     */
    record Frame(int alike, int unlike) {}

    boolean isAlwaysSeveral() {
        return frames.stream().allMatch(frame -> frame.alike() >= FEW);
    }

    boolean isCrowd() {
        // Objects that stay in front may hide a crowd, and are then the only examples of what moves.
        boolean hidden = frames.size() >= LASTING && isAlwaysSeveral();
        int surplus = frames.stream()
                .mapToInt(frame -> Math.max(0, frame.alike() + (hidden ? frame.unlike() : 0) - FEW))
                .map(own -> Math.min(own, MOST_OF_A_FRAME))
                .sum();
        return surplus * independent >= SURPLUS * frames.size();
    }
}
