package io.flowcut.activities.video;

/** Tells from the frames that a reader has asked for whether anybody is likely to want those on its way. Not thread-safe. */
final class ReadingPattern {
    /** Frames from one read to the next that make a jump. Two jumps in a row are taken for a sample of the video. */
    private static final int JUMP = 4;

    /** A reader that has gone forward so often is no chunk, whose neighbours would want its frames. */
    private static final int LONG_PASS = 64;

    private int last = Integer.MAX_VALUE;
    private int forward;
    private int jumps;
    private boolean announced;

    void announcePass() {
        announced = true;
    }

    /** Notes a read, and says whether the reader passes through the video, so that frames need not be kept for others. */
    boolean passesThrough(int wanted) {
        forward = wanted >= last ? forward + 1 : 0;
        jumps = wanted - last >= JUMP ? jumps + 1 : 0;
        last = wanted;
        return announced || jumps >= 2 || forward >= LONG_PASS;
    }
}
