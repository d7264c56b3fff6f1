package io.flowcut.workflows.config;

import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;
import io.flowcut.workflows.upgrade.Strict;

/** How a video is cut into pieces of work. */
@Section("chunk")
public record ChunkConfig(
        @Setting(
                value = "frames per chunk, the unit of work on one host; a lost host's unfinished chunks are"
                        + " computed again. At the default value, a detector that returns masks uses up"
                        + " to 960 frames, with checkpoints, and a model that tracks gets windows of up to 240",
                min = 1,
                max = 1000)
        int frames,

        @Setting(
                value = "chunks of one video that are processed at the same time; on a Temporal service, see"
                        + " also dataset.parallelism",
                min = 1,
                max = 64)
        int parallelism,

        @Setting(
                value = "seconds without a heartbeat after which a step is given to another worker",
                min = 5,
                max = 3600)
        int heartbeatTimeout,

        @Setting(
                value = "preemptions after which a chunk moves to the ondemand queue, whose machines are not"
                        + " preempted; 0 = never",
                min = 0,
                max = 9)
        int maxPreemptions)
        implements Strict {
    public static final ChunkConfig DEFAULT = new ChunkConfig(16, 3, 30, 0);

    private static final int LONGEST_PART = 240;

    private static final int LONGEST_CHUNK = 960;

    /** How a video is cut into parts of about equal length, for work that is fast and gains from seeing many frames. */
    public ChunkConfig parts(int videoFrames) {
        int parts = (videoFrames + LONGEST_PART - 1) / LONGEST_PART;
        return new ChunkConfig((videoFrames + parts - 1) / parts, parallelism, heartbeatTimeout, maxPreemptions);
    }

    /**
     * The chunks of a step that stores checkpoints, so that their length does not decide what a lost worker costs. Long ones save requests and actions. A
     * length that the user has set is kept.
     */
    public ChunkConfig lengthened(int videoFrames) {
        if (frames != DEFAULT.frames) {
            return this;
        }
        int chunks = (videoFrames + LONGEST_CHUNK - 1) / LONGEST_CHUNK;
        int length = frames * chunks((videoFrames + chunks - 1) / chunks);
        return new ChunkConfig(length, parallelism, heartbeatTimeout, maxPreemptions);
    }

    public int chunks(int videoFrames) {
        return (videoFrames + frames - 1) / frames;
    }
}
