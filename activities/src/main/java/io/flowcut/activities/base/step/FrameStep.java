package io.flowcut.activities.base.step;

import java.util.List;

/**
 * A step that works frame by frame: what it reads of a frame, and how the frame's record is computed from that. {@link
 * FrameRunner} opens one for a chunk whose output is missing, and closes it when nothing is computed any more.
 */
public interface FrameStep<I> extends AutoCloseable {
    /** Reads what a frame needs. Called by one thread, for each frame of the chunk in order. */
    I read(int frame);

    /** The records of frames in a row, in order. Called by any thread, by several at a time if {@link #sideBySide}. */
    List<byte[]> compute(List<I> inputs);

    /** Bytes that a frame takes at most until its record is written: input, working memory and record. */
    long bytes();

    /** Frames that are best computed together. */
    default int batch() {
        return 1;
    }

    /** Whether several batches may be computed at a time. Not so where one takes the device, or all cores. */
    default boolean sideBySide() {
        return true;
    }

    /**
     * Place of the step on the way of a chunk, from 0. Frames of later steps are computed first, so that chunks are finished
     * before others are begun.
     */
    default int place() {
        return 0;
    }

    /** What the log calls the frames. */
    default String unit() {
        return "frames";
    }

    @Override
    void close();
}
