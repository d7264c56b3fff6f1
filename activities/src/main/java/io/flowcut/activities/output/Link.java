package io.flowcut.activities.output;

import io.flowcut.activities.output.Split.Video;

/**
 * Says that two videos belong to one recording. The follower goes into the leader's split, and its frame {@code f} is the leader's frame
 * {@code offset + scale * f}.
 *
 * @param aligned false where that holds for only some of the frames, as in an edited video
 */
record Link(Video leader, Video follower, double offset, double scale, boolean aligned) {
    /** The follower begins at a frame of the leader, and has the same frame rate. */
    static Link at(Video leader, Video follower, int offset) {
        return new Link(leader, follower, offset, 1, /* aligned= */ true);
    }

    Link reversed() {
        return new Link(/* leader= */ follower, /* follower= */ leader, -offset / scale, 1 / scale, aligned);
    }
}
