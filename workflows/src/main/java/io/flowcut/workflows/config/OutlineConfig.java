package io.flowcut.workflows.config;

import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;
import io.flowcut.workflows.upgrade.Added;
import io.flowcut.workflows.upgrade.Strict;

/** What produces the final masks of the objects that were found. */
@Section("outline")
public record OutlineConfig(
        @Setting(
                value = "what produces the final masks: crf = a dense CRF on the colours, which needs no"
                        + " human annotation; or SAM 2.1, which was trained on human annotation, given by its"
                        + " name in the model cache, such as sam2.1-hiera-tiny",
                form = Settings.Form.MODEL)
        String model,

        @Setting("whether SAM runs as published: at 1,024 pixels, on every frame and with its full memory bank;"
                + " meant for a GPU")
        @Added
        boolean fullQuality)
        implements Strict {
    /** Masks follow the colours alone. */
    public static final String CRF = "crf";

    public static final OutlineConfig DEFAULT = new OutlineConfig(CRF, /* fullQuality= */ false);

    /** Frames through which a network follows objects at a time; memory grows with them, and what a lost host costs. */
    private static final int LONGEST_WINDOW = 128;

    /** How a video is cut for its outlines: into its chunks, or for a network into windows of equal length. */
    public ChunkConfig windows(ChunkConfig chunk, int videoFrames) {
        if (!byNetwork()) {
            return chunk;
        }
        int count = (videoFrames + LONGEST_WINDOW - 1) / LONGEST_WINDOW;
        return new ChunkConfig(
                (videoFrames + count - 1) / count,
                chunk.parallelism(),
                chunk.heartbeatTimeout(),
                chunk.maxPreemptions());
    }

    /** The model without the folder that it lies in. */
    public String name() {
        return model.substring(model.lastIndexOf('/') + 1);
    }

    /** Whether a network produces the masks. */
    public boolean byNetwork() {
        return !model.equals(CRF);
    }
}
