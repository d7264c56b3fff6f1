package io.flowcut.workflows.config;

import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;
import io.flowcut.workflows.upgrade.Strict;

/** Matching of masks between frames, into segments and tracks. */
@Section("matching")
public record MatchingConfig(
        @Setting(
                value = "maximum gap between two matched masks, after which a track ends. It is counted in key"
                        + " frames with a detector, tiled inference or the default trained model, and"
                        + " otherwise in frames",
                min = 1,
                max = 64)
        int maxGap,

        @Setting(value = "IoU that two masks of a segment must exceed to be one object", min = 0, max = 1)
        double minIou,

        @Setting(
                value = "longest occlusion in frames across which two parts of a track are joined by colour,"
                        + " size and position; 0 = they are not joined",
                min = 0,
                max = 1000)
        int relinkGap,

        @Setting(
                value = "minimum number of frames in a track, capped at half of the video. The default value"
                        + " does not apply to a detector",
                min = 1,
                max = 10000)
        int minTrackFrames,

        @Setting(value = "minimum quality score for a mask to be matched", min = 0, max = 1)
        double minMaskScore,

        @Setting(
                value = "minimum score for a track to be in annotations.json; the score estimates the IoU with"
                        + " the object. The default value does not apply to a detector",
                min = 0,
                max = 1)
        double minTrackScore)
        implements Strict {
    public static final MatchingConfig DEFAULT = new MatchingConfig(4, 0.5, 40, 3, 0.35, 0.3);
}
